import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { oldDefinitions } from "../support/samples/old_definitions.ts";

const old = "/site/old.json";

function siteWith(text: string): ProgramFiles {
  const files = new ProgramFiles();
  files.directories.set("/site", 0o755);
  files.edit(old, text);
  return files;
}

Deno.test("migrate converts every definition of hakube-installer into a valid one", async (t) => {
  for (const [name, text] of Object.entries(oldDefinitions)) {
    await t.step(name, async () => {
      const files = siteWith(text);
      const output = ["--output", "/site/cluster.json"];
      const { code, stdout, stderr } = await runInProcess(["migrate", old, ...output], { files });
      equal(code, 0, stderr);
      equal(stdout, "");
      match(
        stderr,
        /wrote \/site\/cluster\.json\nNext: hakube validate \/site\/cluster\.json/,
      );
      equal(files.files.get("/site/cluster.json")?.mode, 0o644);
      if (name === "aws") fillIn(files);
      const where = ["/site/cluster.json", "--assets-dir", "/site/assets"];
      const validated = await runInProcess(["validate", "/site/cluster.json"], { files });
      equal(validated.code, 0, validated.stderr);
      const rendered = await runInProcess(["render", ...where], { files });
      equal(rendered.code, 0, rendered.stderr);
    });
  }
});

/** Replaces the placeholders, as the user must do. */
function fillIn(files: ProgramFiles): void {
  let host = 0;
  const text = files.text("/site/cluster.json").replaceAll(/"TODO:[^"]*"/g, '"lb.example.com"');
  files.edit(
    "/site/cluster.json",
    text.replaceAll('"TODO"', () => `"198.51.100.${++host}"`),
  );
}

Deno.test("migrate lists all placeholders, and still prints the definition", async () => {
  const files = siteWith(oldDefinitions.aws);
  const { code, stdout, stderr } = await runInProcess(["migrate", old], { files });
  equal(code, 0);
  match(stdout, /"masterFQDNs": {2}\["TODO: a name/);
  match(stderr, /You still have to fix:\n[^\n]*:3:22: error: masterFQDNs\[0\] "TODO: a name/);
  equal(stderr.match(/ is a placeholder\n/g)?.length, 6);
});

Deno.test("migrate does not change a current definition", async () => {
  const once = await runInProcess(["migrate", "-"], { stdin: oldDefinitions.readme });
  const twice = await runInProcess(["migrate", "-", "--quiet"], { stdin: once.stdout });
  equal(twice.stdout, once.stdout);
  equal(twice.stderr, "");
  const { stderr } = await runInProcess(["migrate", "-"], { stdin: once.stdout });
  match(stderr, /^standard input is already in the current format\n/);
  doesNotMatch(stderr, / became /);
});

Deno.test("migrate does not call a definition current if it has errors", async () => {
  const { stderr } = await runInProcess(["migrate", "-"], {
    stdin: '{"masters": [{"nodeName": "m0", "privateIP": "10.0.0.1"}], "colour": 1}',
  });
  match(stderr, /^found nothing to convert in standard input\n/);
  match(stderr, /You still have to fix:\n.*unknown key "colour"/);
});

Deno.test("migrate overwrites a file only with --force", async () => {
  const files = siteWith(oldDefinitions.readme);
  const before = files.snapshot();
  const refused = await runInProcess(["migrate", old, "--output", old], { files });
  equal(refused.code, 2);
  match(refused.stderr, /^error: "\/site\/old\.json" exists\n {2}hint: /);
  deepEqual(files.snapshot(), before);
  const forced = await runInProcess(["migrate", old, "--output", old, "--force"], { files });
  equal(forced.code, 0);
  doesNotMatch(files.text(old), /^ *#/m);
});

Deno.test("migrate rejects a file that is not JSON, and prints nothing", async () => {
  const { code, stdout, stderr } = await runInProcess(["migrate", "-"], { stdin: "# a\nnode: 1" });
  equal(code, 3);
  equal(stdout, "");
  match(stderr, /^standard input:2:1: error: /);
});

Deno.test("migrate --json contains the text, the changes and the remaining problems", async () => {
  const { code, stdout } = await runInProcess(["migrate", "-", "--json"], {
    stdin: oldDefinitions.aws,
  });
  equal(code, 0);
  const { kind, changes, remaining, text } = JSON.parse(stdout);
  equal(kind, "Migration");
  equal(changes[1].path, "/hooks/cloudProvider");
  deepEqual(remaining[0].rule, "placeholder");
  match(text, /"cloudControllerManager": "aws"/);
});

Deno.test("validate suggests migrate for old definitions", async () => {
  const { stderr } = await runInProcess(["validate", "-"], { stdin: oldDefinitions.readme });
  equal(stderr.match(/, run: hakube migrate -\n/g)?.length, 2, stderr);
  match(stderr, /^standard input:2:5: error: comments must start with "\/\/", not "#"\n/);
});

Deno.test("migrate writes YAML with all comments if the name of the file says so", async () => {
  const files = siteWith(oldDefinitions.readme);
  const { code, stderr } = await runInProcess(["migrate", old, "--output", "/site/x.yaml"], {
    files,
  });
  equal(code, 0);
  doesNotMatch(stderr, /comments/);
  const text = files.text("/site/x.yaml");
  for (const comment of ["(Optional) Which Kubernetes.", "As EC2 calls it."]) {
    ok(text.includes(`# ${comment}\n`), text);
  }
  const validated = await runInProcess(["validate", "/site/x.yaml"], { files });
  equal(validated.code, 0, validated.stderr);
  const again = await runInProcess(["migrate", "/site/x.yaml"], { files });
  equal(again.stdout, text);
});
