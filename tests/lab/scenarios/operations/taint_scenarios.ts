import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { onMachine } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { inheritedDefinition, untilDeploymentRuns } from "./inherited_cluster.ts";
import { ReleasedHakube } from "./released_hakube.ts";
import { measureSeconds, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests that taints which an earlier release set only once stay as they are. */
export const taintScenarios: readonly Scenario[] = [{
  id: "inherited-taints",
  title: "Keep the taints of a cluster of efc52e53",
  what:
    "This release installs a cluster with `taints: []`, a startup taint and the default load balancer, and the " +
    "startup taint is removed. With the current code, `status` passes before and after `render`. After `apply` and " +
    "after a restore of the old snapshot, no node has a taint and a new pod starts. A plan that taints all nodes is refused",
  build: [],
  run: keepTaints,
}];

const commit = "efc52e53";
const names = ["m0", "w0"];
const starting = { key: "example.com/starting", effect: "NoSchedule" };

async function definitionWith(
  admin: Administrator,
  masterTaints: readonly object[],
  workerTaints: readonly object[],
): Promise<object> {
  const base = await inheritedDefinition(admin.key, { commit }, names);
  const { masters, workers, kubeadm } = base as Record<"masters" | "workers" | "kubeadm", object[]>;
  const noTaints = { nodeRegistration: { taints: [] } };
  return {
    ...base,
    masterLoadBalancerAddress: undefined,
    // This is the default as soon as there are several masters.
    loadBalancer: { type: "local" },
    masters: [{ ...masters[0], taints: masterTaints }],
    workers: [{ ...workers[0], taints: workerTaints }],
    kubeadm: { ...kubeadm, initConfiguration: noTaints },
  };
}

async function keepTaints(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(names);
  await installWithRelease(admin);
  await untilHealthyStatus(admin, 120);
  await admin.succeed("render");
  await untilHealthyStatus(admin, 60);
  assert.match((await admin.succeed("status")).stdout, /^note: w0: it lacks the taint example/m);

  addMetric("apply", await measureSeconds(() => admin.succeed("apply", "--yes")));
  await assertPodStarts(admin);
  const again = await admin.hakube("apply", "--yes");
  assert.match(`${again.stdout}${again.stderr}`, /already matches/);

  await admin.succeed("etcd", "restore", "old.db", "--confirm", "lab");
  await assertPodStarts(admin);

  const dedicated = { key: "example.com/dedicated", effect: "NoSchedule" };
  await admin.define(await definitionWith(admin, [dedicated], [starting, dedicated]));
  const { stderr } = await admin.fail(7, "apply", "--render", "--yes");
  assert.match(stderr, /no node of "lab" would accept new pods/);
}

/** With the release: installs the cluster, removes the startup taint, and takes the snapshot `old.db`. */
async function installWithRelease(admin: Administrator): Promise<void> {
  await using release = await ReleasedHakube.fromCommit(commit);
  const old = admin.withProgram(release.command);
  await admin.define(await definitionWith(admin, [], [starting]));
  await old.succeed("render");
  const installation = old.succeed("install", "--accept-new-host-keys");
  // As a controller would. The release waits for CoreDNS to run on both nodes.
  await Promise.all([installation, removeStartupTaint(installation)]);
  await expectSuccess(onMachine("w0", "systemctl", "is-active", "hakube-api-proxy"));
  await old.succeed("kubeconfig", "--output", "kubeconfig");
  await old.succeed("etcd", "snapshot", "old.db");
}

async function removeStartupTaint(installation: Promise<unknown>): Promise<void> {
  let hasFailed = false;
  installation.catch(() => hasFailed = true);
  const kubectl = ["kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "--request-timeout=5s"];
  await until(1200, "w0 to join with its startup taint", async () => {
    if (hasFailed) return undefined;
    const { code, stderr } = await onMachine(
      "m0",
      ...kubectl,
      "taint",
      "node",
      "w0",
      `${starting.key}-`,
    );
    return code === 0 ? undefined : stderr;
  });
}

async function assertPodStarts(admin: Administrator): Promise<void> {
  await untilHealthyStatus(admin, 300);
  const taints = admin.kubectl("get", "nodes", "--output=jsonpath={.items[*].spec.taints[*].key}");
  assert.doesNotMatch(await expectSuccess(taints), /control-plane|starting/);
  const image = `--image=registry.k8s.io/pause:${labVersion("pause")}`;
  await expectSuccess(admin.kubectl("create", "deployment", "old", image));
  await untilDeploymentRuns(admin);
}
