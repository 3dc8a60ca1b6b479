import assert from "node:assert/strict";
import { FakeTerminal } from "../../../tests/support/fakes/fake_terminal.ts";
import { checkIds, type NodeFinding } from "../../preflight/preflight_checks.ts";
import { makeReport } from "../../preflight/preflight_report.ts";
import { type PreflightDetail, printPreflight } from "./preflight_view.ts";

const nodes = Array.from({ length: 12 }, (_, index) => `w${index}`);

function print(findings: readonly NodeFinding[], detail: PreflightDetail): string {
  const terminal = new FakeTerminal();
  printPreflight(makeReport(findings, new Set(["memory"]), nodes), terminal, detail);
  assert.equal(terminal.stdout, "");
  return terminal.stderr;
}

const error = { id: "os", severity: "error", node: "w0", message: "debian 11" } as const;
const warning = { ...error, id: "machine-id", severity: "warning" } as const;
const info = { ...error, id: "swap", severity: "info", message: "8 MiB of swap" } as const;
const ignored = { ...error, id: "memory" } as const;

Deno.test("printPreflight() prints the measurement, the requirement and a hint", () => {
  assert.equal(
    print([info, ignored, error], "all"),
    "error: w0: debian 11; needed: Debian 12 or 13, Ubuntu 22.04, 24.04 or 26.04 [os]\n" +
      "  hint: install one of these systems\n" +
      "note: w0: 8 MiB of swap [swap]\n" +
      "  hint: nothing to do: hakube turns swap off permanently\n" +
      "ignored: w0: debian 11; needed: at least 1700 MiB [memory]\n" +
      "12 nodes: failed, 1 error, 1 note, 1 ignored\n",
  );
});

Deno.test("printPreflight() does not call a recommendation necessary", () => {
  assert.match(print([warning], "all"), /^warning: w0: debian 11; better: /);
});

Deno.test("printPreflight() prints only the requested severities", () => {
  const all = [error, warning, info, ignored];
  const labels = (detail: PreflightDetail) =>
    print(all, detail).split("\n").map((line) => line.split(":")[0])
      .filter((word) => word !== "  hint" && word !== "");
  assert.deepEqual(labels("errors"), ["error"]);
  assert.deepEqual(labels("concerns"), ["error", "warning", "ignored"]);
  assert.equal(print([], "concerns"), "");
  assert.equal(print([], "all"), "12 nodes: passed\n");
});

Deno.test("printPreflight() shortens long lists of nodes and findings", () => {
  const same = nodes.map((node) => ({ ...error, node }));
  assert.match(print(same, "errors"), /^error: all nodes: debian 11;/);
  assert.match(
    print(same.slice(0, -1), "errors"),
    /^error: 11 nodes \(w0, w1, w2, w3, w4, \.\.\.\): debian 11;/,
  );
  const different = nodes.map((node) => ({ ...error, node, message: `debian ${node}` }));
  const text = print(different, "errors");
  assert.equal(text.split("error:").length - 1, 8);
  assert.equal(text.split("hint:").length - 1, 1);
  assert.match(text, /\n {2}and 4 more of this check; --json lists all\n$/);
});

Deno.test("printPreflight() removes control characters", () => {
  assert.match(print([{ ...error, message: "\x1b[2Jx\ny" }], "errors"), /^error: w0: x y;/);
});

Deno.test("printPreflight() names the nodes if only some of the cluster were checked", () => {
  const terminal = new FakeTerminal();
  const report = makeReport([error, { ...error, node: "w1" }], new Set(), ["w0", "w1"]);
  printPreflight(report, terminal, "errors", 5);
  assert.match(terminal.stderr, /^error: w0, w1: /);
});

/** Prints one finding into a window with this many columns. */
function printIn(columns: number, finding: NodeFinding): string {
  const terminal = new FakeTerminal(false, { columns, rows: 24 });
  printPreflight(makeReport([finding], new Set(), nodes), terminal, "errors");
  return terminal.stderr;
}

Deno.test("printPreflight() wraps each check at words, and loses none", () => {
  for (const id of checkIds) {
    const finding = { ...error, id };
    const text = printIn(80, finding);
    const long = text.split("\n").filter((line) => line.length > 80);
    // Only a command can be longer than a line.
    assert.deepEqual(long.filter((line) => / (the|and|or|to) /.test(line)), [], id);
    assert.deepEqual(text.split(/\s+/), printIn(Infinity, finding).split(/\s+/), id);
  }
});

Deno.test("printPreflight() breaks no command, however narrow the window is", () => {
  const hints = [
    ["test the login: ", "hakube ssh DEFINITION w0", ""],
    ["the cluster works anyway: it has a name; run there: ", "hostnamectl set-hostname w0", ""],
    ["on a cloned machine, run: ", "rm /etc/a; touch /etc/b; reboot", ""],
    ["keep them elsewhere, as root on the node: ", "mv -T '/srv/the data' /srv/old", ""],
    ["add them with ", "hakube install --open-firewall DEFINITION", ", or run there:"],
    ["run there:\n", "ufw allow from 10.0.0.1 to any port 6443", "\nufw reload"],
  ];
  for (const [before, command = "", after] of hints) {
    const text = printIn(30, { ...error, hint: `${before}${command}${after}` });
    assert.ok(text.includes(command), text);
    const long = text.split("\n").filter((line) => line.length > 30 && !line.includes(command));
    assert.deepEqual(long, []);
  }
});
