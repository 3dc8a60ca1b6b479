import { valueAt } from "../../definition/json_path.ts";
import { coreDNSPatch } from "../../spec/core_dns.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import type { KubernetesNode } from "../facts/cluster_state.ts";
import type { ObservedState } from "../facts/facts.ts";
import { knownOr } from "../observation.ts";
import type { Difference } from "./difference.ts";

/** Finds out whether the loss of one node would stop CoreDNS. The steps for the whole cluster repair that. */
export function compareDns(
  { definition }: ClusterSpec,
  { stored, kubernetesNodes }: ObservedState,
): Difference[] {
  const { dnsPod, dnsHosts = [] } = knownOr(stored, undefined) ?? {};
  if (dnsPod === undefined) return [];
  // kubeadm replaces the Deployment in each upgrade. Other rules than hakube's are those of the user, and stay.
  if (
    coreDNSPatch(definition) !== undefined &&
    valueAt(dnsPod, ["topologySpreadConstraints"]) === undefined
  ) {
    const message = "CoreDNS lacks the rules that spread its pods over nodes";
    return [{ rule: "dns-rules", message, fixedBy: "dns", isNote: true }];
  }
  // A drain moves all pods to the nodes that remain, and Kubernetes never moves them back.
  const [host, ...others] = dnsHosts;
  if (others.length === 0 || others.some((other) => other !== host) || isPinned(dnsPod)) return [];
  const candidates = knownOr(kubernetesNodes, []).filter(acceptsDns);
  if (candidates.length < 2) return [];
  return [{
    rule: "dns-spread",
    message: `all pods of CoreDNS are on ${host}, although other nodes could take one`,
    fixedBy: "dns",
    isNote: true,
  }];
}

/** Whether the user has chosen the nodes for CoreDNS. */
function isPinned(pod: unknown): boolean {
  const selected = Object.keys(valueAt(pod, ["nodeSelector"]) ?? {});
  return selected.some((label) => label !== "kubernetes.io/os") ||
    valueAt(pod, ["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"]) !==
      undefined;
}

function acceptsDns({ ready, isCordoned, taints }: KubernetesNode): boolean {
  const tolerated =
    /^(node-role\.kubernetes\.io\/control-plane|CriticalAddonsOnly)[=:]|:PreferNoSchedule$/;
  return ready === "True" && !isCordoned && taints.every((taint) => tolerated.test(taint));
}
