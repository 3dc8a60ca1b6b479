import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { UsageError } from "../errors.ts";
import type { CheckId, NodeFinding } from "./preflight_checks.ts";
import { ignoredChecks, makeReport, parseIgnoredChecks } from "./preflight_report.ts";

const order = ["m0", "m1", "w0"];

function finding(id: CheckId, node: string, overrides: Partial<NodeFinding> = {}): NodeFinding {
  return { id, node, severity: "error", message: "1 CPU", ...overrides };
}

Deno.test("makeReport() combines equal findings on several nodes, errors first", () => {
  const { findings, nodes, passed } = makeReport(
    [
      finding("etcd-disk", "m0", { severity: "warning" }),
      finding("cpus", "w0"),
      finding("cpus", "m0"),
      finding("cpus", "m1", { message: "0 CPU" }),
      finding("os", "w0"),
    ],
    new Set(),
    order,
  );
  assert.deepEqual(
    findings.map(({ severity, id, nodes }) => `${severity} ${id} ${nodes.join(" ")}`),
    ["error os w0", "error cpus m0 w0", "error cpus m1", "warning etcd-disk m0"],
  );
  assert.deepEqual([nodes, passed], [3, false]);
  assert.equal(findings[1]?.needed, "at least 2 CPUs on a master");
  assert.equal(findings[1]?.remedy, "give the machine more CPUs");
});

Deno.test("makeReport() puts the node's name into the remedy if there is only one node", () => {
  const remedies = (...names: string[]) =>
    makeReport(names.map((name) => finding("reachable", name)), new Set(), order).findings
      .map(({ remedy }) => remedy);
  assert.deepEqual(remedies("m1"), ["test the login: hakube ssh DEFINITION m1"]);
  assert.deepEqual(remedies("m1", "w0"), ["test the login: hakube ssh DEFINITION NODE"]);
});

Deno.test("makeReport() lists ignored findings, and passes", () => {
  const note = finding("cpus", "m1", { severity: "info", message: "not measured", hint: "" });
  const { findings, passed } = makeReport([note, finding("cpus", "m0")], new Set(["cpus"]), order);
  assert.deepEqual(findings.map(({ severity }) => severity), ["info", "ignored"]);
  assert.equal(passed, true);
});

Deno.test("ignoredChecks() includes the errors that kubeadm ignores", () => {
  const { kubeadm } = resolvedDefinition();
  const definition = resolvedDefinition({
    ignorePreflight: ["os"],
    kubeadm: { ...kubeadm, ignorePreflightErrors: ["NumCPU", "mem", "SystemVerification"] },
  });
  assert.deepEqual(
    ignoredChecks(definition, ["ports"]),
    new Set(["cpus", "memory", "os", "ports"]),
  );
});

Deno.test("parseIgnoredChecks() accepts names separated by commas", () => {
  assert.deepEqual(parseIgnoredChecks("cpus, etcd-disk,"), ["cpus", "etcd-disk"]);
  assert.deepEqual(parseIgnoredChecks(undefined), []);
});

Deno.test("parseIgnoredChecks() suggests a similar name for an unknown check", () => {
  assert.throws(() => parseIgnoredChecks("cpus,memroy"), (error) => {
    assert.ok(error instanceof UsageError);
    assert.match(error.message, /"memroy"/);
    assert.deepEqual(error.hints[0], 'did you mean "memory"?');
    return true;
  });
});
