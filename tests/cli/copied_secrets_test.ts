import assert from "node:assert/strict";
import { keepSecrets, renderAssets } from "../../src/assets/render_assets.ts";
import { assetScripts } from "../../src/assets/scripts/asset_scripts.ts";
import { exitCodes } from "../../src/errors.ts";
import { clusterSpec } from "../../src/spec/cluster_spec.ts";
import { loadDefinition } from "../../src/workspace/load_definition.ts";
import { Rendering } from "../support/in_process/rendering.ts";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { definitionPath, installedSite, writeSiteFile } from "../support/fakes/installed_site.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { sampleFileKeys, sampleFiles } from "../support/samples/key_samples.ts";
import { sealedSnapshot } from "../support/samples/sealed_snapshot.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

const mirror =
  'mirrors: { images: { ghcr.io: { url: "https://mirror.example", credentialsFile: ./login } } }';
const login = "user:MARKER-of-the-mirror\n";

async function site(keys: string, texts: Readonly<Record<string, string>>) {
  const files = new ProgramFiles();
  await files.makeDirectory("/site/web", 0o755);
  const all = {
    "cluster.yaml": `masters: [10.20.0.10]\n${keys}\n`,
    "web/Chart.yaml": "{ name: web, version: 1.0.0 }\n",
    ...texts,
  };
  for (const [name, text] of Object.entries(all)) files.edit(`/site/${name}`, text);
  return {
    files,
    run: (...words: string[]) => runInProcess([...words, "/site/cluster.yaml"], { files }),
  };
}

Deno.test("no command copies or shows a secret that is in a chart, a manifest or a hook", async () => {
  const chart = "addons: [{ name: web, chart: ./web }]";
  const key = "first-line-MARKER\nsecond-line\n";
  const cases = [
    [`${mirror}\n${chart}`, { login, "web/copy": login }],
    [`sshLoginKey: ./web/key\n${chart}`, { "web/key": key }],
    ["addons: [{ name: web, chart: ./web, secretFile: ./s.yaml }]", {
      "s.yaml": "a: MARKER",
      "web/s.yaml": "a: MARKER\n",
    }],
    ["sshLoginKey: ./key\naddons: [{ name: web, manifest: ./m.yaml }]", {
      key,
      "m.yaml": `apiVersion: v1\nkind: A\nmetadata: { name: a }\nb: |\n${
        key.replaceAll(/^/gm, "  ")
      }`,
    }],
    [`${mirror}\nhooks: { preinstall: ./hook.sh }`, { login, "hook.sh": `curl -u ${login}` }],
    ["sshLoginKey: ./key\naddons: [{ name: web, manifest: ./m.yaml }]", {
      key,
      "m.yaml": `apiVersion: v1\nkind: A\nmetadata: { name: a }\nb: ${btoa(key)}`,
    }],
  ] as const;
  for (const [keys, texts] of cases) {
    const { files, run } = await site(keys, texts);
    for (const command of ["render", "diff", "inspect"]) {
      const { code, stdout, stderr } = await run(command);
      assert.equal(code, 3, `${keys}\n${stderr}`);
      assert.match(stderr, /contains the secret from .*, but its copy/);
      assert.doesNotMatch(stdout + stderr, /MARKER/);
    }
    assert.deepEqual(await files.list("/site/assets"), []);
  }
});

Deno.test("a chart around the assets gets none of their keys", async () => {
  const { files, run } = await site("addons: [{ name: web, chart: . }]", {
    "Chart.yaml": "{ name: web, version: 1.0.0 }\n",
  });
  assert.equal((await run("render")).code, 0);
  assert.match(
    (await run("render")).stderr,
    /"assets\/pki\/.*" \(add-on web\) contains the secret/,
  );
  files.edit("/site/.helmignore", "assets/\n");
  assert.equal((await run("render")).code, 0);
});

Deno.test("a public key is no secret, wherever the definition copies it", async () => {
  const key = `${validHostKey} admin\n`;
  const copies = [
    "host: { files: { /etc/ssh/authorized_keys.d/debian: ./team-keys } }",
    "hooks: { preinstall: ./hook.sh }",
    "applicationCheck: { script: ./hook.sh }",
    "addons: [{ name: web, chart: ./web }]",
  ];
  // The name of the file does not say what it is.
  const { files, run } = await site(["sshLoginKey: ./admin", ...copies].join("\n"), {
    "admin": key,
    "team-keys": key,
    "hook.sh": `echo '${key.trim()}' >>/etc/ssh/team_keys\n`,
    "web/keys": key,
    ".gitignore": "team-keys\n",
  });
  await files.makeDirectory("/site/.git", 0o755);
  const first = await run("render");
  assert.equal(first.code, 0, first.stderr);
  assert.doesNotMatch(first.stderr, /warning: Git/);

  const ca = files.text("/site/assets/pki/kubernetes/ca.crt");
  files.edit("/site/assets/pki/kubernetes/trusted.cer", ca);
  files.edit("/site/web/ca", ca);
  const second = await run("render");
  assert.equal(second.code, 0, second.stderr);
});

/** Each command that writes or prints copies, or says that a definition is valid. `user-data` needs them rendered. */
const copying = [
  "validate",
  "validate --json",
  "render",
  "diff",
  "diff --against nodes",
  "inspect",
  "inspect --json",
  "inspect --html /site/page.html",
  "apply --render --yes",
  "install --render --yes",
  "upgrade --render --yes",
];

const privateKey = `-----BEGIN PRIVATE KEY-----\\n${"MARKER".repeat(11)}`;

/** The ways in which a file can be secret. Each gives the files to write, and what the error says. */
function secretVersions(name: string): [Record<string, string>, RegExp][] {
  const withComment = (comment: string) => ({ [name]: `${sampleFiles[name]}# ${comment}\n` });
  return [
    [{ ...withComment("MARKER"), ".gitignore": name }, /error: Git ignores/],
    [{ ...withComment("MARKER"), ".gitattributes": `${name} filter=crypt` }, /error: Git encrypts/],
    [withComment(privateKey), /contains a private key/],
  ];
}

const copiedKeys = sampleFileKeys().filter(({ use, path }) =>
  // A node has the same key `host` as the cluster.
  !/secret|login-key|pack|certificates/.test(use.kind) && path[0] !== "masters"
);

for (const [index, { path, definition, name }] of copiedKeys.entries()) {
  Deno.test(`no command copies or prints a secret in ${path.join(".")}`, async () => {
    const overrides = { mirrors: undefined, ...definition };
    for (const [way, [texts, reason]] of secretVersions(name).entries()) {
      const files = await installedSite({ overrides, named: sampleFiles });
      for (const [file, text] of Object.entries({ ".git/HEAD": "", ...texts })) {
        await writeSiteFile(files, file, text);
      }
      const before = new Map(files.files);
      // Each key meets each command, and so does each way.
      for (const line of copying.filter((_, turn) => (index + turn) % 3 === way)) {
        const words = [...line.split(" "), "--file", definitionPath];
        const { code, stdout, stderr } = await runInProcess(words, { files });
        const said = `${line}: ${stdout}${stderr}`;
        assert.equal(code, exitCodes.definition, said);
        assert.doesNotMatch(said, /MARKER/);
        if (line.endsWith("--json") || name.endsWith(".pem") && way === 2) continue;
        assert.match(said, reason);
        assert.match(said, /hint: .*secretFile/);
      }
      assert.deepEqual(files.files, before);
    }
  });
}

const object = (kind: string, rest: string, more = "") =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: { name: a${more} }\n${rest}\n`;

const withFile = {
  host: "host: { files: { /etc/a.conf: ./file } }",
  values: "addons: [{ name: web, chart: ./web, values: ./file }]",
  manifest: "addons: [{ name: web, manifest: ./file }]",
  hook: "hooks: { postinstall: ./file }",
};

const contents: readonly [keys: string, secrets: string[], harmless: string[]][] = [
  [withFile.host, [
    "PrivateKey = MARKER",
    "node.session.auth.password = MARKER",
    '{"auth": "MARKER"}',
    "machine a login b password MARKER",
    "deb https://user:MARKER@a.example/ b",
    "TS_AUTHKEY=MARKER",
    "DB_PASS=MARKER",
    "password MARKER",
    `key = ${"MARKER".repeat(6)}==`,
    "-----BEGIN OPENSSH PRIVATE KEY-----",
  ], [
    "",
    "#password = example",
    "PasswordAuthentication no",
    "token: /etc/token",
    "password=$1",
    "token: 10000",
    "token = get_token()",
    "passwd: files",
  ]],
  [withFile.hook, [`aws_secret_access_key = ${"MARKER1/".repeat(5)}`], [
    'export AWS_SECRET_ACCESS_KEY="$(cat /etc/aws.key)"',
  ]],
  [withFile.values, [
    "db: { password: MARKER }",
    "adminPassword: |\n  MARKER",
    "env: [{ name: DB_PASSWORD, value: MARKER }]",
    "apiToken: MARKER-0123456789abc",
    "dsn: postgres://shop:MARKER@db/shop",
  ], [
    "{ password: '', rootPassword: null, usePassword: true, passwordFile: /run/a }",
    "{ existingSecret: shop-login, secretKey: access-key-2024-new, secretKeys: { password: admin } }",
    "{ password: '{{ .Values.global.password }}', adminPassword: $2a$10$abc }",
    "# password: example\n# -----BEGIN RSA PRIVATE KEY-----\n# abc",
  ]],
  [withFile.manifest, [
    `${object("ConfigMap", "")}---\n${object("Secret", "stringData: # the login\n  a: MARKER")}`,
    '{"apiVersion":"v1","kind":"SecretList","items":[{"metadata":{"name":"a"},"data":{"a":"MARKER"}}]}',
    object("ConfigMap", `data: { key: "${privateKey}" }`),
  ], [
    object("Secret", "data: { csrf: '' }"),
    object(
      "Secret",
      "stringData: { url: a }",
      ", annotations: { hakube.internal/not-secret: 'true' }",
    ),
    object("RoleBinding", "ref: { kind: Secret, data: { a: b } }"),
  ]],
];

Deno.test("a file must not have a secret, but may speak of one", async () => {
  for (const [keys, secrets, harmless] of contents) {
    for (const file of [...secrets, ...harmless]) {
      const { code, stderr } = await (await site(keys, { file })).run("validate");
      assert.equal(code, secrets.includes(file) ? exitCodes.definition : 0, `${file}\n${stderr}`);
      assert.doesNotMatch(stderr, /MARKER/);
    }
  }
});

Deno.test("the definition itself gives no add-on a secret", async () => {
  const secret =
    "{ apiVersion: v1, kind: Secret, metadata: { name: a }, stringData: { a: MARKER } }";
  for (const keys of [`manifest: [${secret}]`, "chart: ./web, values: { password: MARKER }"]) {
    const { code, stderr } = await (await site(`addons: [{ name: web, ${keys} }]`, {})).run(
      "render",
    );
    assert.equal(code, exitCodes.definition, stderr);
    assert.match(stderr, /cluster.yaml:2:\d+: error: the key \w+ of the add-on web contains/);
    assert.doesNotMatch(stderr, /MARKER/);
  }
});

Deno.test("only a rule that tells a file from its cluster makes it a secret", async () => {
  const cases: [Record<string, string>, number][] = [
    [{ "../.git/HEAD": "", "../.gitignore": "site\n" }, 0],
    [{ ".git/HEAD": "", ".gitignore": "*\n" }, 0],
    [{ ".git/HEAD": "", ".gitattributes": "* filter=git-crypt\n" }, 0],
    [{ ".git/HEAD": "", ".gitattributes": "file filter=lfs\n" }, 0],
    [{ ".git/HEAD": "", ".gitignore": "*.tgz\nChart.lock\n", "web/Chart.lock": "{}\n" }, 0],
    [{ ".gitignore": "fil*\n!file\n" }, 0],
    // `inspect` would show it, or the first commit would take it.
    [{ ".git/HEAD": "", ".gitignore": "assets\nfile\n" }, exitCodes.definition],
    [
      { "../.git/HEAD": "", "../.gitignore": "site\n", ".gitignore": "file\n" },
      exitCodes.definition,
    ],
    [{ ".gitignore": "file\n" }, exitCodes.definition],
    [{ ".git/HEAD": "", ".git/index": "damaged", ".gitignore": "file\n" }, exitCodes.definition],
  ];
  for (const [texts, expected] of cases) {
    const { files, run } = await site(withFile.values, { file: "replicas: 2\n" });
    for (const [name, text] of Object.entries(texts)) await writeSiteFile(files, name, text);
    const { code, stderr } = await run("validate");
    assert.equal(code, expected, `${JSON.stringify(texts)}\n${stderr}`);
  }
});

/** A running cluster whose assets have copies of secrets, as hakube 0.5.0 has rendered them. */
async function leakedCluster(): Promise<SimulatedCluster> {
  const leaks = {
    ".git/HEAD": "",
    ".gitignore": "*.secret\n",
    "chart/Chart.yaml": sampleFiles["chart/Chart.yaml"] ?? "",
    "values.secret": "replicas: 2\nlicense: MARKER-1\n",
    "web.yaml": `${object("ConfigMap", "")}---\n${object("Secret", "stringData:\n  a: MARKER-2")}`,
    "hook.secret": "enroll MARKER-3\n",
    "key.secret": "MARKER-4\n",
  };
  const cluster = await SimulatedCluster.install(undefined, {}, leaks);
  await cluster.define({
    hooks: { postinstall: "./hook.secret" },
    host: { files: { "/etc/app/key": "./key.secret" } },
    addons: [
      { name: "shop", chart: "./chart", values: "./values.secret" },
      { name: "web", manifest: "./web.yaml" },
    ],
  });
  const { files } = cluster;
  const ports = new Rendering(files);
  const noInput = () => Promise.resolve(new Uint8Array());
  const { definition } = await loadDefinition(definitionPath, ports, noInput, {
    allowTwoMasters: true,
  });
  const spec = clusterSpec(definition);
  await renderAssets(spec, await assetScripts(spec, files), "/site/assets", ports, keepSecrets);
  return await SimulatedCluster.resume(
    files,
    Object.fromEntries([...cluster.nodes.keys()].map((name) => [name, {}])),
  );
}

Deno.test("a cluster with copies of secrets keeps its rescues, and loses the copies without showing them", async () => {
  const cluster = await leakedCluster();
  const { files } = cluster;
  const copies = () =>
    [...files.files.keys()].filter((path) =>
      path.startsWith("/site/assets/") && files.text(path).includes("MARKER")
    );
  assert.ok(copies().includes("/site/assets/manifest.json"));
  files.files.set("/site/lab.db", { bytes: sealedSnapshot(512), mode: 0o600 });
  for (
    const line of ["status", "kubeconfig", "etcd snapshot", "etcd restore /site/lab.db --dry-run"]
  ) {
    const { code, stderr } = await cluster.hakube(...line.split(" "));
    // The simulated cluster has no add-ons, which `status` reports.
    assert.ok(!/^error: /m.test(stderr) && (code === 0 || line === "status"), `${line}: ${stderr}`);
  }
  for (const command of ["render", "user-data"]) {
    const { stderr } = await cluster.fail(exitCodes.definition, command);
    assert.equal(stderr.match(/would not be kept secret/g)?.length, 4, stderr);
  }

  // The user replaces each secret too, so hakube cannot know the old ones.
  const moved = {
    "values.yaml": "replicas: 3\n",
    "values.secret": "license: another-one\n",
    "web.yaml": object("ConfigMap", ""),
    "hook.sh": "enroll </etc/app/key\n",
    "key.secret": "another-key\n",
  };
  for (const [name, text] of Object.entries(moved)) await writeSiteFile(files, name, text);
  await cluster.define({
    // The script of a former node stays in the assets.
    workers: [],
    autoscaling: undefined,
    hooks: { postinstall: "./hook.sh" },
    host: { files: { "/etc/app/key": { secretFile: "./key.secret" } } },
    addons: [
      { name: "shop", chart: "./chart", values: "./values.yaml", secretFile: "./values.secret" },
      { name: "web", manifest: "./web.yaml" },
    ],
  });
  assert.match(
    (await cluster.succeed("diff")).stdout,
    /^-replicas: 2\n-\(not shown.*\n\+replicas: 3$/m,
  );
  for (
    const line of ["diff --verbose", "diff --json", "apply --render --dry-run --verbose", "render"]
  ) {
    const { stdout, stderr } = await cluster.hakube(...line.split(" "));
    assert.doesNotMatch(stdout + stderr, /MARKER/, line);
  }
  assert.deepEqual(copies(), []);
  const { stdout } = await cluster.hakube("diff", "--against", "nodes", "--verbose");
  assert.match(stdout, /^-\(not shown/m);
  assert.doesNotMatch(stdout, /MARKER/);
});
