import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import {
  addMachines,
  addressOf,
  externalLoadBalancer,
  lab,
  labDefinition,
  loadBalancer,
  machines,
  masters,
  onMachine,
  startLoadBalancer,
} from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import {
  defaultCluster,
  externalCluster,
  keepalivedCluster,
  oneMasterCluster,
  virtualIp,
} from "./cluster_shapes.ts";
import {
  assertDrillPasses,
  assertFastFailover,
  type FailoverTimes,
  measurePowerCut,
} from "./failover.ts";
import {
  assertHealthy,
  killAtStep,
  measureSeconds,
  untilHealthyStatus,
} from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { ServiceClient } from "./service_client.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";

/** Tests the load balancer that hakube installs on each node. */
export const loadBalancerScenarios: readonly Scenario[] = [
  {
    id: "local-load-balancer",
    title: "A load balancer on each node",
    what: "The definition has no address for the API. Each master loses power in turn. A worker " +
      "and a pod must reach the API again within 10 seconds, even if they were connected to this master. The " +
      "worker's kubelet must keep reporting. `drill` must pass with the same limit. Each result is the worst of the three masters",
    cluster: defaultCluster,
    run: localLoadBalancer,
  },
  {
    id: "list-of-masters",
    title: "The list of masters on each node",
    what:
      "With a load balancer on each node, a master is replaced at a new address, and another one is " +
      "removed and returns. The other nodes follow. `status` reports a worker that was off, and the command that " +
      "it shows updates this worker",
    cluster: defaultCluster,
    leaves: "nothing",
    run: listOfMasters,
  },
  {
    id: "move-to-local",
    title: "Move from keepalived to a load balancer on each node",
    what:
      "The masters share a virtual IP. The running cluster moves to a load balancer on each node. hakube is killed " +
      "on the second master, and continues. A client reads and writes",
    cluster: keepalivedCluster,
    leaves: defaultCluster,
    run: moveToLocal,
  },
  {
    id: "move-from-local",
    title: "Move from a load balancer on each node to keepalived",
    what:
      "A running cluster with a load balancer on each node moves to a virtual IP. hakube then refuses to change this " +
      "virtual IP directly to another one. A client reads and writes",
    cluster: defaultCluster,
    leaves: keepalivedCluster,
    run: moveFromLocal,
  },
  {
    id: "move-from-external",
    title: "Move from your own load balancer to one on each node, and back",
    what:
      "A running cluster moves from an external load balancer to one on each node. Then it moves back, and " +
      "nothing of the local load balancers is left. A client reads and writes",
    cluster: externalCluster,
    run: moveFromExternalAndBack,
  },
  {
    id: "grow-from-one-master",
    title: "Add masters to a cluster whose API has the address of its only master",
    what:
      "A cluster has one master, whose own address is that of the API. With two more masters in the definition, " +
      "`apply` first moves the cluster to a load balancer on each node, then it installs the masters",
    cluster: oneMasterCluster,
    leaves: "nothing",
    run: growFromOneMaster,
  },
];

async function localLoadBalancer(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await admin.succeed("verify");

  await ServiceClient.start(admin);
  const cuts: FailoverTimes[] = [];
  for (const master of masters) {
    cuts.push(await measurePowerCut(master));
    await lab("start", master);
    await untilHealthyStatus(admin, 300);
  }
  assertFastFailover(addMetric, cuts);
  await assertHealthy(admin, masters, 5);
  await assertDrillPasses(admin, addMetric);
}

async function listOfMasters(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const address = (name: string): string => addressOf(name === "m2" ? "m5" : name);
  const moved = masters.map((nodeName) => ({ nodeName, privateIP: address(nodeName) }));
  await lab("kill", "m2", "w1");
  await until(90, "Kubernetes to miss w1", async () => {
    const { stdout } = await admin.kubectl("get", "node", "w1", "--no-headers");
    return stdout.includes("NotReady") ? undefined : stdout;
  });
  // Kubernetes would replace its CoreDNS pod only after five minutes, and `install` waits for two pods.
  const pods = ["--selector=k8s-app=kube-dns", "--field-selector=spec.nodeName=w1"];
  await admin.kubectl("delete", "pod", "--namespace=kube-system", "--force", ...pods);
  await admin.redefine({ masters: moved });
  await admin.succeed("render");
  await addMachines(`${admin.key}.pub`, ["m5"]);
  await startLoadBalancer(["m0", "m1", "m5"]);
  const install = () => admin.succeed("install", "m2", "--accept-new-host-keys");
  addMetric("master replaced at a new address", await measureSeconds(install));
  const all = masters.map(address);
  for (const name of ["m0", "m1", "m5", "w0"]) await assertKnownMasters(name, all);

  await lab("start", "w1");
  await assertHealthy(admin, masters, 5, address);
  await assertKnownMasters("w1", masters.map(addressOf));
  const problem = "problem: w1: its load balancer has an old list of masters";
  await until(120, "status to report only this problem", async () => {
    const { code, stdout } = await admin.hakube("status");
    const problems = stdout.match(/^problem: .*/gm)?.join("\n");
    return code === 7 && problems === problem ? undefined : stdout;
  });
  assert.match((await admin.hakube("status")).stdout, /match the definition: hakube apply /);
  await admin.succeed(...apply);
  await assertKnownMasters("w1", all);
  await admin.succeed("status");
  const preflight = await admin.hakube("preflight", "w1");
  assert.doesNotMatch(preflight.stdout + preflight.stderr, /tcp\/7443/);

  await admin.succeed("reset", "m1", "--yes", "--force");
  const rest = all.filter((one) => one !== addressOf("m1"));
  for (const name of ["m0", "m5", "w0", "w1"]) await assertKnownMasters(name, rest);
  await assertHealthy(admin, ["m0", "m2"], 4, address);
  await admin.succeed("install", "m1");
  for (const name of ["m0", "m1", "m5", "w0", "w1"]) await assertKnownMasters(name, all);
}

/** Asserts that the load balancer on a machine runs, and forwards to exactly these addresses. */
async function assertKnownMasters(machine: string, addresses: readonly string[]): Promise<void> {
  const file = "/etc/hakube/api-proxy.cfg";
  const configuration = await expectSuccess(onMachine(machine, "cat", file));
  const known = [...configuration.matchAll(/^ {2}server \S+ (\S+):6443/gm)].map(([, one]) => one);
  assert.deepEqual(known, addresses, machine);
  await expectSuccess(onMachine(machine, "systemctl", "is-active", "hakube-api-proxy"));
}

const apply = ["apply", "--yes"];
const localAddress = "127.0.0.1:7443";

/** The lab's definition already has a load balancer on each node. */
const local = {};
const keepalived = { ...keepalivedCluster.changes };

async function changeDefinition(admin: Administrator, changes: object): Promise<void> {
  await admin.define({ ...await labDefinition(admin.key), ...changes });
  await admin.succeed("render");
}

async function moveToLocal(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  await changeDefinition(admin, local);
  const move = async () => {
    await killAtStep(admin, "control-plane", apply, "m1");
    const { stderr } = await admin.hakube("install");
    assert.match(stderr, /the nodes of "lab" reach the API at \S+, but .*\n.* hakube apply /);
    await admin.succeed(...apply);
  };
  addMetric("all nodes moved, after an interruption", await measureSeconds(move));
  await stopClient(client, addMetric);
  await assertMoved(admin, localAddress, Object.keys(machines));
  for (const name of masters) await assertStopped(name, "keepalived");
}

async function moveFromLocal(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  await changeDefinition(admin, keepalived);
  const move = () => admin.succeed(...apply);
  addMetric("all nodes moved", await measureSeconds(move));
  await stopClient(client, addMetric);
  const address = `${virtualIp}:6443`;
  await assertMoved(admin, address, Object.keys(machines));
  await assertNoLocalLoadBalancer();

  const masterLoadBalancerAddress = virtualIp.replace(/\d+$/, "7");
  await changeDefinition(admin, { ...keepalived, masterLoadBalancerAddress });
  const refused = await admin.fail(6, ...apply);
  assert.match(refused.stderr, /the virtual IP cannot change from \S+ to \S+ directly/);
  await changeDefinition(admin, keepalived);
  // The assets have recorded the refused address as an unfinished change, which the next scenario must not inherit.
  await admin.succeed(...apply);
  await assertMoved(admin, address, Object.keys(machines));
}

async function moveFromExternalAndBack(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const move = () => admin.succeed(...apply);
  await changeDefinition(admin, local);
  addMetric("all nodes moved", await measureSeconds(move));
  await assertMoved(admin, localAddress, Object.keys(machines));
  await changeDefinition(admin, externalLoadBalancer);
  addMetric("all nodes moved back", await measureSeconds(move));
  await stopClient(client, addMetric);
  await assertMoved(admin, `${loadBalancer}:6443`, Object.keys(machines));
  await assertNoLocalLoadBalancer();
}

async function assertNoLocalLoadBalancer(): Promise<void> {
  for (const name of Object.keys(machines)) {
    await assertStopped(name, "hakube-api-proxy");
    await assertStopped(name, "hakube-api-failover");
    const list = "nft list tables && ls /etc/hakube /etc/systemd/system";
    const left = await expectSuccess(onMachine(name, "bash", "-c", list));
    assert.doesNotMatch(left, /api-(?:proxy|failover)/);
  }
}

async function stopClient(client: SteadyClient, addMetric: AddMetric): Promise<void> {
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  assert.deepEqual(report.failed, []);
}

async function growFromOneMaster(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await addMachines(`${admin.key}.pub`, ["m1", "m2"]);
  const names = [...masters, "w0"];
  await admin.define(await labDefinition(admin.key, names));
  await admin.succeed("render");
  const grow = () => admin.succeed(...apply, "--accept-new-host-keys");
  addMetric("from one master to three", await measureSeconds(grow));
  await assertMoved(admin, localAddress, names);
}

/** Asserts that the cluster is healthy, and that all nodes and the cluster's own settings have this address of the API. */
async function assertMoved(
  admin: Administrator,
  address: string,
  names: readonly string[],
): Promise<void> {
  const kubeconfig = ["--output", "kubeconfig", "--force"];
  await admin.succeed("kubeconfig", ...kubeconfig);
  await assertHealthy(admin, masters, names.length);
  for (const name of names) {
    const show = "grep --no-filename server: /etc/kubernetes/*.conf";
    const shown = await expectSuccess(onMachine(name, "bash", "-c", show));
    const servers = [...shown.matchAll(/https:\/\/(\S+)/g)].map(([, server]) => server);
    const own = `${addressOf(name)}:6443`;
    assert.deepEqual(servers.filter((server) => server !== address && server !== own), [], name);
  }
  for (
    const [namespace, name] of [
      ["kube-system", "kubeadm-config"],
      ["kube-system", "kube-proxy"],
      ["kube-public", "cluster-info"],
    ] as const
  ) {
    const get = ["get", "configmap", name, `--namespace=${namespace}`, "--output=yaml"];
    const settings = await expectSuccess(admin.kubectl(...get));
    assert.match(settings, new RegExp(`(?:server: https://|controlPlaneEndpoint: )${address}\\b`));
  }
  // The kubelet of a new master may not have reported yet that its API server is ready.
  await until(60, "a healthy cluster", async () => {
    const { code, stdout } = await admin.hakube("status");
    return code === 0 ? undefined : stdout;
  });
  assert.match((await admin.hakube(...apply)).stderr, /already matches the definition/);
}

async function assertStopped(machine: string, service: string): Promise<void> {
  const { stdout } = await onMachine(machine, "systemctl", "is-active", service);
  assert.equal(stdout.trim(), "inactive", machine);
}
