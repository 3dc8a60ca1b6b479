import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import type { OperationSequence } from "../sequence.ts";
import { compareSnapshot } from "../../snapshots/compare_snapshot.ts";
import { neededRepairs, repairRestored } from "./repair_restored.ts";

/** The operations that follow the restore of a snapshot with these objects. */
async function operationsAfter(...keys: readonly string[]): Promise<string[]> {
  const differences = compareSnapshot(
    { objects: new Set(keys), secrets: new Map(), configMaps: new Map(), dataBytes: 0, alarms: [] },
    {
      spec: clusterSpec(resolvedDefinition()),
      keyNames: ["key1"],
      encrypts: true,
      ca: "",
      serviceAccountKeys: "",
    },
  );
  const operations: string[] = [];
  const run = (node: string, operation: string): void => {
    operations.push(`${node} ${operation}`);
  };
  await repairRestored({ run } as unknown as OperationSequence, neededRepairs(differences), {
    masters: ["m0", "m1", "m2"],
    keyName: "key1",
    dropOldKeys: () => Promise.resolve(true),
  });
  return operations;
}

Deno.test("repairRestored() removes the permissions of join tokens if the snapshot has them", async () => {
  const bindings = "/registry/clusterrolebindings";
  assert.deepEqual(await operationsAfter(`${bindings}/kubeadm:cluster-admins`), []);
  assert.deepEqual(await operationsAfter(`${bindings}/kubeadm:kubelet-bootstrap`), [
    "m0 disable_join_tokens",
  ]);
});
