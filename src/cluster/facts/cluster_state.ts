import { z } from "zod";
import { parseJson } from "../../formats/read_json.ts";
import { formatTaint } from "../../plan/taints.ts";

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

const condition = z.object({
  status: z.string(),
  reason: z.string().default(""),
  message: z.string().default(""),
});

/** Causes in the kubelet's messages that say more than its reason, `KubeletNotReady`. */
const nodeProblems = /cni plugin not initialized|container runtime is down|PLEG is not healthy/;

const taintList = z.array(z.object({
  key: z.string(),
  value: z.string().default(""),
  effect: z.string(),
}));

const bootId = z.string().regex(/^[0-9a-f-]{1,64}$/).optional().catch(undefined);

const nodeInfo = z.object({ kubeletVersion: z.string(), bootID: bootId });

/** hakube's annotations. */
const nodeNotes = z.object({
  "hakube/upgrade": z.string().optional(),
  "hakube/masters": z.string().optional(),
});

/** A node reports its own addresses, and they appear in messages. */
const ipAddress = /^[0-9a-f.:]{2,45}$/i;

const addressList = z.array(z.object({ type: z.string(), address: z.string() }));

/** Parses the pods that an API server lists, as `lib/sessions/state.sh` writes them. */
export function parsePods(text: string): SystemPod[] {
  return parseRows(text).map(systemPod);
}

/** Finds the names of webhooks that do not answer in the messages with which an API server refuses pods. */
export function parseFailedWebhooks(messages: string): string[] {
  const failures = messages.matchAll(/failed calling webhook \\"([a-z0-9.-]{1,253})\\"/g);
  return [...new Set(failures.map(([, name = ""]) => name))];
}

/** Parses the nodes that an API server lists, as `lib/sessions/state.sh` writes them. */
export function parseNodes(text: string): KubernetesNode[] {
  return parseRows(text).map((fields) => {
    const [name = "", created = "", unschedulable, ready, info, addresses, taints] = fields;
    const createdAt = new Date(created);
    const { status = "", reason = "", message = "" } = parseField(condition, ready) ?? {};
    const { kubeletVersion, bootID } = parseField(nodeInfo, info) ?? {};
    const notes = parseField(nodeNotes, fields[7]) ?? {};
    const internal = (parseField(addressList, addresses) ?? [])
      .filter(({ type, address }) => type === "InternalIP" && ipAddress.test(address))
      .map(({ address }) => address);
    return {
      name,
      createdAt: Number.isNaN(createdAt.getTime()) ? undefined : createdAt,
      ready: status === "True" || status === "False" ? status : "Unknown",
      version: kubeletVersion?.replace(/^v/, "") ?? "",
      isCordoned: unschedulable === "true",
      address: internal[0] ?? "",
      addresses: internal,
      reason: nodeProblems.exec(message)?.[0] ?? reason,
      isBeingUpgraded: notes["hakube/upgrade"] !== undefined,
      bootId: bootID ?? "",
      rebootMark: parseRebootMark(fields[8]),
      knownMasters: notes["hakube/masters"]?.split(",") ?? [],
      taints: (parseField(taintList, taints) ?? []).map(formatTaint),
    };
  });
}

function parseRebootMark(text = ""): RebootMark | undefined {
  const [, boot, hash, start] = /^([0-9a-f-]{1,36})\.([0-9a-f]{12})\.(\d{1,12})$/.exec(text) ?? [];
  if (boot === undefined || hash === undefined) return undefined;
  return { boot, hash, start: Number(start) };
}

/** Names of nodes and pods. An attacker on a master could send others, which look like a message of hakube. */
const objectName = /^[a-z0-9.-]{1,253}$/;

function parseRows(text: string): string[][] {
  return text.split("\n").map((line) => line.split("\t"))
    .filter(([name = ""]) => objectName.test(name));
}

/** Parses a field with JSON. @returns undefined when it is missing or not valid */
function parseField<Value>(schema: z.ZodType<Value>, text = ""): Value | undefined {
  return schema.safeParse(parseJson(text)).data;
}

function systemPod(fields: readonly string[]): SystemPod {
  const [name = "", nodeName = "", component = "", app = "", restarts, ready] = fields;
  const { status = "", reason = "" } = parseField(condition, ready) ?? {};
  return {
    name,
    nodeName,
    component,
    app,
    isReady: status === "True",
    reason,
    restarts: Number(restarts) || 0,
  };
}
