import * as z from "zod";
import { parseJson, splitApiList } from "../../formats/read_json.ts";
import { formatTaint } from "../../spec/taints.ts";

export interface KubernetesNode {
  readonly name: string;
  /** undefined: the API server reported an invalid time. */
  readonly createdAt: Date | undefined;
  /** `Unknown`: the kubelet has stopped reporting. */
  readonly ready: "True" | "False" | "Unknown";
  /** `1.37.2`; empty when the kubelet has not reported it. */
  readonly version: string;
  readonly isCordoned: boolean;
  /** The first of {@link addresses}, or an empty text. */
  readonly address: string;
  /** Its internal IP addresses. A cloud provider may list those of several interfaces. */
  readonly addresses: readonly string[];
  /** Why the node is not ready: `KubeletNotReady`, or the cause if it is known. */
  readonly reason: string;
  /** Whether hakube has drained this node for an upgrade or a reboot that has not finished. */
  readonly isBeingUpgraded: boolean;
  /** ID of the current boot; empty when the kubelet has not reported it. */
  readonly bootId: string;
  /** undefined: the node does not have to reboot. */
  readonly rebootMark: RebootMark | undefined;
  /** Addresses of the masters that the load balancer on this node knows; none if it has not reported them. */
  readonly knownMasters: readonly string[];
  /** `KEY=VALUE:EFFECT` or `KEY:EFFECT`. */
  readonly taints: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** What an unfinished `hakube reboot` has written on a node that still has to reboot. */
export interface RebootMark {
  /** ID of the boot that has to end. */
  readonly boot: string;
  /** Identifies the nodes and the command that the user wanted. */
  readonly hash: string;
  /** When the reboot of all nodes started, in seconds since 1970. */
  readonly start: number;
}

/** A pod of the control plane, of DNS or of the network. */
export interface SystemPod {
  readonly name: string;
  readonly nodeName: string;
  /** kubeadm's label, for example `kube-apiserver`; empty for other pods. */
  readonly component: string;
  /** The label `k8s-app`, for example `kube-dns`; empty for other pods. */
  readonly app: string;
  readonly isReady: boolean;
  /** Why the pod is not ready, one word: `ContainersNotReady`. */
  readonly reason: string;
  readonly restarts: number;
}

/** The pods of a control plane, by kubeadm's names. */
export const controlPlaneComponents = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
] as const;

/** Causes in the kubelet's messages that say more than its reason, `KubeletNotReady`. */
const nodeProblems = /cni plugin not initialized|container runtime is down|PLEG is not healthy/;

/** A node reports its own addresses, and they appear in messages. */
const ipAddress = /^[0-9a-f.:]{2,45}$/i;

/** Names of nodes and pods. An attacker on a master could send others, which look like a message of hakube. */
const objectName = /^[a-z0-9.-]{1,253}$/;

/** The API leaves out what is empty. A wrong value counts as empty too, so that it cannot hide the whole object. */
const text = z.string().catch("");

function listOf<Item>(item: z.ZodType<Item>): z.ZodType<Item[]> {
  return z.array(item).catch([]);
}

const metadata = z.object({
  name: text,
  creationTimestamp: text,
  labels: z.record(z.string(), text).catch({}),
  annotations: z.record(z.string(), text).catch({}),
});

const conditions = listOf(z.object({ type: text, status: text, reason: text, message: text }));

function findReady(all: z.infer<typeof conditions>): Partial<(typeof all)[number]> {
  return all.find(({ type }) => type === "Ready") ?? {};
}

const nodeObject = z.object({
  metadata,
  spec: z.object({
    unschedulable: z.boolean().catch(false),
    taints: listOf(z.object({ key: text, value: text, effect: text })),
  }),
  status: z.object({
    conditions,
    addresses: listOf(z.object({ type: text, address: text })),
    nodeInfo: z.object({
      kubeletVersion: text,
      bootID: z.string().regex(/^[0-9a-f-]{1,64}$/).catch(""),
    }),
  }),
});

const podObject = z.object({
  metadata,
  spec: z.object({ nodeName: text }),
  status: z.object({
    conditions,
    containerStatuses: listOf(z.object({ restartCount: z.number().catch(0) })),
  }),
});

/** Parses the pods that an API server lists. @returns none if the list is incomplete or damaged */
export function parsePods(list: string): SystemPod[] {
  return parseList(podObject, list).map(({ metadata: { name, labels }, spec, status }) => ({
    name,
    nodeName: spec.nodeName,
    component: labels["component"] ?? "",
    app: labels["k8s-app"] ?? "",
    isReady: findReady(status.conditions).status === "True",
    reason: findReady(status.conditions).reason ?? "",
    restarts: status.containerStatuses[0]?.restartCount ?? 0,
  }));
}

/** Finds the names of webhooks that do not answer in the messages with which an API server refuses pods. */
export function parseFailedWebhooks(messages: string): string[] {
  const failures = messages.matchAll(/failed calling webhook \\"([a-z0-9.-]{1,253})\\"/g);
  return [...new Set(failures.map(([, name = ""]) => name))];
}

/** Parses the nodes that an API server lists. @returns none if the list is incomplete or damaged */
export function parseNodes(list: string): KubernetesNode[] {
  return parseList(nodeObject, list).map(({ metadata, spec, status }) => {
    const { name, creationTimestamp, labels, annotations } = metadata;
    const createdAt = new Date(creationTimestamp);
    const { status: ready = "", reason = "", message = "" } = findReady(status.conditions);
    const internal = status.addresses
      .filter(({ type, address }) => type === "InternalIP" && ipAddress.test(address))
      .map(({ address }) => address);
    return {
      name,
      createdAt: Number.isNaN(createdAt.getTime()) ? undefined : createdAt,
      ready: ready === "True" || ready === "False" ? ready : "Unknown",
      version: status.nodeInfo.kubeletVersion.replace(/^v/, ""),
      isCordoned: spec.unschedulable,
      address: internal[0] ?? "",
      addresses: internal,
      reason: nodeProblems.exec(message)?.[0] ?? reason,
      isBeingUpgraded: annotations["hakube/upgrade"] !== undefined,
      bootId: status.nodeInfo.bootID,
      rebootMark: parseRebootMark(labels["node-restriction.kubernetes.io/hakube-reboot"]),
      knownMasters: annotations["hakube/masters"]?.split(",") ?? [],
      taints: spec.taints.map(formatTaint),
      labels,
    };
  });
}

function parseRebootMark(label = ""): RebootMark | undefined {
  const [, boot, hash, start] = /^([0-9a-f-]{1,36})\.([0-9a-f]{12})\.(\d{1,12})$/.exec(label) ?? [];
  if (boot === undefined || hash === undefined) return undefined;
  return { boot, hash, start: Number(start) };
}

function parseList<Item extends { readonly metadata: { readonly name: string } }>(
  schema: z.ZodType<Item>,
  list: string,
): Item[] {
  const items: Item[] = [];
  for (const json of splitApiList(list) ?? []) {
    const item = schema.safeParse(parseJson(json)).data;
    // Without this object, the list would say that it does not exist.
    if (item === undefined) return [];
    if (objectName.test(item.metadata.name)) items.push(item);
  }
  return items;
}
