import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../tests/fakes/resolved_definition.ts";
import { clusterSettings } from "../../assets/cluster_settings.ts";
import type { ClusterDefinition, JsonObject } from "../../definition/cluster_definition.ts";
import { initDocuments } from "../../plan/kubeadm_documents.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import { toYaml } from "../../plan/yaml_documents.ts";
import { manualSettings } from "./manual_settings.ts";

const { kubeadm } = resolvedDefinition();

function withArguments(...args: readonly (readonly [string, string])[]): ClusterDefinition {
  const extraArgs = args.map(([name, value]) => ({ name, value }));
  return resolvedDefinition({
    kubeadm: { ...kubeadm, clusterConfiguration: { apiServer: { extraArgs } } },
  });
}

/** What a master answers if the cluster has the settings of a definition. */
function answer(definition: ClusterDefinition, manifests = "compared", kubelet: JsonObject = {}) {
  const { release } = planCluster(definition);
  const [, cluster = {}, kubeletSettings, kubeProxy = {}] = initDocuments(
    definition,
    release,
    definition.masters[0] ?? assert.fail(),
  );
  return {
    manifests,
    controlPlane: "",
    given: "",
    network: "",
    cluster: toYaml([cluster]),
    kubelet: toYaml([{
      ...kubeletSettings,
      clusterDNS: ["10.96.0.10"],
      syncFrequency: "0s",
      ...kubelet,
    }]),
    kubeProxy: toYaml([{ ...kubeProxy, bindAddress: "0.0.0.0", conntrack: { min: null } }]),
  };
}

function findManual(
  given: ReturnType<typeof answer>,
  definition: ClusterDefinition,
  ...applied: readonly ClusterDefinition[]
): string[] {
  return manualSettings({
    answers: new Map([["m0", given]]),
    plan: planCluster(definition),
    applied: applied.map((definition) => clusterSettings(planCluster(definition))),
  });
}

const diff = `--- /etc/kubernetes/manifests/kube-apiserver.yaml
+++ new manifest
@@ -16,4 +15,0 @@
-    - --oidc-issuer-url=https://login.example
-    - --event-ttl=1h
-    - --profiling=false
-    - mountPath: /etc/oidc
+    - --event-ttl=2h
+    - --profiling=false
`;

Deno.test("manualSettings() finds settings that were only added to a manifest", () => {
  const now = withArguments(["event-ttl", "2h"]);
  const before = withArguments(["event-ttl", "1h"]);
  const lines = [
    "m0: --oidc-issuer-url=https://login.example in /etc/kubernetes/manifests",
    "m0: mountPath: /etc/oidc in /etc/kubernetes/manifests",
  ];
  assert.deepEqual(findManual(answer(now, diff), now, before), lines);
  const oidc = withArguments(["event-ttl", "2h"], ["oidc-issuer-url", "https://login.example"]);
  assert.deepEqual(findManual(answer(now, diff), oidc, before), lines.slice(1));
});

Deno.test("manualSettings() finds settings that were changed in ConfigMaps", () => {
  const plain = resolvedDefinition();
  const changed = withArguments(["event-ttl", "3h"]);
  assert.deepEqual(findManual(answer(changed, "compared", { maxPods: 250 }), plain, plain), [
    "--event-ttl=3h in the ConfigMap kubeadm-config",
    "maxPods=250 in the ConfigMap kubelet-config",
  ]);
  assert.deepEqual(findManual(answer(changed), plain, changed), []);
});

Deno.test("manualSettings() knows the arguments that hakube has added before", () => {
  const definition = resolvedDefinition();
  const single = resolvedDefinition({ masters: definition.masters.slice(0, 1), audit: false });
  assert.deepEqual(findManual(answer(definition), single, single, definition), []);
});
