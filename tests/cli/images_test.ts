import assert from "node:assert/strict";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const images = ["images", "/site/cluster.json"];

function site(overrides: object = {}): ProgramFiles {
  const files = new ProgramFiles();
  const definition = validDefinition({
    hooks: undefined,
    snapshots: undefined,
    dockerVersion: undefined,
    mirrors: undefined,
    ...overrides,
  });
  files.edit("/site/cluster.json", JSON.stringify(definition));
  return files;
}

Deno.test("images prints the same data as text and as JSON", async () => {
  const files = site();
  const text = await runInProcess(images, { files });
  const json = await runInProcess([...images, "--json"], { files });
  assert.deepEqual([text.code, json.code, json.stderr], [0, 0, ""]);
  const document = JSON.parse(json.stdout);
  assert.deepEqual([document.apiVersion, document.kind], ["hakube/v1", "Images"]);
  for (const { sha256 } of document.files) assert.ok(text.stdout.includes(sha256));
  for (const { image } of document.images) assert.ok(text.stdout.includes(image));
  for (const { keyFingerprint } of document.repositories) {
    assert.ok(text.stdout.includes(keyFingerprint));
  }
  assert.ok(document.images.length > 5 && document.files.length > 2);
});

Deno.test("images --format prints only the list, and warns about missing downloads", async () => {
  const files = site({ hooks: { postinstall: "./mine.sh" } });
  files.edit("/site/mine.sh", "true\n");
  const { stdout, stderr } = await new Workstation({ files }).succeed(
    ...images,
    "--format",
    "list",
  );
  for (const line of stdout.trimEnd().split("\n")) assert.match(line, /^[a-z0-9.-]+\/\S+:\S+$/);
  assert.match(
    stderr,
    /warning: the list does not include downloads by hooks\.postinstall \(\.\/mine\.sh\)/,
  );
});

Deno.test("images --format crane needs mirrors to copy to", async () => {
  const args = [...images, "--format", "crane"];
  const { code, stdout, stderr } = await runInProcess(args, { files: site() });
  assert.deepEqual([code, stdout], [2, ""]);
  assert.match(stderr, /error: the definition has no mirror .*\n {2}hint: set mirrors\.images/);
});

Deno.test("images --format cannot be combined with --json", async () => {
  const args = [...images, "--format", "list", "--json"];
  const { stdout } = await new Workstation({ files: site() }).fail(2, ...args);
  assert.equal(JSON.parse(stdout).message, "--format cannot be combined with --json");
});

Deno.test("images never prints the credentials of mirrors", async () => {
  const files = site({
    mirrors: { etcdReleases: { url: "https://m.example/etcd", credentialsFile: "./login" } },
  });
  files.edit("/site/login", "user:pa55word\n");
  const { stdout } = await new Workstation({ files }).succeed(...images, "--json");
  assert.ok(!/login|pa55word/.test(stdout), stdout);
});
