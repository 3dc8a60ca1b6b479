import { deepEqual, equal, match, ok, throws } from "node:assert/strict";
import { Ajv2020 } from "ajv/dist/2020.js";
import { parse } from "yaml";
import { allDocuments } from "../../scripts/reference/json_documents.ts";
import { documentSchemas, jsonSchemaText } from "../../scripts/reference/json_schema.ts";
import { withDeprecatedNames } from "../../scripts/reference/older_schemas.ts";
import { JsonLogView } from "../../src/cli/commands/logs/run_logs.ts";
import { withOlderNames } from "../../src/cli/output/json_names.ts";
import { olderNames } from "../../src/earlier/json_names.ts";
import { withJsonNames } from "../../src/cli/output/terminal.ts";
import { JsonRunView } from "../../src/cli/progress/json_view.ts";
import { ProgramFiles, type ProgramResult, runInProcess } from "../support/fakes/cli_context.ts";
import { FakeTerminal } from "../support/fakes/fake_terminal.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { assertOlderDocument } from "../support/json_documents.ts";

/** Returns a function that runs a command in a directory with a valid and an invalid definition. */
function site(): (line: string, names: string) => Promise<ProgramResult> {
  const files = new ProgramFiles();
  const definition = (privateIP: string): string =>
    JSON.stringify({
      masterLoadBalancerAddress: "10.0.0.1",
      masters: [{ nodeName: "m0", privateIP }],
    });
  files.directories.set("/site", 0o755);
  files.edit("/site/cluster.json", definition("10.0.0.1"));
  files.edit("/site/invalid.json", definition("ten"));
  return (line, names) =>
    runInProcess(line.split(" "), { files, environment: { HAKUBE_JSON_NAMES: names } });
}

Deno.test("--json prints a renamed field under both names, whatever the variable says", async () => {
  const run = site();
  await run("render /site/cluster.json", "");
  for (const names of ["", "legacy", "950bc4c"]) {
    const report = JSON.parse((await run("render /site/cluster.json --json", names)).stdout);
    ok(report.unchanged > 0);
    deepEqual([report.kept, report.closed], [report.unchanged, report.restricted]);
    assertOlderDocument(report);
  }
});

Deno.test("HAKUBE_JSON_NAMES selects the older values in errors, in JSON and YAML", async () => {
  const run = site();
  for (const format of ["json", "yaml"]) {
    const line = `validate /site/invalid.json --output ${format}`;
    equal(parse((await run(line, "")).stdout).problems.at(-1).rule, "node-address");
    for (const names of ["legacy", "950bc4c"]) {
      const error = parse((await run(line, names)).stdout);
      equal(error.problems.at(-1).rule, "ipv4-address");
      assertOlderDocument(error);
    }
  }
});

Deno.test("a wrong HAKUBE_JSON_NAMES stops a command with --json before it does anything", async () => {
  const run = site();
  const { code, stdout } = await run("render /site/cluster.json --json", "old");
  const { error, message, hints } = JSON.parse(stdout);
  deepEqual([code, error, message], [2, "usage", 'HAKUBE_JSON_NAMES "old" is not a valid value']);
  match(hints[0], /export HAKUBE_JSON_NAMES=legacy$/);
  equal(JSON.parse((await run("render /site/cluster.json --json", "")).stdout).unchanged, 0);
  equal((await run("validate /site/cluster.json", "old")).code, 0);
});

Deno.test("events, summaries and logs have the older kinds and values, once each", () => {
  const output = new FakeTerminal();
  const terminal = withJsonNames(output, "legacy");
  const view = new JsonRunView(terminal, new FixedClock(), "run-1");
  const outcome = {
    node: "m0",
    state: "disconnected",
    changed: [],
    hints: [],
    lastLines: [],
  } as const;
  view.show({
    kind: "decided",
    etcd: "new",
    hadQuorum: true,
    initialized: false,
    initMaster: "m0",
  });
  view.show({ kind: "run-ended", node: "m0", outcome });
  view.summarize([{ ...outcome, state: "detached" }]);
  new JsonLogView(terminal, "m0", "run-1").take({ kind: "line", text: "detached" });
  const documents = output.stdout.trimEnd().split("\n").map((line) => JSON.parse(line));
  deepEqual(documents.map(({ kind }) => kind), [
    "InstallEvent",
    "InstallEvent",
    "InstallSummary",
    "RunEvent",
  ]);
  documents.forEach(assertOlderDocument);
  const [decided, ended, summary, log] = documents;
  deepEqual([decided.quorumSeen, decided.initialised], [true, false]);
  deepEqual([ended.outcome.state, summary.nodes[0].state, log.line], ["lost", "left", "detached"]);
  equal(outcome.state, "disconnected", "the command still needs its own data");
});

Deno.test("withOlderNames() gives both names of a field the selected values", () => {
  const document = { kind: "Migration", remaining: [{ rule: "ca-file" }, { rule: "constructor" }] };
  const problems = [{ rule: "authority-file" }, { rule: "constructor" }];
  deepEqual(withOlderNames(document, "legacy"), {
    ...document,
    remaining: problems,
    left: problems,
  });
  deepEqual(withOlderNames(document, "current"), { ...document, left: document.remaining });
});

Deno.test("withOlderNames() adds no older name for an absent field", () => {
  const plan = { kind: "ResetPlan", nodes: [{ unreachable: "down" }, {}] };
  deepEqual(withOlderNames(plan, "current"), {
    kind: "ResetPlan",
    nodes: [{ unreachable: "down", unreached: "down" }, {}],
  });
});

Deno.test("the published schema is valid, and marks older kinds, fields and values as deprecated", () => {
  const schema = JSON.parse(jsonSchemaText());
  new Ajv2020({ strict: true, validateFormats: false }).compile(schema);
  const { InstallSummary, RunSummary, VerifyReport, Error } = schema.$defs;
  const older = [InstallSummary, VerifyReport.properties.works, Error.properties.error.anyOf[1]];
  const current = [RunSummary, VerifyReport.properties.passed, Error.properties.error.anyOf[0]];
  ok(older.every(({ deprecated }) => deprecated) && !current.some(({ deprecated }) => deprecated));
});

Deno.test("the table of older names has only kinds, fields and values that exist", () => {
  const kinds = allDocuments.map(({ kind }) => kind);
  deepEqual(Object.keys(olderNames).filter((kind) => !kinds.includes(kind)), []);
  const error = documentSchemas()["Error"] ?? {};
  throws(() => withDeprecatedNames(error, { fields: { "problems[].x": "y" } }), /has no field/);
  throws(() => withDeprecatedNames(error, { fields: { error: "message" } }), /is in use/);
  throws(() => withDeprecatedNames(error, { values: { error: { x: "y" } } }), /is not among/);
});
