import assert from "node:assert/strict";
import { posix } from "node:path";
import type { Finding } from "./finding.ts";
import { repositoryFiles } from "./repository_files.ts";
import { layerFindings } from "./rules/layer_rules.ts";

/** Checks a single file, and formats the findings as `line [rule] message`. */
function findingsIn(path: string, text: string): string[] {
  return layerFindings([{ path, text }]).map(formatFinding);
}

function formatFinding({ line, rule, message }: Finding): string {
  return `${line} [${rule}] ${message}`;
}

Deno.test("layerFindings() finds nothing in this repository", async () => {
  const files = await repositoryFiles();
  assert.ok(files.some(({ path }) => path === "main.ts"), "the files were not found");
  assert.deepEqual(layerFindings(files), []);
});

const order = ["definition", "spec", "assets", "runs", "cluster", "operations"];

Deno.test("layerFindings() allows imports from lower layers only", () => {
  order.forEach((from, position) => {
    order.forEach((to, other) => {
      const text = `import { a } from "../${to}/a.ts";\n`;
      const expected = other <= position
        ? []
        : [`1 [layers] ${from} must not import ${to}: src/${to}/a.ts`];
      assert.deepEqual(findingsIn(`src/${from}/b.ts`, text), expected);
    });
  });
});

Deno.test("layerFindings() keeps rooms on the same floor apart", () => {
  assert.deepEqual(findingsIn("src/ssh/b.ts", 'import "../runs/a.ts";'), [
    "1 [layers] ssh must not import runs: src/runs/a.ts",
  ]);
  assert.deepEqual(findingsIn("src/cli/session/b.ts", 'import "../commands/status/a.ts";'), [
    "1 [layers] cli/session must not import cli/commands: src/cli/commands/status/a.ts",
  ]);
});

Deno.test("layerFindings() forbids one command to import another", () => {
  const rules = (path: string, target: string) =>
    layerFindings([{ path: `src/cli/commands/${path}`, text: `await import("${target}");` }])
      .map(({ rule }) => rule);
  assert.deepEqual(rules("apply_command.ts", "./install_command.ts"), ["commands"]);
  assert.deepEqual(rules("pack/run_pack.ts", "../certs/run_certs_list.ts"), ["commands"]);
  assert.deepEqual(rules("access/ssh_command.ts", "./kubeconfig_command.ts"), ["commands"]);
  assert.deepEqual(rules("access/ssh_command.ts", "./find_host.ts"), []);
  assert.deepEqual(rules("apply_command.ts", "../session/run_plan.ts"), []);
});

/** The rules that one import breaks. Both paths start in `src/`. */
function brokenRules(path: string, target: string): string[] {
  const text = `import "./${posix.relative(posix.dirname(path), target)}";`;
  return layerFindings([{ path: `src/${path}`, text }]).map(({ rule }) => rule);
}

Deno.test("layerFindings() lets only the list of commands import a feature", () => {
  const [command, logic] = ["features/drill/cli/drill_command.ts", "features/drill/a.ts"];
  const others = [
    "operations",
    "cli/session",
    "cli/commands",
    "features/init",
    "features/init/cli",
  ];
  for (const folder of others) {
    assert.deepEqual(brokenRules(`${folder}/b.ts`, command), ["features"], folder);
    assert.deepEqual(brokenRules(`${folder}/b.ts`, logic), ["features"], folder);
  }
  assert.deepEqual(brokenRules("cli/program.ts", command), []);
  assert.deepEqual(brokenRules("cli/program.ts", logic), ["features"]);
  assert.deepEqual(brokenRules("cli/program.ts", "features/drill/cli/run_drill.ts"), ["features"]);
});

Deno.test("layerFindings() keeps the logic of a feature away from the command line and to the ports", () => {
  const [cli, logic] = ["features/drill/cli/a.ts", "features/drill/b.ts"];
  assert.deepEqual(brokenRules(cli, logic), []);
  assert.deepEqual(brokenRules(cli, "cli/session/a.ts"), []);
  assert.deepEqual(brokenRules(cli, "cli/commands/a.ts"), ["layers"]);
  assert.deepEqual(brokenRules(logic, "operations/a.ts"), []);
  for (const target of [cli, "cli/output/a.ts", "adapters/a.ts"]) {
    assert.deepEqual(brokenRules(logic, target), ["layers"], target);
  }
  const onlyInCli = [
    ["Deno.exit(1);", /\[effects\]/],
    ['import "node:fs";', /\[effects\]/],
    ['import "commander";', /\[libraries\]/],
    ['import { knownOr } from "./c.ts";', /\[facts\]/],
  ] as const;
  for (const [text, rule] of onlyInCli) {
    assert.match(findingsIn(`src/${logic}`, text).join(), rule);
    assert.deepEqual(findingsIn(`src/${cli}`, text), []);
  }
});

Deno.test("layerFindings() reports a circle once, with the files in it", () => {
  const files = [
    { path: "src/spec/a.ts", text: 'import { b } from "./b.ts";' },
    { path: "src/spec/b.ts", text: 'import type { C } from "./c.ts";' },
    { path: "src/spec/c.ts", text: 'import { a } from "./a.ts";' },
    { path: "src/spec/d.ts", text: 'import { a } from "./a.ts"; import { b } from "./b.ts";' },
  ];
  assert.deepEqual(layerFindings(files).map(formatFinding), [
    "1 [circles] imports itself: src/spec/a.ts → src/spec/b.ts → src/spec/c.ts → src/spec/a.ts",
  ]);
});

Deno.test("layerFindings() allows all layers to import `base`, which imports none of them", () => {
  for (const file of ["errors", "ports", "concurrency", "version"]) {
    assert.deepEqual(findingsIn("src/definition/b.ts", `import "../${file}.ts";`), []);
    assert.deepEqual(findingsIn("src/adapters/b.ts", `import "../${file}.ts";`), []);
    assert.deepEqual(findingsIn(`src/${file}.ts`, 'import "./definition/a.ts";'), [
      "1 [layers] base must not import definition: src/definition/a.ts",
    ]);
  }
});

Deno.test("layerFindings() allows only main to import adapters", () => {
  assert.deepEqual(findingsIn("main.ts", 'import "./src/adapters/a.ts";'), []);
  assert.deepEqual(findingsIn("src/cli/commands/b.ts", 'import "../../adapters/a.ts";'), [
    "1 [layers] cli/commands must not import adapters: src/adapters/a.ts",
  ]);
  assert.deepEqual(findingsIn("src/adapters/b.ts", 'import "../spec/a.ts";'), [
    "1 [layers] adapters must not import spec: src/spec/a.ts",
  ]);
  assert.deepEqual(findingsIn("src/cli/program.ts", 'import "../../main.ts";'), [
    "1 [layers] cli must not import main: main.ts",
  ]);
});

Deno.test("layerFindings() checks imports of types and dynamic imports, and reports their lines", () => {
  const forms = [
    'import type { A } from "../spec/a.ts";',
    'import type { A } from "../spec/a.ts";',
    'type A = import("../spec/a.ts").A;',
    'const a = await import("../spec/a.ts");',
    'import "../spec/a.ts";',
  ];
  for (const form of forms) {
    assert.deepEqual(
      findingsIn("src/definition/b.ts", `// a comment\n\n${form}`),
      ["3 [layers] definition must not import spec: src/spec/a.ts"],
      form,
    );
  }
});

Deno.test("layerFindings() ignores comments and strings", () => {
  const text =
    '// import "../spec/a.ts"; Deno.exit()\nconst a = \'import "../spec/a.ts"; Deno.exit()\';';
  assert.deepEqual(findingsIn("src/definition/b.ts", text), []);
});

Deno.test("layerFindings() rejects computed imports", () => {
  assert.deepEqual(findingsIn("src/cli/program.ts", "await import(name);"), [
    "1 [computed-import] write the imported path as a string literal",
  ]);
});

Deno.test("layerFindings() ignores tests, but the program must not import them", () => {
  const text = 'import "../cli/a.ts"; Deno.exit(); import "npm:ssh2";';
  assert.deepEqual(findingsIn("src/definition/b_test.ts", text), []);
  assert.deepEqual(findingsIn("tests/fakes/b.ts", text), []);
  assert.deepEqual(findingsIn("src/cli/program.ts", 'import "../../tests/fakes/a.ts";'), [
    "1 [tests] src must not import tests: tests/fakes/a.ts",
  ]);
  assert.deepEqual(findingsIn("src/cli/program.ts", 'import "./a_test.ts";'), [
    "1 [tests] src must not import tests: src/cli/a_test.ts",
  ]);
});

Deno.test("layerFindings() requires a layer for every file, and rejects imports from scripts/", () => {
  assert.equal(layerFindings([{ path: "src/helpers.ts", text: "" }]).length, 1);
  assert.equal(layerFindings([{ path: "src/util/helpers.ts", text: "" }]).length, 1);
  assert.deepEqual(findingsIn("src/cli/program.ts", 'import "../../scripts/a.ts";'), [
    "1 [layers] cli must not import this: scripts/a.ts",
  ]);
});

Deno.test("layerFindings() restricts each library to one folder", () => {
  const places: readonly [string, string, string][] = [
    ["commander", "src/cli/commands/b.ts", "src/operations/b.ts"],
    ["@commander-js/extra-typings", "src/cli/program.ts", "src/spec/b.ts"],
    ["@inquirer/confirm", "src/adapters/b.ts", "src/cli/program.ts"],
    ["ssh2", "src/adapters/ssh2/b.ts", "src/adapters/b.ts"],
    ["npm:ssh2@1.17.0", "src/adapters/ssh2/b.ts", "src/ssh/b.ts"],
    ["@peculiar/x509", "src/assets/pki/b.ts", "src/assets/b.ts"],
  ];
  for (const [library, home, elsewhere] of places) {
    assert.deepEqual(findingsIn(home, `import "${library}";`), []);
    assert.match(findingsIn(elsewhere, `import "${library}";`).join(), /^1 \[libraries\]/);
  }
  assert.deepEqual(findingsIn("src/spec/b.ts", 'import "ssh2-other";'), []);
});

Deno.test("layerFindings() allows parsers only in src/formats", () => {
  const parsers = [
    'import { parse } from "yaml";',
    'import * as yaml from "npm:yaml@2";',
    'import { isMap, parseDocument as read } from "yaml";',
    'await import("yaml");',
    'import { parseTree } from "jsonc-parser";',
    'import { extract } from "tar-stream";',
    'import { gunzipSync } from "node:zlib";',
    'JSON.parse("1");',
    'new DecompressionStream("gzip");',
  ];
  for (const code of parsers) {
    assert.deepEqual(findingsIn("src/formats/b.ts", code), []);
    assert.match(findingsIn("src/cli/output/b.ts", code).join(), /^1 \[parsers\]/, code);
  }
  assert.deepEqual(findingsIn("src/spec/b.ts", 'import { isMap, type Lexer } from "yaml";'), []);
});

Deno.test("layerFindings() allows access to the outside only in adapters, cli and main", () => {
  const effects = [
    "Deno.exit(1);",
    "type File = Deno.FsFile;",
    'fetch("https://example.com");',
    "process.exit();",
    'import { readFile } from "node:fs/promises";',
    'import { hostname } from "node:os";',
    'import { connect } from "node:net";',
    'import { spawn } from "node:child_process";',
    'import { spawn } from "child_process";',
  ];
  for (const effect of effects) {
    for (const layer of order) {
      const [finding, ...more] = findingsIn(`src/${layer}/b.ts`, effect);
      assert.match(finding ?? "", /^1 \[effects\]/, `${layer}: ${effect}`);
      assert.deepEqual(more, []);
    }
    assert.deepEqual(findingsIn("src/adapters/b.ts", effect), []);
    assert.deepEqual(findingsIn("src/cli/program.ts", effect), []);
  }
});

Deno.test("layerFindings() rejects the clock and random numbers in definition and spec", () => {
  for (const effect of ["Date.now();", "new Date();", "Math.random();", "crypto.subtle;"]) {
    for (const layer of ["definition", "spec"]) {
      assert.match(findingsIn(`src/${layer}/b.ts`, effect).join(), /^1 \[effects\]/, effect);
    }
    assert.deepEqual(findingsIn("src/assets/b.ts", effect), []);
  }
});

Deno.test("layerFindings() ignores a module's own names, even if they look like globals", () => {
  const own = [
    "function a(process: string) { return process; }",
    "const { crypto } = a; crypto.b();",
    "a.process(); const b = { Deno: 1 };",
    "new Date(0); Math.min(1, 2);",
  ];
  for (const text of own) assert.deepEqual(findingsIn("src/spec/b.ts", text), [], text);
});

Deno.test("layerFindings() rejects barrel files and default exports", () => {
  for (const text of ['export * from "./a.ts";', 'export { a } from "./a.ts";']) {
    assert.match(findingsIn("src/spec/b.ts", text).join(), /^1 \[barrel\]/);
  }
  assert.match(findingsIn("src/spec/b.ts", "\nexport default 1;").join(), /^2 \[default-export\]/);
});

Deno.test("layerFindings() keeps test folders out of shared helpers, and the lab out of deno test", () => {
  assert.deepEqual(findingsIn("tests/support/a.ts", 'import "./fakes/b.ts";'), []);
  assert.match(
    `${findingsIn("tests/support/a.ts", 'import "../lab/b.ts";')}`,
    /must not import tests\/lab/,
  );
  assert.match(`${findingsIn("tests/lab/a_test.ts", "")}`, /_e2e/);
});

Deno.test("layerFindings() keeps operations from taking a default for a failed read", () => {
  const text = 'import { knownOr as or } from "../cluster/observation.ts";';
  assert.match(findingsIn("src/operations/b.ts", text).join(), /\[facts\].*knownOr/);
  assert.deepEqual(findingsIn("src/cluster/b.ts", text), []);
});
