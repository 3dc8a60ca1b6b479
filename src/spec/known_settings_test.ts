import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import type { JsonObject } from "../definition/cluster_definition.ts";
import { knownSettings } from "./known_settings.ts";

function known(kubeletConfiguration: JsonObject, kubernetesVersion: string): JsonObject {
  const kubeadm = { ...resolvedDefinition().kubeadm, kubeletConfiguration };
  return knownSettings(resolvedDefinition({ kubeadm, kubernetesVersion }), "kubeletConfiguration");
}

Deno.test("knownSettings() leaves out unknown keys at any depth, and keeps free ones", () => {
  const free = { evictionHard: { "memory.available": "5%" }, logging: { flushFrequency: 0 } };
  const written = {
    ...free,
    maxPod: 1,
    memorySwap: { swapBehavior: "NoSwap", size: 1 },
    reservedMemory: [{ numaNode: 0, limit: {}, limits: { memory: "1Gi" } }],
  };
  assert.deepEqual(known(written, "1.37.2"), {
    ...free,
    memorySwap: { swapBehavior: "NoSwap" },
    reservedMemory: [{ numaNode: 0, limits: { memory: "1Gi" } }],
  });
});

Deno.test("knownSettings() leaves out fields of later releases", () => {
  const written = { memoryReservationPolicy: "None" };
  assert.deepEqual(known(written, "1.35.0"), {});
  assert.deepEqual(known(written, "1.36.0"), written);
});
