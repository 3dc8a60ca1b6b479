import {
  applyEvent,
  initialNode,
  type LiveNode,
  type NodeEvent,
} from "../../../src/cli/progress/live_node.ts";
import type { NodeOutcome } from "../../../src/runs/run_events.ts";

/** Nodes during an installation, at a fixed time. The data is fictional and always the same. */
export interface ExampleNodes {
  readonly nodes: readonly LiveNode[];
  /** Seconds since the start of the installation. */
  readonly now: number;
}

const firstSteps = ["host", "packages", "containerd", "images"];
const workerSteps = [
  ...firstSteps,
  ...["join", "node-certificate", "file-modes", "access", "ready"],
];
const masterSteps = [
  ...firstSteps,
  ...["pki", "etcd", "quorum", "node-certificate", "control-plane", "api-certificate"],
  ...["network", "file-modes", "administrator", "access", "ready"],
];

/** An example of each step's output. */
const outputLines: Readonly<Record<string, string>> = {
  host: "waiting for cloud-init",
  packages: "Unpacking kubelet (1.37.3-1.1) ...",
  images: "registry.k8s.io/pause:3.10.2 fetching image content",
  join:
    "[kubelet-check] Waiting for a healthy kubelet at http://127.0.0.1:10248/healthz. This can take",
  access: "authorized the cluster's SSH key",
  ready: "waiting for flannel",
  "control-plane": "[control-plane-check] Checking kube-apiserver at https://10.20.0.10:6443/livez",
  quorum: "waiting for etcd to have quorum",
};

/** Three masters and two workers. One worker has failed, and one master is disconnected. */
export function fewNodes(): ExampleNodes {
  const [now, line] = [154, "waiting for the masters to accept new nodes at 10.20.0.9:6443"];
  return {
    now,
    nodes: [
      runningNode("master0", masterSteps, 9, 112),
      runningNode("master1", masterSteps, 7, 153),
      disconnected(runningNode("master2", masterSteps, 9, 113), 148),
      applyEvent(runningNode("worker0", workerSteps, 5, 84), {
        kind: "output",
        node: "worker0",
        line,
      }, 85),
      failedNode("worker1", workerSteps, 2, 101),
    ],
  };
}

/** Three masters and 497 workers, in every state. */
export function manyNodes(): ExampleNodes {
  const nodes = Array.from({ length: 500 }, (_, index): LiveNode => {
    if (index < 3) return okNode(`master${index}`, masterSteps, 150 + index);
    const name = `worker${`${index - 3}`.padStart(3, "0")}`;
    // A pseudo-random number that is always the same.
    const random = (index * 7919 + 104729) % 1000;
    if (random < 8) return failedNode(name, workerSteps, 2, 60 + random * 9);
    if (random < 12) return disconnected(runningNode(name, workerSteps, 4, 150), 210 - random);
    if (random < 60) return connectedNode(name);
    if (random < 260) return okNode(name, workerSteps, 160 + (random % 60));
    const step = random < 640 ? 2 : random < 700 ? 3 : random < 850 ? 4 : random < 940 ? 5 : 9;
    return runningNode(name, workerSteps, step, 215 - (random * 31) % (step === 2 ? 150 : 40));
  });
  return { nodes, now: 222 };
}

function connectedNode(name: string): LiveNode {
  return applyEvent(initialNode(name), { kind: "connected", node: name }, 1);
}

/** A node that started this step at this time. */
function runningNode(
  name: string,
  steps: readonly string[],
  number: number,
  since: number,
): LiveNode {
  const step = steps[number - 1] ?? "";
  const events: NodeEvent[] = [
    { kind: "run-started", node: name, phase: "node", attached: false },
    { kind: "step-started", node: name, step, number, of: steps.length },
    { kind: "output", node: name, line: outputLines[step] ?? "" },
  ];
  const times = [2, since, since];
  return events.reduce(
    (node, event, index) => applyEvent(node, event, times[index] ?? since),
    connectedNode(name),
  );
}

function okNode(name: string, steps: readonly string[], ended: number): LiveNode {
  const node = runningNode(name, steps, steps.length, ended - 8);
  return applyEvent(node, { kind: "run-ended", node: name, outcome: outcome(name, steps) }, ended);
}

function failedNode(
  name: string,
  steps: readonly string[],
  number: number,
  ended: number,
): LiveNode {
  const step = steps[number - 1] ?? "";
  const failed: NodeOutcome = {
    ...outcome(name, steps.slice(0, number - 1)),
    state: "failed",
    step,
    message: `failed in step ${step} (exit code 100)`,
  };
  const node = runningNode(name, steps, number, ended - 40);
  return applyEvent(node, { kind: "run-ended", node: name, outcome: failed }, ended);
}

function disconnected(node: LiveNode, since: number): LiveNode {
  const message = `the connection to "${node.name}" broke`;
  return applyEvent(
    node,
    { kind: "connection-lost", node: node.name, message, retryIn: 15 },
    since,
  );
}

function outcome(node: string, changed: readonly string[]): NodeOutcome {
  return {
    node,
    state: "ok",
    changed,
    step: undefined,
    message: undefined,
    hints: [],
    lastLines: [],
    log: `logs/${node}.log`,
  };
}
