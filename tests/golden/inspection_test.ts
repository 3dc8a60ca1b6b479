import assert from "node:assert/strict";
import { type ScriptPhase, scriptSteps } from "../../src/assets/inspection/script_code.ts";
import {
  clusterStepDescriptions,
  nodeStepDescriptions,
} from "../../src/assets/inspection/step_descriptions.ts";
import { planCluster } from "../../src/plan/plan_cluster.ts";
import { otherDefinitions } from "../fakes/other_definitions.ts";
import { resolvedDefinition } from "../fakes/resolved_definition.ts";
import { planSample, sampleNames, sampleScripts } from "./rendered_samples.ts";

Deno.test("inspect: every step of every sample has a description and functions", async () => {
  const seen: Record<ScriptPhase, Set<string>> = {
    node: new Set(),
    cluster: new Set(),
  };
  const plans = [
    ...await Promise.all((await sampleNames()).map(planSample)),
    // No sample has snapshots or autoscaling.
    ...Object.values(otherDefinitions).map((keys) => planCluster(resolvedDefinition(keys))),
  ];
  for (const plan of plans) {
    for (const script of (await sampleScripts(plan)).values()) {
      for (const phase of ["node", "cluster"] as const) {
        for (const { name, kind, functions } of scriptSteps(script, phase)) {
          seen[phase].add(name);
          assert.equal(functions.length, kind === "step" ? 2 : 1, name);
        }
      }
    }
  }
  // Every description must also belong to a step. "trust" and "cloud" appear only in some samples.
  assert.deepEqual([...seen.node].sort(), Object.keys(nodeStepDescriptions).sort());
  assert.deepEqual([...seen.cluster].sort(), Object.keys(clusterStepDescriptions).sort());
});

Deno.test("inspect: every file and secret of a plan belongs to a step of its script", async () => {
  for (const sample of await sampleNames()) {
    const plan = await planSample(sample);
    const scripts = await sampleScripts(plan);
    for (const { node: { nodeName }, files, secrets } of plan.nodes) {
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
