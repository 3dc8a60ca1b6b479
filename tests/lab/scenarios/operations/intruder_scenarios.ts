import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addMachines, labDefinition, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import type { ProgramResult } from "../../../support/run_program.ts";
import { assertHealthy, measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests what an intruder can do with root on a worker. */
export const intruderScenarios: readonly Scenario[] = [
  {
    id: "compromised-worker",
    title: "A compromised worker",
    what:
      "An intruder with root on a worker keeps all its credentials. They try to become or change " +
      "another node, to read the Secret of a pod elsewhere, and to join again after the worker was removed",
    cluster: { names: ["m0", "w1"] },
    leaves: "nothing",
    run: compromisedWorker,
  },
];

const program = await Deno.readTextFile(
  new URL("../../../support/kubernetes/intruder.sh", import.meta.url),
);

/** The credentials that the intruder keeps: those for joining, and those of the kubelet. */
const keptKubeconfig = "/run/intruder/kubelet.conf";
const credentials = ["/run/intruder/join.conf", keptKubeconfig];

/** Runs a function of `intruder.sh` on w0. */
export function intrude(kubeconfig: string, ...call: string[]): Promise<ProgramResult> {
  const environment = `KUBECONFIG=${kubeconfig}`;
  return onMachine("w0", "env", environment, "bash", "-c", program, "intruder", ...call);
}

/** Asserts that an attempt of the intruder has failed for this reason. */
export async function assertRefused(result: Promise<ProgramResult>, reason: RegExp): Promise<void> {
  const { code, stdout, stderr } = await result;
  assert.notEqual(code, 0, stdout);
  assert.match(stderr, reason);
}

async function compromisedWorker(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const later = await measureSeconds(() => addIntruder(admin));
  addMetric("worker added later", later);
  await admin.apply(podWithSecret("w0"));
  await admin.apply(podWithSecret("w1"));
  for (const kubeconfig of credentials) await assertOneNode(kubeconfig);
  await assertPodsAreLimited();

  // hakube does not need the machine, so the intruder cannot stop it by refusing the login.
  await expectSuccess(onMachine("w0", "mv", "/home/ubuntu/.ssh", "/home/ubuntu/ssh"));
  const reset = ["reset", "w0", "--no-clean", "--force", "--yes"];
  await admin.succeed("etcd", "snapshot", "with-intruder.db");
  await admin.succeed(...reset);
  await expectSuccess(onMachine("w0", "mv", "/home/ubuntu/ssh", "/home/ubuntu/.ssh"));
  await assertOut(admin);
  await admin.succeed("apply", "--yes");
  await assertOut(admin);
  await admin.succeed("etcd", "restore", "with-intruder.db", "--confirm", "lab", "--yes");
  await assertOut(admin);

  const again = await measureSeconds(() => admin.succeed("install", "w0"));
  addMetric("removed worker added again", again);
  await assertHealthy(admin, ["m0"], 3);
  // That is why SECURITY.md recommends another name after an attack.
  await expectSuccess(intrude(keptKubeconfig, "request_certificate", "w0"));
}

/** Asserts that the credentials of w0 are good for nothing. */
async function assertOut(admin: Administrator): Promise<void> {
  const removed = /was removed from the cluster/;
  for (const kubeconfig of credentials) {
    await assertRefused(intrude(kubeconfig, "register", "w0"), removed);
    await assertRefused(intrude(kubeconfig, "request_certificate", "w0"), removed);
    await assertRefused(intrude(kubeconfig, "kubectl", "get", "secret", "on-w0"), /forbidden/i);
  }
  await assertHealthy(admin, ["m0"], 2);
}

/** Asserts that the pods on w0 cannot change other nodes, or give w0 a role. */
async function assertPodsAreLimited(): Promise<void> {
  const change = (node: string, metadata: object) =>
    intrude(keptKubeconfig, "change_node", node, JSON.stringify({ metadata }));
  await assertRefused(change("m0", { annotations: { intruder: "1" } }), /only change its own node/);
  const labels = { "node-role.kubernetes.io/control-plane": "" };
  await assertRefused(change("w0", { labels }), /may not change labels/);
}

/** Adds w0 to the running cluster, while the intruder waits there for its credentials. */
async function addIntruder(admin: Administrator): Promise<void> {
  await addMachines(`${admin.key}.pub`, ["w0"]);
  await admin.define(await labDefinition(admin.key, ["m0", "w0", "w1"]));
  await admin.succeed("render");
  const waiting = intrude("", "keep_join_credentials");
  await admin.succeed("install", "w0", "--accept-new-host-keys");
  await expectSuccess(waiting);
  await expectSuccess(intrude("", "keep_kubelet_credentials"));
  await assertHealthy(admin, ["m0"], 3);
}

/** Asserts that credentials of w0 are good for w0, and for no other node. */
async function assertOneNode(kubeconfig: string): Promise<void> {
  const own = await expectSuccess(intrude(kubeconfig, "request_certificate", "w0"));
  assert.match(own, /BEGIN CERTIFICATE/);
  for (const name of ["m0", "w1", "w2"]) {
    await assertRefused(
      intrude(kubeconfig, "request_certificate", name),
      /can only create a node CSR with CN=system:node:w0/,
    );
    await assertRefused(intrude(kubeconfig, "register", name), /forbidden/i);
  }
  await until(60, "the Secret of the pod on w0", async () => {
    const { code, stderr } = await intrude(kubeconfig, "kubectl", "get", "secret", "on-w0");
    return code === 0 ? undefined : stderr;
  });
  await assertRefused(intrude(kubeconfig, "kubectl", "get", "secret", "on-w1"), /forbidden/i);
}

function podWithSecret(node: string): string {
  return `
apiVersion: v1
kind: Secret
metadata: { name: on-${node} }
stringData: { password: of-a-pod }
---
apiVersion: v1
kind: Pod
metadata: { name: on-${node} }
spec:
  nodeName: ${node}
  terminationGracePeriodSeconds: 0
  containers:
  - { name: pause, image: "registry.k8s.io/pause:3.10.2", envFrom: [{ secretRef: { name: on-${node} } }] }
`;
}
