import assert from "node:assert/strict";
import { type ScriptPhase, scriptSteps } from "../../../src/features/inspect/script_code.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { clusterSteps } from "../../../src/spec/steps/cluster_steps.ts";
import { stepsByRole } from "../../../src/spec/steps/node_steps.ts";
import { otherDefinitions } from "../../support/samples/other_definitions.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { sampleNames, sampleScripts, sampleSpec } from "../../support/rendered_samples.ts";

Deno.test("inspect: every step of every sample has a description and functions", async () => {
  const seen: Record<ScriptPhase, Set<string>> = {
    node: new Set(),
    cluster: new Set(),
  };
  const specs = [
    ...await Promise.all((await sampleNames()).map(sampleSpec)),
    // No sample has snapshots or autoscaling.
    ...Object.values(otherDefinitions).map((keys) => clusterSpec(resolvedDefinition(keys))),
  ];
  for (const spec of specs) {
    for (const script of (await sampleScripts(spec)).values()) {
      for (const phase of ["node", "cluster"] as const) {
        for (const { name, kind, functions } of scriptSteps(script, phase)) {
          seen[phase].add(name);
          assert.equal(functions.length, kind === "step" ? 2 : 1, name);
        }
      }
    }
  }
  // Every step must also be in some script. Only user data has "identity".
  const namesOf = (records: readonly { name: string }[]) =>
    new Set(records.map(({ name }) => name));
  assert.deepEqual(seen.node.add("identity"), namesOf(Object.values(stepsByRole).flat()));
  assert.deepEqual(seen.cluster, namesOf(clusterSteps));
});

Deno.test("inspect: every file and secret of a plan belongs to a step of its script", async () => {
  for (const sample of await sampleNames()) {
    const spec = await sampleSpec(sample);
    const scripts = await sampleScripts(spec);
    for (const { node: { nodeName }, files, secrets } of spec.nodes) {
      const steps = scriptSteps(scripts.get(nodeName) ?? "", "node").map(({ name }) => name);
      for (const { step, path } of files) {
        // Only the upgrade of a running cluster writes these files.
        if (step === "upgrade") continue;
        assert.ok(steps.includes(step), `${sample} ${path}`);
      }
      for (const { installAs } of secrets) {
        if (installAs !== undefined) assert.ok(steps.includes(installAs.step), installAs.path);
      }
    }
  }
});
