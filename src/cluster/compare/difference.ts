import * as z from "zod";

/** What `--json` prints about a {@link Difference}. */
export const differenceSchema = z.object({
  rule: z.string().describe("The kind of difference, as in the findings of `status`."),
  node: z.string().optional().describe("The affected node. Absent if it affects the cluster."),
  message: z.string().describe("What differs, without the node's name."),
});

/** Something that is not as the definition says, and how `hakube apply` fixes it. */
export type Difference =
  & {
    readonly rule: string;
    /** undefined: it is in what the cluster stores. */
    readonly node?: string | undefined;
    readonly message: string;
    /** Nothing is broken, and no setting of the user is missing. */
    readonly isNote?: boolean;
    /** It looks like a person's choice, and not like damage or a change of the definition. */
    readonly isEdit?: boolean;
  }
  & (
    | { readonly fixedBy: "start"; readonly unit: string }
    | { readonly fixedBy: "boot-script" | "changed-script" | "install" | "etcd" | "dns" }
    | { readonly fixedBy: "network" | "firewall" | "none" }
    | {
      readonly fixedBy: "taints"; /** As an argument of `kubectl taint`. */
      readonly taint: string;
    }
    | SettingFix
  );

export interface SettingFix {
  readonly fixedBy: "settings";
  readonly program: "controlPlane" | "kubelet" | "kubeProxy";
  /** For example `apiServer.extraArgs.event-ttl`. */
  readonly setting?: string;
  /** The name of a flag of the kubelet that has to go. */
  readonly kubeletFlag?: string;
  /** What the kubelet gets in its place, as in `--max-pods=200`. */
  readonly newFlags?: readonly string[];
  /** The node has something that a new release may refuse, and that an upgrade alone would leave there. */
  readonly mustPrecedeUpgrade?: boolean;
  /** It is in the files that only the kubelet of this node has. */
  readonly isOwnFile?: boolean;
  /** It is in the DaemonSet of kube-proxy, and not in its ConfigMap. */
  readonly isInDaemonSet?: boolean;
  /** A person has added it, and it would be lost. */
  readonly isManual?: boolean;
  /** The node differs from the others, too. So this may be why it does not work. */
  readonly isOwn?: boolean;
}

export type SettingDifference = Difference & SettingFix;

/** One line for people. */
export function describeDifference({ node, message }: Difference): string {
  return node === undefined ? message : `${node}: ${message}`;
}

/** The fields for `--json`. */
export function differenceFields(
  { rule, node, message }: Difference,
): z.infer<typeof differenceSchema> {
  return { rule, node, message };
}

/** Selects the differences in the settings of Kubernetes. */
export function inSettings(differences: readonly Difference[]): SettingDifference[] {
  return differences.filter((one) => one.fixedBy === "settings");
}

/** The names of the affected nodes, each once. */
export function affectedNodes(differences: readonly Difference[]): string[] {
  return [...new Set(differences.flatMap(({ node }) => node ?? []))];
}

/** Whether a service or a file of this node is broken. */
export function needsRepair(differences: readonly Difference[], name: string): boolean {
  return differences.some(({ node, fixedBy }) =>
    node === name && ["start", "boot-script", "install"].includes(fixedBy)
  );
}
