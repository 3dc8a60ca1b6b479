import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

/** Returns the rules that a worker with these keys breaks. */
function workerRules(keys: Record<string, unknown>): string[] {
  return brokenRules({ workers: [{ nodeName: "w0", privateIP: "10.88.0.20", ...keys }] });
}

Deno.test("checkNodeMarks() rejects labels that the kubelet or kubeadm sets", () => {
  deepEqual(workerRules({ labels: { "kubernetes.io/hostname": "x" } }), [
    "reserved-label /workers/0/labels/kubernetes.io~1hostname",
  ]);
  deepEqual(workerRules({ labels: { "node-role.kubernetes.io/control-plane": "" } }), [
    "reserved-label /workers/0/labels/node-role.kubernetes.io~1control-plane",
  ]);
  deepEqual(workerRules({ labels: { "node-role.kubernetes.io/ingress": "" } }), []);
});

Deno.test("checkNodeMarks() rejects taints that Kubernetes sets, and duplicate taints", () => {
  const taint = (key: string) => ({ key, effect: "NoSchedule" });
  deepEqual(workerRules({ taints: [taint("node.kubernetes.io/not-ready")] }), [
    "reserved-taint /workers/0/taints/0/key",
  ]);
  deepEqual(workerRules({ taints: [taint("node-role.kubernetes.io/control-plane")] }), [
    "reserved-taint /workers/0/taints/0/key",
  ]);
  deepEqual(workerRules({ taints: [taint("a"), taint("a")] }), [
    "duplicate-taint /workers/0/taints/1",
  ]);
  deepEqual(workerRules({ taints: [taint("a"), { key: "a", effect: "NoExecute" }] }), []);
});

Deno.test("checkNodeMarks() accepts schedulable only for masters", () => {
  deepEqual(workerRules({ schedulable: true }), ["schedulable-worker /workers/0/schedulable"]);
});

Deno.test("a definition gets a warning if no node can run applications", () => {
  const masters = ["10.88.0.10", "10.88.0.11", "10.88.0.12"];
  const rules = (workers: object[]) => brokenRules({ masters, workers, autoscaling: undefined });
  deepEqual(rules([]), ["warning:no-room-for-pods /masters"]);
  const tainted = (effect: string) =>
    rules([{ privateIP: "10.88.0.20", taints: [{ key: "a", effect }] }]);
  deepEqual(tainted("NoSchedule"), ["warning:no-room-for-pods /workers/0"]);
  deepEqual(tainted("PreferNoSchedule"), []);
});
