import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { comparisonHint, describeScripts, loadBalancerNote } from "./install_plan.ts";

const spec = clusterSpec(resolvedDefinition());

Deno.test("describeScripts() marks changed and running scripts", () => {
  const known = { inProgress: ["m1"], changed: ["m0"] };
  const lines = describeScripts(spec, spec.definition.masters, known, "assets");
  assert.deepEqual(lines.map((line) => line.replace(/.*\//, "")), [
    "m0.sh, changed since its last run",
    "m1.sh, already running",
    "m2.sh",
  ]);
});

Deno.test("comparisonHint() shows how to compare scripts, if some have changed", () => {
  assert.deepEqual(comparisonHint(2, 5), [
    "2 of 5 scripts changed since their last run; to compare: hakube diff --against nodes DEFINITION",
  ]);
  assert.deepEqual(comparisonHint(0, 5), []);
});

Deno.test("loadBalancerNote() lists joining masters for an external load balancer", () => {
  const note = (joining: string[], type: "external" | "local") =>
    loadBalancerNote(resolvedDefinition({ loadBalancer: { type } }), joining);
  assert.deepEqual(note(["m1", "m2"], "external"), [
    "Add the joining masters to the load balancer at 10.88.0.9:6443: m1 (10.88.0.11:6443), m2 (10.88.0.12:6443)",
  ]);
  assert.deepEqual(note([], "external"), []);
  assert.deepEqual(note(["m1"], "local"), []);
});
