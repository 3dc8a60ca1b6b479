import assert from "node:assert/strict";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../../tests/support/samples/resolved_definition.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { compareTaints } from "./compare_taints.ts";

const controlPlane = "node-role.kubernetes.io/control-plane:NoSchedule";

function changes(
  keys: Partial<NodeDefinition>,
  taints: string[],
  recorded: string[] = [],
): string[] {
  const definition = resolvedDefinition({
    masters: [resolvedNode("master", "m0", "10.88.0.10", keys)],
  });
  return compareTaints(definition, [{ name: "m0", taints }], { m0: recorded })
    .flatMap((one) => one.fixedBy === "taints" ? one.taint : []);
}

Deno.test("compareTaints() follows schedulable", () => {
  assert.deepEqual(changes({}, [controlPlane]), []);
  assert.deepEqual(changes({}, []), [controlPlane]);
  assert.deepEqual(changes({ schedulable: true }, [controlPlane]), [`${controlPlane}-`]);
});

Deno.test("compareTaints() removes only what a definition has set, and replaces values", () => {
  const keys = {
    schedulable: true,
    taints: [{ key: "a", value: "2", effect: "NoSchedule" }],
  } as const;
  const recorded = ["a=1:NoSchedule", "b=1:NoExecute", "c=1:NoSchedule"];
  const present = ["a=1:NoSchedule", "b=1:NoExecute", "c=manual:NoSchedule", "d:NoSchedule"];
  assert.deepEqual(changes(keys, present, recorded), ["a=2:NoSchedule", "b:NoExecute-"]);
});
