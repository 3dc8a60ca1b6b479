import assert from "node:assert/strict";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../tests/support/samples/resolved_definition.ts";
import type { ClusterDefinition, JsonObject } from "../definition/cluster_definition.ts";
import { kubeletDocument } from "./kubeadm_documents.ts";
import { defaultShutdown, kubeletFiles, ownKubeletSettings } from "./kubelet_settings.ts";

function withShared(kubeletConfiguration: JsonObject): ClusterDefinition {
  return resolvedDefinition({ kubeadm: { ...resolvedDefinition().kubeadm, kubeletConfiguration } });
}

const worker = (kubeletConfiguration: JsonObject) =>
  resolvedNode("worker", "w0", "10.88.0.20", { kubeletConfiguration });

Deno.test("defaultShutdown() adds nothing that the kubelet would refuse together with the user's settings", () => {
  assert.equal(defaultShutdown(withShared({ maxPods: 1 }))["shutdownGracePeriod"], "30s");
  const settings: JsonObject[] = [
    { shutdownGracePeriod: "5s" },
    { shutdownGracePeriodByPodPriority: [] },
    { featureGates: { GracefulNodeShutdown: false } },
  ];
  for (const one of settings) assert.deepEqual(defaultShutdown(withShared(one)), {});
});

Deno.test("ownKubeletSettings() replaces all settings for shutdowns, and leaves out unknown and empty keys", () => {
  assert.deepEqual(
    ownKubeletSettings(
      withShared({}),
      worker({ shutdownGracePeriod: "5s", maxPod: 1, maxPods: null }),
    ),
    {
      shutdownGracePeriod: "5s",
      shutdownGracePeriodCriticalPods: "0s",
      shutdownGracePeriodByPodPriority: [],
    },
  );
});

Deno.test("kubeletFiles() lets systemd wait for a long shutdown", () => {
  const delay = (shared: JsonObject, own: JsonObject = {}) =>
    /InhibitDelayMaxSec=(.*)/.exec(
      kubeletFiles(withShared(shared), worker(own)).map(({ content }) => content).join(""),
    )?.[1];
  assert.deepEqual(kubeletFiles(withShared({}), worker({})), []);
  assert.equal(delay({ shutdownGracePeriod: "1m30s" }), "90");
  assert.equal(delay({ shutdownGracePeriod: "2m" }, { shutdownGracePeriod: "1500ms" }), undefined);
  const groups = [20, 25].map((shutdownGracePeriodSeconds, priority) => ({
    priority,
    shutdownGracePeriodSeconds,
  }));
  assert.equal(delay({}, { shutdownGracePeriodByPodPriority: groups }), "45");
});

Deno.test("kubeletDocument() keeps the default limits that evictionHard does not name", () => {
  const limits = (settings: JsonObject, kubernetesVersion = "1.36.1"): unknown =>
    kubeletDocument({ ...withShared(settings), kubernetesVersion })["evictionHard"];
  const evictionHard = { "memory.available": "1Gi", "imagefs.inodesFree": "0%" };
  const merged = {
    "nodefs.available": "10%",
    "nodefs.inodesFree": "5%",
    "imagefs.available": "15%",
    ...evictionHard,
  };
  for (let minor = 31; minor <= 38; minor++) {
    const version = `1.${minor}.0`;
    assert.deepEqual(limits({ evictionHard }, version), merged, version);
    // Only a kubelet that knows the key can merge them itself.
    const withKey = limits({ evictionHard, mergeDefaultEvictionSettings: true }, version);
    assert.deepEqual(withKey, minor < 33 ? merged : evictionHard, version);
  }
  assert.deepEqual(limits({ evictionHard: { ...evictionHard, "nodefs.available": null } }), merged);
  assert.deepEqual(limits({ evictionHard, mergeDefaultEvictionSettings: false }), evictionHard);
  assert.deepEqual(limits({ evictionHard: { "memory.available": null } }), {});
  assert.equal(limits({}), undefined);
});
