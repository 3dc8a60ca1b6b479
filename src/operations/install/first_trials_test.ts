import assert from "node:assert/strict";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { completeHost } from "../../definition/host_settings.ts";
import { FirstTrials } from "./first_trials.ts";

function node(nodeName: string, ...paths: string[]): NodeDefinition {
  const files = Object.fromEntries(paths.map((path) => [path, "./file"]));
  return { nodeName, ...completeHost({ fileText: () => "" }, { files }) } as NodeDefinition;
}

Deno.test("a new node gets a file only after the first node with that file has passed", async () => {
  const trials = new FirstTrials([
    node("m0", "/etc/a"),
    node("w0", "/etc/a", "/etc/b"),
    node("w1", "/etc/b"),
    node("w2"),
  ]);
  assert.ok(await trials.mayStart("m0") && await trials.mayStart("w2"));
  const later = Promise.all([trials.mayStart("w0"), trials.mayStart("w1")]);
  trials.report("m0", true);
  trials.report("m0", false);
  trials.report("w0", false);
  assert.deepEqual(await later, [true, false]);
});
