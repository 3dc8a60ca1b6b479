import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { pack } from "tar-stream";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";

/** Manifests and charts as people have them. `validate` reads them as kubectl and Helm would. */

type Texts = Readonly<Record<string, string | Uint8Array>>;

async function hakube(keys: string, texts: Texts = {}, ...words: string[]) {
  const files = new ProgramFiles();
  const definition =
    `masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]\nworkers: [10.20.0.20]\n${keys}\n`;
  for (const [name, content] of Object.entries({ "cluster.yaml": definition, ...texts })) {
    await files.makeDirectory(`/site/${name}`.replace(/\/[^/]+$/, ""), 0o755);
    files.files.set(`/site/${name}`, { bytes: Buffer.from(content as string), mode: 0o644 });
  }
  const { code, stdout, stderr } = await runInProcess([
    ...words.length ? words : ["validate"],
    "/site/cluster.yaml",
  ], { files });
  return {
    code,
    stdout,
    said: stderr.split("\n").filter((line) => /(error|warning|hint): /.test(line)).join("\n"),
    files,
  };
}

async function archive(texts: Texts): Promise<Uint8Array> {
  const tar = pack();
  for (const [name, content] of Object.entries(texts)) {
    tar.entry({ name }, Buffer.from(content as string));
  }
  tar.finalize();
  return gzipSync(Buffer.concat(await Array.fromAsync(tar as AsyncIterable<Uint8Array>)));
}

const object = (kind: string, more = "") =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: { name: shop }\n${more}`;
const json = JSON.stringify(
  { apiVersion: "v1", kind: "Service", metadata: { name: "a" } },
  null,
  "\t",
);
const withManifest = "addons: [{ name: app, manifest: ./app.yaml }]";
const withChart = "addons: [{ name: app, chart: ./app }]";
const chart = (more = "", name = "app") => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${more}`;
const needsCache = chart("dependencies: [{ name: cache, alias: memory, version: 1.0.0 }]");

Deno.test("validate refuses the manifests that kubectl cannot read, or would misread", async () => {
  const bad = [
    [
      object("ConfigMap") + object("Service"),
      /line 4: the object has this key twice\n.*put a line with "---"/,
    ],
    ["apiVersion: v1\nkind: ConfigMap\nmetadata:\n\tname: a", /line 4: indent with spaces/],
    [object("ConfigMap").replaceAll(/^/gm, "# "), /has no Kubernetes objects/],
    [
      `${object("ConfigMap")}---\nreplicas: 2`,
      /document in line 5 that is not a Kubernetes object: it has no apiVersion/,
    ],
    ["apiVersion: v1\nkind: Pod\nmetadata: { name: no }", /it has no metadata.name/],
    ["apiVersion: v1\nkind: Pod\nmetadata: { name: {{ .Release.Name }} }", /line 3/],
    [`${object("ConfigMap")}...\n${object("Service")}`, /line 5 that kubectl would not read/],
    [
      `${object("ConfigMap")}---\n${object("Service")}`.replaceAll("\n", "\r"),
      /line 5 that kubectl/,
    ],
    [json.slice(0, -10), /not valid YAML/],
  ] as const;
  for (const [text, expected] of bad) {
    const { code, said } = await hakube(withManifest, { "app.yaml": text });
    assert.match(said, expected);
    assert.equal(code, 3);
  }
  const good = [
    `\ufeff---\n# only a comment\n---\n${
      object("ConfigMap", 'data:\n  a: "{{ b }}"\n  c: |\n    all:\n    \techo\n')
    }---\n`,
    object("ConfigMap").replaceAll("\n", "\r\n"),
    `${object("ConfigMap")}...\n--- # next\n\n${object("Service")}`.replaceAll("\n", "\r\n"),
    `${json}\n${json}\n`,
    "apiVersion: v1\nkind: List\nitems: []",
  ];
  for (const text of good) {
    assert.equal((await hakube(withManifest, { "app.yaml": text })).said, "", text);
  }
  const lenient = await hakube(withManifest, {
    "app.yaml": object("ConfigMap", 'data:\n  a: "one\ntwo"\n'),
  });
  assert.equal(lenient.code, 0);
});

Deno.test("validate refuses the charts that Helm cannot load, also in an archive", async () => {
  const cases: [Texts, RegExp][] = [
    [{ "app/Chart.yaml": needsCache }, /lacks its dependency "cache"\n.*helm dependency build/],
    [
      { "app/Chart.yaml": chart(), "app/requirements.yaml": "dependencies: [{ name: db }]" },
      /dependency "db"/,
    ],
    [{ "app/Chart.yaml": needsCache, "app/charts/x/Chart.yaml": chart("", "cache") }, /^$/],
    [{
      "app/Chart.yaml": needsCache,
      "app/charts/x.tgz": await archive({ "x/Chart.yaml": chart("", "cache") }),
    }, /^$/],
    [
      { "app/Chart.yaml": chart(), "app/charts/x.tgz": "version https://git-lfs" },
      /has charts\/x.tgz, which is damaged/,
    ],
    [{ "app/Chart.yaml": chart("type: library") }, /is a library/],
    [{ "app/Chart.yaml": chart(), "app/values.yaml": "a: [1\nb: 2" }, /has a values.yaml that/],
    [
      { "app": await archive({ "._app": "", "app/Chart.yaml": chart() }) },
      /"._app" next to its directory/,
    ],
    [{ "app/Chart.yaml": "name: app" }, /has no version/],
    [{ "app/Chart.yaml": chart('kubeVersion: ">= 1.20.0-0, < 1.30.0"') }, /warning: .*kubeVersion/],
    [{ "app/Chart.yaml": chart('kubeVersion: "^1.25.0-0"') }, /^$/],
    [
      { "app/Chart.yaml": chart(), "app/.helmignore": "docs/**" },
      /rule "docs\/\*\*" in its .helmignore/,
    ],
    [{ "app": await archive({ "app/Chart.yaml": chart() }) }, /^$/],
    [{ "app": await archive({ "app/Chart.yaml": needsCache }) }, /lacks its dependency/],
    [
      { "app": await archive({ "project/deploy/app/Chart.yaml": chart() }) },
      /no Chart.yaml in its top directory/,
    ],
  ];
  for (const [texts, expected] of cases) {
    assert.match((await hakube(withChart, texts)).said, expected);
  }
});

Deno.test("the assets get the hidden files that a template can read, and no others", async () => {
  const hidden = [
    "files/.htaccess",
    "files/.gitkeep",
    ".env",
    ".npmrc",
    "templates/.a.yaml",
    "Passwords.yaml",
  ];
  const copied = async (template: string) => {
    const texts = {
      "app/Chart.yaml": chart(),
      "app/templates/a.yaml": template,
      "app/.helmignore": "[Pp]asswords.yaml",
    };
    const { files } = await hakube(withChart, {
      ...texts,
      ...Object.fromEntries(hidden.map((path) => [`app/${path}`, "a"])),
    }, "render");
    return hidden.filter((path) =>
      files.files.has(`/site/assets/scripts/cluster/addons/app/chart/${path}`)
    );
  };
  assert.deepEqual(await copied("plain"), []);
  assert.deepEqual(await copied('{{ .Files.Glob "files/*" }}{{ .Files.Get ".npmrc" }}'), [
    "files/.htaccess",
    ".npmrc",
  ]);
});

Deno.test("validate names add-ons that do not fit the rest of the definition", async () => {
  const pool = (addresses: string) =>
    `addons: [{ name: pool, manifest: [{ apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: { name: a }, spec: { addresses: [${addresses}] } }] }]`;
  const ipvs = (more: string) =>
    `kubeadm: { kubeProxyConfiguration: { mode: ipvs, ${more} } }\n${pool("10.20.0.200/29")}`;
  const url = (name: string, more = "") =>
    `{ name: ${name}, chart: { url: "https://a.example/a.tgz", sha256: ${
      "a".repeat(64)
    } }, ${more} }`;
  const mirror = 'mirrors: { helmReleases: "https://mirror.example/helm" }';
  const texts = {
    "app.yaml": object("Pod", "spec: { containers: [{ image: 'shop:1.1' }] }"),
    "app/Chart.yaml": chart(),
    "app/values.schema.json":
      '{ "properties": { "a": { "$ref": "https://schemas.example/a.json" } } }',
  };
  const cases = [
    [pool("10.20.0.15-10.20.0.25"), /error: .*pool "10.20.0.15-10.20.0.25" overlaps 10.20.0.20,/],
    [pool("10.20.0.8/30"), /error: .*overlaps 10.20.0.10,/],
    [pool("10.96.1.0/24"), /error: .*overlaps 10.96.0.0\/12,/],
    [pool("10.20.0.240/28"), /^$/],
    [pool("10.20.0.20/32").replace("spec: {", "$& autoAssign: false,"), /^$/],
    [ipvs(""), /error: .*without strictARP/],
    [ipvs("ipvs: { strictARP: true }"), /^$/],
    [`addons: [${url("traefik")}]`, /Traefik's service gets no address/],
    [`addons: [${url("metallb")}, ${url("traefik")}]`, /^$/],
    [`addons: [${url("traefik", "values: { service: { type: NodePort } }")}]`, /^$/],
    [
      "addons: [{ name: app, manifest: ./app.yaml, images: ['docker.io/library/shop:1.0'] }]",
      /runs "shop:1.1", which a pack would lack/,
    ],
    ["addons: [{ name: app, manifest: ./app.yaml, images: ['docker.io/shop:1.1'] }]", /^$/],
    [
      `helmVersion: 4\n${mirror}\n${withChart}`,
      /schema for which Helm downloads "https:\/\/schemas.example/,
    ],
    [
      `helmVersion: 4\n${mirror}\naddons: [{ name: app, chart: ./app, skipSchemaValidation: true }]`,
      /^$/,
    ],
    [
      `addons: [${url("web", "values: { anonymous: no, list: [Off] }")}]`,
      /error: .*the text "no", and not false[^]*the text "Off"/,
    ],
    [`addons: [${url("web", 'values: { language: "no" }')}]`, /^$/],
    [`${mirror}\naddons: [${url("web")}]`, /Helm 3, which gets no security fixes.*\n.*helmVersion/],
  ] as const;
  for (const [keys, expected] of cases) {
    const { code, said } = await hakube(keys, texts);
    assert.match(said, expected, keys);
    const isRefused = expected.source.startsWith("error");
    assert.equal(code, isRefused ? 3 : 0, said);
    if (isRefused) assert.equal((await hakube(keys, texts, "show")).code, 0, keys);
  }
});

Deno.test("a new cluster gets Helm 4, unless it has a mirror that may lack it", async () => {
  const helmOf = async (keys: string) =>
    /helm-v(\d)/.exec(
      (await hakube(`${keys}\n${withChart}`, { "app/Chart.yaml": chart() }, "images", "--json"))
        .stdout,
    )?.[1];
  const mirror = 'mirrors: { helmReleases: "https://mirror.example/helm" }';
  const versions = ["", "helmVersion: 3", mirror, `${mirror}\nhelmVersion: 4`].map(helmOf);
  assert.deepEqual(await Promise.all(versions), ["4", "3", "3", "4"]);
});

Deno.test("a secret inside the archive of a chart is not copied either", async () => {
  const secret = "password: only-in-the-secret-file\n";
  const dependency = await archive({ "db/Chart.yaml": chart("", "db"), "db/copy.yaml": secret });
  const texts = {
    "s.yaml": secret,
    "app": await archive({ "app/Chart.yaml": chart(), "app/charts/db.tgz": dependency }),
  };
  const { said } = await hakube(
    "addons: [{ name: app, chart: ./app, secretFile: ./s.yaml }]",
    texts,
    "render",
  );
  assert.match(
    said,
    /app\/charts\/db.tgz\/db\/copy.yaml" \(add-on app\) contains the secret/,
  );
});

Deno.test("validate warns about a secret file that apply would refuse", async () => {
  const texts = { "s.yaml": "a: b\nsops: { mac: c }", "app/Chart.yaml": chart() };
  const { code, said } = await hakube(
    "addons: [{ name: app, chart: ./app, secretFile: ./s.yaml }]",
    texts,
  );
  assert.deepEqual([code, /warning: secretFile .* is still encrypted/.test(said)], [0, true]);
});

const withDirectory = "addons: [{ name: app, manifest: ./app }]";

Deno.test("render copies only the files that kubectl or Helm reads", async () => {
  const copies = async (keys: string, texts: Texts) => {
    const { code, said, files } = await hakube(keys, texts, "render");
    assert.equal(code, 0, said);
    return [...files.files.keys()].flatMap((path) => path.split("/addons/app/")[1] ?? []).sort()
      .join(" ");
  };
  const others = { "app/a.yaml": object("Service"), "app/.sops.yaml": "a: 1", "app/notes.txt": "" };
  assert.equal(await copies(withDirectory, others), "manifest/a.yaml settings.sh");
  assert.equal(
    await copies(withDirectory, {
      ...others,
      "app/kustomization.yaml": "resources: [../base]\ntransformers: [t.yaml]",
      "app/t.yaml": "{ apiVersion: builtin, kind: PatchTransformer, path: notes.txt }",
      "base/Kustomization": "resources: [b.yaml]",
      "base/b.yaml": object("Service"),
    }),
    "kustomization.txt manifest/app/kustomization.yaml manifest/app/notes.txt manifest/app/t.yaml " +
      "manifest/base/Kustomization manifest/base/b.yaml settings.sh",
  );
  assert.equal(
    await copies("addons: [{ name: app, chart: ./app, values: ./v.yaml }]", {
      "app/Chart.yaml": chart(),
      "v.yaml": "# none",
    }),
    "chart/Chart.yaml settings.sh values-1.yaml",
  );
});

Deno.test("validate names what is wrong in a directory, a kustomization or a file of values", async () => {
  const kustomization = (text: string) => ({
    "app/kustomization.yaml": text,
    "a.yaml": object("Service"),
  });
  const remotes = [
    "https://a.example/b.yaml",
    "github.com/a/b//c?ref=v1",
    "git@a.example:b/c",
    "ssh://a.example/b",
  ];
  const directories: [Texts, RegExp][] = [
    [{ "app/a.yaml": object("A") + object("B") }, /error: .*app\/a.yaml.*line 4/],
    [{ "app/a.yaml": "# nothing" }, /error: .*has no Kubernetes objects/],
    [
      { "app/a.yaml": object("A"), "app/setup/b.yaml": "" },
      /warning: .*"setup", which is not applied/,
    ],
    ...remotes.map((url): [Texts, RegExp] => [
      {
        ...kustomization("resources: [../base]"),
        "base/kustomization.yaml": `components: ["${url}"]`,
      },
      /error: .*base\/kustomization.yaml.*remote and has no checksum/,
    ]),
    [kustomization("patches: [{ path: 'https://a.example/p' }]"), /error: .*remote/],
    [kustomization("resources: [../a.yaml]"), /error: .*outside of its directory/],
    [kustomization("resources: [b.yaml]"), /error: .*does not exist/],
    [
      { ...kustomization("patches: [{ path: p.yaml }]"), "app/p.yaml": "a: b\nsops: { mac: c }" },
      /error: .*in the kustomization is encrypted with SOPS/,
    ],
    [kustomization("helmCharts: [{ name: a }]"), /error: .*has Helm charts/],
    [kustomization("secretGenerator: [{ envs: [.env] }]"), /error: .*makes a Secret of ".env"/],
    [
      kustomization("secretGenerator: [{ literals: [a=b] }]"),
      /error: .*contains a secretGenerator/,
    ],
  ];
  for (const [texts, expected] of directories) {
    assert.match((await hakube(withDirectory, texts)).said, expected);
  }
  const values = [
    ["- a", 4, /error: .*has no keys/],
    ["sops: { mac: a }", 4, /error: .*SOPS/],
    ["a: 1\n---\nb: 2", 3, /error: .*several documents/],
    ["a: 1\n---\nb: 2", 4, /^$/],
    ["---\na: 1\n---\n", 3, /^$/],
  ] as const;
  for (const [text, helm, expected] of values) {
    const keys = `helmVersion: ${helm}\naddons: [{ name: app, chart: ./app, values: [./v.yaml] }]`;
    const { said } = await hakube(keys, {
      "app/Chart.yaml": chart(),
      "v.yaml": text,
    });
    assert.match(said, expected);
  }
});

Deno.test("render asks before a kustomization takes a hidden file", async () => {
  const texts = {
    "app/kustomization.yaml": "configMapGenerator: [{ name: a, envs: [.env] }]",
    "app/.env": "A=1",
  };
  assert.match(
    (await hakube(withDirectory, texts, "render")).said,
    /app\/.env.*\n.*--allow-outside-files/,
  );
});

Deno.test("a repeated key in a manifest is a warning, unless a separator is lost", async () => {
  const repeated = [
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  labels:\n    app: web\n    app: web\n",
    object("ConfigMap", "data: { kind: a, kind: b }\n"),
    object("ConfigMap", "data: {}\ndata: {}\n"),
  ];
  for (const text of repeated) {
    const { code, said } = await hakube(withManifest, { "app.yaml": text }, "render");
    assert.equal(code, 0, said);
    assert.match(said, /warning: .* has this key twice\n.*kubectl takes the last value/);
    const joined = await hakube(withManifest, { "app.yaml": text + object("Service") });
    assert.equal(joined.code, 3);
    assert.match(joined.said, /put a line with "---"/);
  }
});
