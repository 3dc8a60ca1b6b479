import assert from "node:assert/strict";
import { inEffectAnswer } from "../../../tests/support/fakes/nodes_in_effect.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { parseNodeInEffect } from "../facts/node_in_effect.ts";
import { compareServices } from "./compare_services.ts";

Deno.test("compareServices() misses hakube-routes only if the node's script has it", () => {
  const podNetwork = { values: { Backend: { DirectRouting: true } } };
  const spec = clusterSpec(resolvedDefinition({ podNetwork }));
  const [nodeSpec] = spec.nodes;
  assert.ok(nodeSpec);
  const history = { installed: clusterSpec(resolvedDefinition()), script: "earlier release" };
  const found = parseNodeInEffect(inEffectAnswer(nodeSpec.node.nodeName, history));
  const messages = (script: string): string[] =>
    compareServices(spec.definition, nodeSpec, found, script).map(({ message }) => message);
  assert.deepEqual(messages(history.script), []);
  assert.deepEqual(messages(nodePaths.routesUnit), ["its service hakube-routes is missing"]);
});
