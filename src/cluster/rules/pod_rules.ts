import * as z from "zod";
import { namesOf } from "../../definition/cluster_definition.ts";
import { findNetworkProvider } from "../../spec/network/network_providers.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { absent, type ClusterFactReader, knownOr, parsed } from "../observation.ts";
import {
  controlPlaneComponents,
  type KubernetesNode,
  type SystemPod,
} from "../facts/cluster_state.ts";
import { failedWebhooks, kubernetesNodes, pods } from "../facts/facts.ts";
import { output } from "../facts/state_protocol.ts";
import { findingIf, type Rule, rule, type RuleFinding } from "./rule.ts";
import { parseJson } from "../../formats/read_json.ts";

/** The pods that the pod network runs on each node. They are absent if the network is the user's own. */
const networkPods: ClusterFactReader<readonly SystemPod[]> = {
  from: "cluster",
  title: "the pods of the pod network",
  request: "network_pods",
  async read({ askFor, spec }) {
    const provider = findNetworkProvider(spec.definition);
    if (provider === undefined) return absent;
    const answer = await askFor(z.object({ pods: output }), "network_pods", provider.namespace);
    const prefixes = provider.workloads.filter((name) => name.startsWith("daemonset/"))
      .map((name) => `${name.slice("daemonset/".length)}-`);
    return parsed(parsePodTable(answer.pods)?.filter((pod) => prefixes.includes(prefixOf(pod))));
  },
};

/** A DaemonSet adds five characters to its name, and a Deployment more. */
function prefixOf({ name }: SystemPod): string {
  return name.slice(0, -5);
}

const podTable = z.object({ rows: z.array(z.object({ cells: z.array(z.coerce.string()) })) });

/** The columns are those of `kubectl get pods --output=wide`. A node chooses the text of the status. */
function parsePodTable(text: string): SystemPod[] | undefined {
  return podTable.safeParse(parseJson(text)).data?.rows.map(({ cells }) => {
    const [name = "", containers = "", status = "", restarts = "", , , nodeName = ""] = cells;
    return {
      ...{ name, nodeName, component: "", app: "" },
      isReady: /^(\d+)\/\1$/.test(containers),
      reason: /^[\w:/]{1,60}$/.test(status)
        ? status.replace(/^Running$/, "ContainersNotReady")
        : "",
      restarts: parseInt(restarts) || 0,
    };
  });
}

/** What the rules below know if the pods in `kube-system` are readable. */
interface Pods {
  readonly pods: readonly SystemPod[];
  readonly nodes: readonly KubernetesNode[];
  /** Names of the nodes that are Ready. The state of the pods on other nodes is out of date. */
  readonly ready: ReadonlySet<string>;
  readonly spec: ClusterSpec;
}

function podRule(id: string, find: (pods: Pods) => RuleFinding[]): Rule {
  return rule({
    id,
    reads: { pods, kubernetesNodes },
    blocks: [],
    find({ pods, kubernetesNodes }, { spec }) {
      if (pods.kind !== "known" || kubernetesNodes.kind !== "known") return [];
      const nodes = kubernetesNodes.value;
      return find({ pods: pods.value, nodes, ready: readyNames(nodes), spec });
    },
  });
}

/** The rules about the pods of the control plane, kube-proxy, the pod network and CoreDNS. */
export const podRules: readonly Rule[] = [
  rule({
    id: "pods-unknown",
    reads: { pods, networkPods, kubernetesNodes },
    blocks: [],
    find({ pods, networkPods, kubernetesNodes }) {
      // If the API does not answer at all, `api-silent` says so.
      const isUnknown = kubernetesNodes.kind === "known" &&
        [pods, networkPods].some(({ kind }) => kind === "unreadable");
      return findingIf(isUnknown, {
        message: "cannot read the list of pods, so their state is unknown; run the command again",
      });
    },
  }),
  podRule("pod-missing", (seen) =>
    controlPlanePods(seen).filter(({ pod }) => pod === undefined)
      .map(({ node, component }) => ({ node, message: `has no ${component} pod` }))),
  podRule("pod-not-ready", (seen) => [
    ...controlPlanePods(seen).flatMap(({ node, component, pod }) =>
      pod === undefined || pod.isReady ? [] : [{ node, message: describeUnready(component, pod) }]
    ),
    ...failingDaemons(seen.pods.filter(({ app }) => app === "kube-proxy"), seen.ready)
      .map(({ nodeName }) => ({ node: nodeName, message: "its kube-proxy is not ready" })),
  ]),
  rule({
    id: "pod-network-not-ready",
    reads: { networkPods, kubernetesNodes },
    blocks: [],
    find({ networkPods, kubernetesNodes }, { spec }) {
      const ready = readyNames(knownOr(kubernetesNodes, []));
      const namespace = findNetworkProvider(spec.definition)?.namespace;
      return failingDaemons(knownOr(networkPods, []), ready)
        .map((pod) => ({
          node: pod.nodeName,
          message:
            `${describeUnready("pod of the pod network", pod)}, so new pods may not start there; ` +
            `to see why: kubectl --namespace=${namespace} logs ${pod.name}`,
        }));
    },
  }),
  // The cluster may use another DNS server, without this label.
  podRule("no-coredns", ({ pods }) =>
    findingIf(!pods.some(isDns), {
      message: "CoreDNS has no pods, so names resolve only with another DNS server",
      isNote: true,
    })),
  podRule("dns", (seen) =>
    findingIf(seen.pods.some(isDns) && dnsHosts(seen).length === 0, {
      message: "no CoreDNS pod is ready; to see why: " +
        "kubectl --namespace=kube-system logs --selector=k8s-app=kube-dns",
    })),
  podRule("dns-on-one-node", (seen) => {
    const hosts = dnsHosts(seen);
    return findingIf(hosts.length === 1 && seen.nodes.length > 1, {
      message: `CoreDNS is ready on only one node: ${hosts[0]}`,
      isNote: true,
    });
  }),
  // Often the webhook's own pods are gone, and cannot return because of the webhook.
  rule({
    id: "webhook",
    reads: { failedWebhooks },
    blocks: [],
    find: ({ failedWebhooks }) =>
      knownOr(failedWebhooks, []).map((name) => ({
        message: `no pods can be created, because the webhook "${name}" does not answer; ` +
          "if its own pods cannot start for this reason, delete its webhook configuration and apply it again later",
      })),
  }),
];

function readyNames(nodes: readonly KubernetesNode[]): Set<string> {
  return new Set(nodes.filter(({ ready }) => ready === "True").map(({ name }) => name));
}

/**
 * The pods of DaemonSets that do not work, on nodes that are Ready. A deleted pod can stay in the list for long after
 * its successor has taken over, and does not count then.
 */
function failingDaemons(pods: readonly SystemPod[], ready: ReadonlySet<string>): SystemPod[] {
  const placeOf = (pod: SystemPod): string => `${prefixOf(pod)} ${pod.nodeName}`;
  const served = new Set(pods.filter(({ isReady }) => isReady).map(placeOf));
  return pods.filter((pod) => ready.has(pod.nodeName) && !served.has(placeOf(pod)));
}

function controlPlanePods({ pods, ready, spec }: Pods) {
  return namesOf(spec.definition.masters).filter((name) => ready.has(name)).flatMap((node) =>
    controlPlaneComponents.map((component) => ({
      node,
      component,
      pod: pods.find((pod) => pod.component === component && pod.nodeName === node),
    }))
  );
}

function describeUnready(what: string, { reason, restarts }: SystemPod): string {
  const details = [reason || "no reason", ...(restarts > 0 ? [`${restarts} restarts`] : [])];
  return `its ${what} is not ready (${details.join(", ")})`;
}

function isDns({ app }: SystemPod): boolean {
  return app === "kube-dns";
}

function dnsHosts({ pods, ready }: Pods): string[] {
  const working = pods.filter((pod) => isDns(pod) && pod.isReady && ready.has(pod.nodeName));
  return [...new Set(working.map(({ nodeName }) => nodeName))];
}
