import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, masters, onMachine } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { carryPack, offlineMachines } from "../../cluster/offline_site.ts";
import { OutsideNetwork } from "../../cluster/outside_network.ts";
import { outputOf } from "../../../support/run_program.ts";
import { inheritedDefinition, untilDeploymentRuns } from "./inherited_cluster.ts";
import { withAddon } from "./pack_scenarios.ts";
import { ReleasedHakube } from "./released_hakube.ts";
import { measureSeconds, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";

const commit = "32fa728d";

/** The current code takes over an air-gapped cluster of 32fa728d. */
export async function updatePackedCluster(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.make();
  await using release = await ReleasedHakube.fromCommit(commit);
  const old = admin.withProgram(release.command);
  {
    await using outside = await OutsideNetwork.start();
    const definition = await withAddon(await taintedDefinition(admin), outside);
    await carryPack(outside, admin, definition, "debian-12", release.command);
    await offlineMachines(admin, masters, outside);
  }
  await old.succeed("render");
  const install = () => old.succeed("install", "--accept-new-host-keys");
  addMetric("old release installs", await measureSeconds(install));
  await outputOf(["cp", "--archive", "assets", "old-assets"], { cwd: admin.directory });

  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await untilHealthyStatus(admin, 90);
  const before = await lastingState(admin);
  assert.match(before, /m1 example\.com\/gpu/);
  await admin.succeed("render");
  await untilHealthyStatus(admin, 60);
  addMetric("apply", await measureSeconds(() => admin.succeed("apply", "--yes")));
  await untilHealthyStatus(admin, 90);
  assert.equal(await lastingState(admin), before);
  assert.match(
    (await admin.succeed("status")).stdout,
    /m0: serving.*m1: serving.*m2: serving/s,
  );
  await expectSuccess(
    admin.kubectl(
      "create",
      "deployment",
      "old",
      `--image=registry.k8s.io/pause:${labVersion("pause")}`,
    ),
  );
  await untilDeploymentRuns(admin);

  const refused = await old.hakube("install", "--dry-run", "--assets-dir", "old-assets");
  assert.equal(refused.code, 7, refused.stderr);
  assert.match(refused.stderr, /installed "m0", but this is hakube 0\.2\.0/);
}

/** Without an address for the API, each node gets its own load balancer. Only m0 accepts all pods. */
async function taintedDefinition({ key }: Administrator): Promise<object> {
  const taints = [{ key: "example.com/gpu", value: "yes", effect: "NoSchedule" }];
  const own: Readonly<Record<string, object>> = {
    m0: { schedulable: true },
    m1: { schedulable: true, taints },
  };
  return {
    ...await inheritedDefinition(key, { commit }, masters),
    masterLoadBalancerAddress: undefined,
    masters: masters.map((nodeName) => ({
      nodeName,
      privateIP: addressOf(nodeName),
      ...own[nodeName],
    })),
  };
}

/** The taints, the add-on's pods, and the process of each load balancer. */
async function lastingState(admin: Administrator): Promise<string> {
  const list = (fields: string): string =>
    `--output=jsonpath={range .items[*]}{.metadata.name} ${fields}{"\\n"}{end}`;
  await expectSuccess(admin.kubectl("rollout", "status", "daemonset/web", "--timeout=120s"));
  const proxy = ["systemctl", "show", "--property=ActiveState,InvocationID", "hakube-api-proxy"];
  const parts = [
    await expectSuccess(admin.kubectl("get", "nodes", list("{.spec.taints[*].key}"))),
    await expectSuccess(
      admin.kubectl("get", "pods", "--selector=app=web", list("{.spec.nodeName} {.status.phase}")),
    ),
    ...await Promise.all(masters.map((name) => expectSuccess(onMachine(name, ...proxy)))),
  ];
  return parts.join("\n");
}
