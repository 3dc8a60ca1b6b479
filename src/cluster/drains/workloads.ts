import * as z from "zod";
import { parseJson } from "../../formats/read_json.ts";
import type { StateAnswer } from "../facts/state_protocol.ts";

/** What runs in a cluster, as far as a drain depends on it. */
export interface Workloads {
  /** Without finished and terminating pods. */
  readonly pods: readonly Pod[];
  readonly budgets: readonly Budget[];
  readonly volumes: readonly PersistentVolume[];
  /** Names of the nodes whose kubelet has stopped reporting. */
  readonly deadNodes: ReadonlySet<string>;
  readonly nodes: readonly { readonly name: string; readonly isCordoned: boolean }[];
}

export interface Pod {
  readonly namespace: string;
  readonly name: string;
  /** Empty if it is not scheduled. */
  readonly node: string;
  readonly isPending: boolean;
  readonly isReady: boolean;
  readonly labels: ReadonlyMap<string, string>;
  /** For the pods of a Deployment, this is the Deployment and not its ReplicaSet. */
  readonly controller: { readonly kind: string; readonly name: string } | undefined;
  /** Names of its emptyDir volumes on the disk. */
  readonly emptyDirs: readonly string[];
  readonly hostPaths: readonly string[];
  /** Names of its PersistentVolumeClaims. */
  readonly claims: readonly string[];
}

const expression = z.object({
  key: z.string(),
  operator: z.string(),
  values: z.array(z.string()).default([]),
});

export type Expression = z.infer<typeof expression>;

/** A PodDisruptionBudget. */
export interface Budget {
  readonly namespace: string;
  readonly name: string;
  /** All must match. undefined: it selects no pods. */
  readonly selector: readonly Expression[] | undefined;
  /** How many of its pods may be evicted now. */
  readonly allowedEvictions: number;
  /** Whether it would allow more evictions if all its pods were healthy. */
  readonly mayRecover: boolean;
  /** Whether pods that are not ready may be evicted, even if others may not. */
  readonly allowsUnready: boolean;
  /** Whether it belongs to another object, so that a program manages it. */
  readonly hasOwner: boolean;
}

export interface PersistentVolume {
  readonly name: string;
  /** `NAMESPACE/NAME` of its claim. */
  readonly claim: string;
  /** Whether it is a directory or a disk of a node. */
  readonly isLocal: boolean;
  /** The nodes that can use it match all expressions of one of these terms. */
  readonly nodeTerms: readonly (readonly Expression[])[];
}

/** Parses what `lib/sessions/workloads.sh` writes. @returns undefined when the API server did not list everything */
export function parseWorkloads(answer: StateAnswer<"workloads">): Workloads | undefined {
  const [nodes, pods, budgets, volumes] = [
    answer.nodes,
    answer.pods,
    answer.budgets,
    answer.volumes,
  ]
    .map(parseRows);
  if (!nodes || !pods || !budgets || !volumes) return undefined;
  const understood = budgets.flatMap(parseBudget);
  if (understood.length < budgets.length) return undefined;
  return {
    pods: pods.flatMap(parsePod),
    budgets: understood,
    volumes: volumes.map(parseVolume),
    deadNodes: new Set(
      nodes.filter(({ fields }) => fields[0] === "Unknown").map(({ name }) => name),
    ),
    nodes: nodes.map(({ name, fields }) => ({ name, isCordoned: fields[1] === "true" })),
  };
}

interface Row {
  readonly namespace: string;
  readonly name: string;
  readonly fields: readonly string[];
}

function parseRows(text: string): Row[] | undefined {
  const lines = text.trimEnd().split("\n");
  if (lines.pop() !== "complete") return undefined;
  return lines.map((line) => {
    const [namespace = "", name = "", ...fields] = line.split("\t");
    return { namespace, name, fields };
  });
}

function parseField<Value>(schema: z.ZodType<Value>, text = ""): Value | undefined {
  return schema.safeParse(parseJson(text)).data;
}

const labelMap = z.record(z.string(), z.string());

const ownerList = z.array(
  z.object({ kind: z.string(), name: z.string(), controller: z.boolean().default(false) }),
);

const volumeList = z.array(z.object({
  name: z.string(),
  emptyDir: z.object({ medium: z.string().default("") }).optional(),
  hostPath: z.object({ path: z.string() }).optional(),
  persistentVolumeClaim: z.object({ claimName: z.string() }).optional(),
}));

const condition = z.object({ status: z.string() });

function parsePod({ namespace, name, fields }: Row): Pod[] {
  const [node = "", phase, deleted, labelText, owners, emptyDirs, hostPaths, claims, ready] =
    fields;
  if (deleted !== "" || phase === "Succeeded" || phase === "Failed") return [];
  const labels = new Map(Object.entries(parseField(labelMap, labelText) ?? {}));
  // kubectl separates several results with spaces.
  const volumes = (text = "") =>
    parseField(volumeList, `[${text.replaceAll('} {"', '},{"')}]`) ?? [];
  return [{
    namespace,
    name,
    node,
    isPending: phase === "Pending",
    isReady: parseField(condition, ready)?.status === "True",
    labels,
    controller: controllerOf(parseField(ownerList, owners) ?? [], labels),
    emptyDirs: volumes(emptyDirs).filter(({ emptyDir }) => emptyDir?.medium === "")
      .map(({ name }) => name),
    hostPaths: volumes(hostPaths).flatMap(({ hostPath }) => hostPath?.path ?? []),
    claims: volumes(claims).flatMap(({ persistentVolumeClaim: claim }) => claim?.claimName ?? []),
  }];
}

/** A Deployment names its ReplicaSets after itself and the label `pod-template-hash`. During a rollout it has two. */
function controllerOf(owners: z.infer<typeof ownerList>, labels: Pod["labels"]): Pod["controller"] {
  const owner = owners.find(({ controller }) => controller);
  if (owner === undefined) return undefined;
  const { kind, name } = owner;
  const suffix = `-${labels.get("pod-template-hash")}`;
  if (kind !== "ReplicaSet" || !name.endsWith(suffix)) return { kind, name };
  return { kind: "Deployment", name: name.slice(0, -suffix.length) };
}

const budgetSpec = z.object({
  selector: z.object({
    matchLabels: labelMap.default({}),
    matchExpressions: z.array(expression).default([]),
  }).optional(),
  unhealthyPodEvictionPolicy: z.string().optional(),
});

const budgetStatus = z.object({
  disruptionsAllowed: z.number(),
  currentHealthy: z.number(),
  desiredHealthy: z.number(),
  expectedPods: z.number().default(0),
});

/** https://kubernetes.io/docs/tasks/run-application/configure-pdb/#unhealthy-pod-eviction-policy */
function parseBudget({ namespace, name, fields }: Row): Budget[] {
  const [spec, status] = [parseField(budgetSpec, fields[0]), parseField(budgetStatus, fields[1])];
  if (spec === undefined || status === undefined) return [];
  const { selector, unhealthyPodEvictionPolicy } = spec;
  const { disruptionsAllowed, currentHealthy, desiredHealthy, expectedPods } = status;
  return [{
    namespace,
    name,
    selector: selector && [
      ...Object.entries(selector.matchLabels)
        .map(([key, value]) => ({ key, operator: "In", values: [value] })),
      ...selector.matchExpressions,
    ],
    allowedEvictions: disruptionsAllowed,
    mayRecover: expectedPods > Math.max(currentHealthy, desiredHealthy),
    allowsUnready: unhealthyPodEvictionPolicy === "AlwaysAllow" ||
      desiredHealthy > 0 && currentHealthy >= desiredHealthy,
    hasOwner: (parseField(ownerList, fields[2]) ?? []).length > 0,
  }];
}

const claimReference = z.object({ namespace: z.string(), name: z.string() });

const nodeAffinity = z.object({
  required: z.object({
    nodeSelectorTerms: z.array(z.object({
      matchExpressions: z.array(expression).default([]),
      matchFields: z.array(expression).default([]),
    })),
  }),
});

function parseVolume({ name, fields: [claimText, local, affinity] }: Row): PersistentVolume {
  const claim = parseField(claimReference, claimText);
  const terms = parseField(nodeAffinity, affinity)?.required.nodeSelectorTerms ?? [];
  return {
    name,
    claim: claim === undefined ? "" : `${claim.namespace}/${claim.name}`,
    isLocal: Boolean(local),
    nodeTerms: terms.map((
      { matchExpressions, matchFields },
    ) => [...matchExpressions, ...matchFields]),
  };
}
