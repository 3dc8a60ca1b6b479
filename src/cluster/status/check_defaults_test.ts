import assert from "node:assert/strict";
import { firstReleaseAnswer } from "../../../tests/fakes/first_release.ts";
import { observedMasters } from "../../../tests/fakes/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/fakes/resolved_definition.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import { checkCluster } from "./check_cluster.ts";

const now = new Date("2026-11-23T12:00:00Z");

function statusOfFirstRelease(overrides: Partial<ClusterDefinition> = {}) {
  const plan = planCluster(resolvedDefinition(overrides));
  const { kubelet, controlPlane } = firstReleaseAnswer();
  const observations = observedMasters(plan, ({ etcd, master, cluster }) => ({
    etcd,
    master: { ...master, kubelet, controlPlane },
    cluster: { ...cluster, kubelet },
  }));
  return checkCluster(plan, observations, now);
}

Deno.test("checkDefaults() only notes the new defaults that a cluster lacks", () => {
  const { healthy, findings } = statusOfFirstRelease();
  assert.equal(healthy, true);
  assert.deepEqual(findings.map(({ rule }) => rule), ["new-defaults"]);
  assert.match(findings[0]?.message ?? "", /new defaults for 11 settings/);
});

Deno.test("checkDefaults() leaves a setting of the user a problem", () => {
  const kubeadm = { ...resolvedDefinition().kubeadm, kubeletConfiguration: { podPidsLimit: 100 } };
  const { healthy, findings } = statusOfFirstRelease({ kubeadm });
  assert.equal(healthy, false);
  assert.match(findings[0]?.message ?? "", /differ from the cluster's: podPidsLimit;/);
});

Deno.test("checkDefaults() notes newer versions, if the definition names none", () => {
  const input = { masters: [], masterLoadBalancerAddress: "" };
  const plan = planCluster(resolvedDefinition({ kubernetesVersion: "1.37.0", input }));
  const { healthy, findings } = checkCluster(plan, observedMasters(plan), now);
  assert.equal(healthy, true);
  assert.match(findings[0]?.message ?? "", /into the definition: kubernetesVersion: 1\.37\.\d+$/);
});
