import * as z from "zod";
import type { DeepReadonly } from "../deep_readonly.ts";
import { quorumSchema } from "./quorum.ts";
import { etcdMemberSchema } from "./facts/etcd_members.ts";

const finding = z.object({
  severity: z.enum(["problem", "note"]).describe("The cluster is unhealthy if there is a problem."),
  rule: z.string().describe("Name of the check, for example `etcd-ghost`. It does not change."),
  node: z.string().optional().describe("The affected node. Absent if it affects the cluster."),
  message: z.string().describe("What is wrong, without the node's name."),
});

const node = z.object({
  name: z.string().describe("Name of the node."),
  role: z.enum(["master", "worker"]).describe("Role of the node."),
  membership: z.enum(["both", "missing", "extra", "autoscaled"]).describe(
    "`both`: in the definition and in the cluster; `missing`: not in the cluster; `extra`: not in the definition; " +
      "`autoscaled`: joined by itself.",
  ),
  ready: z.enum(["True", "False", "Unknown"]).optional()
    .describe("The node's `Ready` condition in Kubernetes. Absent if unknown."),
  version: z.string().describe("Version of the kubelet. Empty if unknown."),
  containerdVersion: z.string().optional()
    .describe(
      "Version of containerd's package with its revision, such as `2.4.2-4`. Absent if unknown.",
    ),
  ageSeconds: z.number().optional()
    .describe("Seconds since the node joined the cluster. Absent if unknown."),
  isCordoned: z.boolean().describe("Whether the node accepts no new pods."),
  taints: z.array(z.string()).describe("Taints, in the format of kubectl."),
});

const master = z.object({
  name: z.string().describe("Name of the master."),
  reached: z.boolean().describe("Whether hakube could log in."),
  readyz: z.int().describe(
    "HTTP status of the API server's `/readyz`, the best result from any master. 0: no answer.",
  ),
  behindLoadBalancer: z.boolean().optional()
    .describe("Whether the API server answers through the load balancer. Absent if unknown."),
  etcd: z.enum([
    "leader",
    "follower",
    "learner",
    "slow",
    "no quorum",
    "down",
    "not a member",
    "unknown",
  ]).describe("State of the master's etcd member."),
  dbSize: z.int().optional()
    .describe("Size of the etcd database in bytes. Absent if unknown."),
  raftIndex: z.string().optional().describe(
    "Last entry in the etcd member's log. 64-bit number, as a string. Absent if unknown.",
  ),
  podsReady: z.int().optional()
    .describe("Number of ready control plane pods, out of three. Absent if unknown."),
  versions: z.object({
    apiServer: z.string().optional().describe("Version of kube-apiserver."),
    controllerManager: z.string().optional().describe("Version of kube-controller-manager."),
    scheduler: z.string().optional().describe("Version of kube-scheduler."),
  }).optional().describe("The versions in the master's manifests. Each is absent if unknown."),
  certificateDays: z.int().optional()
    .describe("Days until the first of its certificates expires. Absent if unknown."),
});

const etcd = quorumSchema.extend({
  members: z.array(etcdMemberSchema).describe("All members, including learners."),
});

const loadBalancer = z.object({
  address: z.string().describe("`HOST:PORT`."),
  readyFrom: z.array(z.string())
    .describe("Masters that reach a ready API server through the load balancer."),
  notReadyFrom: z.array(z.string()).describe("Masters that do not."),
  heldBy: z.array(z.string()).optional()
    .describe("With keepalived: the masters that have the virtual IP. It should be one."),
});

const certificate = z.object({
  node: z.string().describe("Name of the master."),
  path: z.string().describe("Path on the master."),
  daysLeft: z.int().optional().describe(
    "Days until the certificate expires. Negative if it has expired. Absent if the file is not a certificate.",
  ),
});

const snapshot = z.object({
  name: z.string().describe("Name of the file in the bucket."),
  takenAt: z.iso.datetime().describe("When the snapshot was taken."),
  ageSeconds: z.number().describe("Seconds since then."),
});

const mirror = z.object({
  node: z.string().describe("Name of the master."),
  state: z.enum(["serving", "not uploaded", "damaged", "down", "unknown"])
    .describe("Whether it serves the definition's pack."),
  packs: z.array(z.object({
    sha256: z.string().describe("SHA-256 of the file."),
    kubernetesVersion: z.string().describe("Its version of Kubernetes."),
    ageSeconds: z.number().describe("Seconds since it was written."),
  })).describe("All its packs, the newest first."),
});

const nextStep = z.object({
  rule: z.string().describe("The rule of the finding that is the cause."),
  node: z.string().optional().describe("The node of that finding. Absent if it has none."),
  message: z.string().describe("What to do, without the command."),
  needsPerson: z.boolean().describe(
    "Whether a person has to act or to decide, for example to switch a machine on. A command then only helps with that.",
  ),
  definitionLines: z.array(z.string()).optional().describe(
    "What the definition needs before the command, for example `kubernetesVersion: 1.37.3`.",
  ),
  command: z.string().optional().describe("For a shell. Absent if no command helps."),
});

/** The result of `hakube status`. */
export const clusterStatusSchema = z.object({
  clusterName: z.string().describe("Name of the cluster."),
  healthy: z.boolean().describe("Whether there are no problems. Otherwise the exit code is 7."),
  findings: z.array(finding).describe("Problems with their cause first, then notes."),
  nextStep: nextStep.optional().describe("What to do first. Absent if the cluster is healthy."),
  nodes: z.array(node).describe("The nodes of the definition, then other nodes of the cluster."),
  masters: z.array(master).describe("The masters of the definition."),
  etcd: etcd.optional().describe("Absent if no etcd member answers."),
  loadBalancer: loadBalancer.describe("The load balancer in front of the API servers."),
  certificates: z.array(certificate).describe("The certificates on the masters."),
  newestSnapshot: snapshot.optional().describe(
    "The newest snapshot in S3. Absent if there is none, or if the definition has no `snapshots`.",
  ),
  mirrors: z.array(mirror).optional().describe("Absent if the definition has no `pack`."),
});

export type ClusterStatus = DeepReadonly<z.infer<typeof clusterStatusSchema>>;
export type StatusFinding = ClusterStatus["findings"][number];
export type NextStep = NonNullable<ClusterStatus["nextStep"]>;
export type NodeStatus = ClusterStatus["nodes"][number];
export type MasterStatus = ClusterStatus["masters"][number];
export type EtcdStatus = NonNullable<ClusterStatus["etcd"]>;
export type LoadBalancerStatus = ClusterStatus["loadBalancer"];
export type SnapshotStatus = NonNullable<ClusterStatus["newestSnapshot"]>;
export type MirrorStatus = NonNullable<ClusterStatus["mirrors"]>[number];
export type CertificateStatus = ClusterStatus["certificates"][number];

/** Creates a finding that makes the cluster unhealthy. */
export function problem(rule: string, message: string, node?: string): StatusFinding {
  return { severity: "problem", rule, node, message };
}

/** Creates a finding that does not affect the cluster's health. */
export function note(rule: string, message: string, node?: string): StatusFinding {
  return { severity: "note", rule, node, message };
}

/** Says in one line what to do. The command comes last, so that it is easy to copy. */
export function describeNextStep({ message, command }: NextStep): string {
  return command === undefined ? message : `${message}: ${command}`;
}
