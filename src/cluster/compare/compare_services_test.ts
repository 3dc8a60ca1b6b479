import assert from "node:assert/strict";
import { inEffectAnswer } from "../../../tests/support/fakes/nodes_in_effect.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { nodePaths } from "../../plan/node_paths.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import { parseNodeInEffect } from "../facts/node_in_effect.ts";
import { compareServices } from "./compare_services.ts";

Deno.test("compareServices() misses hakube-routes only if the node's script has it", () => {
  const podNetwork = { values: { Backend: { DirectRouting: true } } };
  const plan = planCluster(resolvedDefinition({ podNetwork }));
  const [nodePlan] = plan.nodes;
  assert.ok(nodePlan);
  const history = { installed: planCluster(resolvedDefinition()), script: "earlier release" };
  const found = parseNodeInEffect(inEffectAnswer(nodePlan.node.nodeName, history));
  const messages = (script: string): string[] =>
    compareServices(plan.definition, nodePlan, found, script).map(({ message }) => message);
  assert.deepEqual(messages(history.script), []);
  assert.deepEqual(messages(nodePaths.routesUnit), ["its service hakube-routes is missing"]);
});
