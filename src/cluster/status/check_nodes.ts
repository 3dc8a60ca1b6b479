import { allNodes } from "../../definition/cluster_definition.ts";
import { hasJoinedItself } from "../../plan/autoscaling.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import type { ClusterState, KubernetesNode, SystemPod } from "../state/cluster_state.ts";
import {
  type NodeStatus,
  note,
  type ObservedCluster,
  problem,
  type StatusFinding,
} from "./cluster_status.ts";

/** Lists the nodes of the definition in its order, then other nodes of the cluster. */
export function nodeStatuses(
  { plan: { definition }, cluster, now }: ObservedCluster,
): NodeStatus[] {
  const defined = allNodes(definition);
  const names = new Set(defined.map(({ nodeName }) => nodeName));
  const known = new Map((cluster?.nodes ?? []).map((node) => [node.name, node]));
  const extra = [...known.values()].filter(({ name }) => !names.has(name));
  return [
    ...defined.map(({ nodeName, role }): NodeStatus => {
      const membership = cluster === undefined || known.has(nodeName) ? "both" : "missing";
      return { name: nodeName, role, membership, ...kubernetesFields(known.get(nodeName), now) };
    }),
    ...extra.map((node): NodeStatus => {
      if (hasJoinedItself(definition, node.name)) {
        const { name } = node;
        return { name, role: "worker", membership: "autoscaled", ...kubernetesFields(node, now) };
      }
      const isMaster = node.taints.some((taint) => taint.includes("/control-plane"));
      const role = isMaster ? "master" : "worker";
      return { name: node.name, role, membership: "extra", ...kubernetesFields(node, now) };
    }),
  ];
}

function kubernetesFields(
  node: KubernetesNode | undefined,
  now: Date,
): Pick<NodeStatus, "ready" | "version" | "ageSeconds" | "isCordoned" | "taints"> {
  const created = node?.createdAt?.getTime();
  return {
    ready: node?.ready,
    version: node?.version ?? "",
    // Clocks differ, so a new node could have a negative age.
    ageSeconds: created === undefined ? undefined : Math.max(0, (now.getTime() - created) / 1000),
    isCordoned: node?.isCordoned ?? false,
    taints: node?.taints ?? [],
  };
}

/** Checks that the cluster has the nodes of the definition, and that they are ready. */
export function checkNodes(observed: ObservedCluster): StatusFinding[] {
  const { cluster, reached, plan: { definition } } = observed;
  if (cluster === undefined) {
    if (reached.length === 0) return [];
    return [problem(
      "api-silent",
      "no API server answers on the masters that hakube can reach, so the state of nodes and pods is unknown",
    )];
  }
  const reasons = new Map(cluster.nodes.map(({ name, reason }) => [name, reason]));
  return nodeStatuses(observed).flatMap((node) =>
    checkNode(node, reasons.get(node.name) ?? "", definition.kubernetesVersion)
  );
}

/** The taints of nodes that are Ready, but evict pods. */
const pressures: Readonly<Record<string, string>> = {
  "node.kubernetes.io/disk-pressure":
    "has too little free disk space (DiskPressure), so it evicts pods",
  "node.kubernetes.io/memory-pressure":
    "has too little free memory (MemoryPressure), so it evicts pods",
  "node.kubernetes.io/pid-pressure": "has too many processes (PIDPressure), so it evicts pods",
};

function checkNode(
  { name, membership, ready, version, isCordoned, taints }: NodeStatus,
  reason: string,
  definedVersion: string,
): StatusFinding[] {
  if (membership === "missing") {
    return [problem("node-missing", "is in the definition, but not in the cluster", name)];
  }
  const findings: StatusFinding[] = [];
  const joinedItself = membership === "autoscaled";
  if (membership === "extra") {
    findings.push(problem("node-extra", "is in the cluster, but not in the definition", name));
  }
  if (ready === "Unknown" && joinedItself) {
    // This is normal after the machine was deleted.
    const message = "its kubelet has stopped reporting; if the machine no longer exists: " +
      `kubectl delete node ${quoteForShell(name)}`;
    findings.push(note("node-silent", message, name));
  } else if (ready === "Unknown") {
    findings.push(problem("node-silent", "its kubelet has stopped reporting", name));
  } else if (ready === "False") {
    findings.push(problem("node-not-ready", `is not Ready${reason && `: ${reason}`}`, name));
  }
  if (version !== definedVersion && version !== "" && joinedItself) {
    const message = `runs Kubernetes ${version}, but the definition has ${definedVersion}: ` +
      "replace its machine";
    findings.push(note("version", message, name));
  } else if (version !== definedVersion && version !== "") {
    findings.push(versionProblem("Kubernetes", version, definedVersion, name));
  }
  for (const [taint, message] of Object.entries(pressures)) {
    if (taints.some((one) => one.startsWith(`${taint}:`))) {
      findings.push(problem("node-pressure", message, name));
    }
  }
  if (isCordoned) findings.push(note("cordoned", "is cordoned, so it gets no new pods", name));
  return findings;
}

/** The node runs another version than the definition has. */
export function versionProblem(
  program: string,
  running: string,
  defined: string,
  node: string,
): StatusFinding {
  const message = `runs ${program} ${running}, but the definition has ${defined}`;
  return problem("version", message, node);
}

/** The pods of a control plane, by kubeadm's names. */
export const controlPlaneComponents = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
] as const;

/** Checks that the pods of the control plane, CoreDNS and kube-proxy are ready. */
export function checkPods({ plan, cluster }: ObservedCluster): StatusFinding[] {
  if (cluster === undefined) return [];
  // The pods' state on a node that is not Ready is out of date.
  const ready = new Set(
    cluster.nodes.filter((node) => node.ready === "True").map(({ name }) => name),
  );
  return [
    ...plan.definition.masters.map(({ nodeName }) => nodeName).filter((name) => ready.has(name))
      .flatMap((name) => checkControlPlane(name, cluster.pods)),
    ...cluster.pods.filter(({ app, isReady, nodeName }) =>
      app === "kube-proxy" && !isReady && ready.has(nodeName)
    ).map(({ nodeName }) => problem("pod-not-ready", "its kube-proxy is not ready", nodeName)),
    ...checkDns(cluster, ready),
  ];
}

/**
 * Finds admission webhooks that stop the API server from creating pods. Often the webhook's own pods are gone, and
 * cannot return for this reason.
 */
export function checkWebhooks({ reached }: ObservedCluster): StatusFinding[] {
  const names = new Set(reached.flatMap(({ cluster }) => cluster?.failedWebhooks ?? []));
  return [...names].map((name) =>
    problem(
      "webhook",
      `no pods can be created, because the webhook "${name}" does not answer; ` +
        "if its own pods cannot start for this reason, delete its webhook configuration and apply it again later",
    )
  );
}

function checkControlPlane(name: string, pods: readonly SystemPod[]): StatusFinding[] {
  return controlPlaneComponents.flatMap((component) => {
    const pod = pods.find((pod) => pod.component === component && pod.nodeName === name);
    if (pod === undefined) return [problem("pod-missing", `has no ${component} pod`, name)];
    if (pod.isReady) return [];
    const details = [
      pod.reason || "no reason",
      ...(pod.restarts > 0 ? [`${pod.restarts} restarts`] : []),
    ];
    return [
      problem("pod-not-ready", `its ${component} is not ready (${details.join(", ")})`, name),
    ];
  });
}

function checkDns({ pods, nodes }: ClusterState, ready: ReadonlySet<string>): StatusFinding[] {
  const dnsPods = pods.filter(({ app }) => app === "kube-dns");
  // The cluster may use another DNS server, without this label.
  if (dnsPods.length === 0) {
    return [
      note("no-coredns", "CoreDNS has no pods, so names resolve only with another DNS server"),
    ];
  }
  const hosts = new Set(
    dnsPods.filter(({ isReady, nodeName }) => isReady && ready.has(nodeName))
      .map(({ nodeName }) => nodeName),
  );
  if (hosts.size === 0) {
    const command = "kubectl --namespace=kube-system logs --selector=k8s-app=kube-dns";
    return [problem("dns", `no CoreDNS pod is ready; to see why: ${command}`)];
  }
  if (hosts.size > 1 || nodes.length < 2) return [];
  const [host] = hosts;
  return [note("dns-on-one-node", `CoreDNS is ready on only one node: ${host}`)];
}
