import assert from "node:assert/strict";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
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
      assert.equal(code, 2, `${keys}\n${stderr}`);
      assert.match(stderr, /contains the secret from .*, so hakube would copy/);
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
