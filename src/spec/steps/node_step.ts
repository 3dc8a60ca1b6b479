import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import type { NetworkPort } from "../network/network_provider.ts";
import type { FileSpec } from "../spec.ts";
import type { ValueGroup } from "../value_group.ts";

/** A value that can depend on the cluster and on the node. */
export type ForNode<Value> =
  | Value
  | ((definition: ClusterDefinition, node: NodeDefinition) => Value);

/** `false` stands for no entry, so that a list can have `condition && entry`. */
type List<Entry> = ForNode<readonly (Entry | false)[]>;

/** Describes a step for readers of `hakube inspect`. */
export interface StepDescription {
  readonly does: string;
  /** Who decides what the step does, unless the node decides alone. */
  readonly decides?: string;
}

/** One step of the boot scripts, and all that it puts on a node. */
export interface NodeStep extends StepDescription, Partial<StepLists> {
  /** The name of the step. */
  readonly name: string;
  /** Without it, every node of the role has the step. */
  readonly appliesTo?: (definition: ClusterDefinition, node: NodeDefinition) => boolean;
  readonly code: ForNode<StepCode>;
  /** `hakube reset` does not delete its files, for example because they belong to a package that stays. */
  readonly keepsFilesAtReset?: true;
}

/** The time limit and the functions of a step. `lib/run.sh` explains the three kinds. */
export type StepCode =
  & { readonly seconds: number; readonly report?: string }
  & (
    | { readonly probe: string; readonly action: string }
    | { readonly wait: string }
    | { readonly hook: string }
  );

/**
 * The entries of each list of a step. A cluster can have thousands of nodes, so hakube asks for `library`,
 * `sharedFiles` and `sharedValues` only once for all nodes with the same role and package manager.
 */
export interface StepEntries {
  /** Files in `lib/`, without `.sh`, separated by spaces. */
  readonly library: string;
  readonly sharedFiles: FileSpec;
  readonly files: FileSpec;
  readonly sharedValues: ValueGroup;
  readonly values: ValueGroup;
  /** What the library writes without a file in the spec. A directory ends with a slash. */
  readonly otherPaths: string;
  /** Packages of the distribution. */
  readonly packages: string;
  /** In the order in which they start. */
  readonly services: Service;
  readonly ports: NodePort;
}

export type StepLists = { readonly [Name in keyof StepEntries]: List<StepEntries[Name]> };

/** A systemd unit that has to run. */
export interface Service {
  /** Without `.service`. */
  readonly name: string;
  /** The files that it reads only when it starts. */
  readonly reads?: readonly string[];
  /** The node composes this script from a file of the library. */
  readonly script?: { readonly path: string; readonly from: string };
}

export interface NodePort extends NetworkPort {
  /** Whether the firewall has to let all other nodes connect. */
  readonly isForNodes?: boolean;
}

/** Gives the value that applies to this node. */
export function resolve<Value extends object>(
  value: ForNode<Value>,
  definition: ClusterDefinition,
  node: NodeDefinition,
): Value {
  return typeof value === "function" ? value(definition, node) : value;
}

/** Formatting YAML takes most of the time of a spec, and most commands read few files. So it can wait until one does. */
export function fileSpec(
  step: string,
  path: string,
  text: string | (() => string),
): FileSpec {
  let content = text;
  return {
    step,
    path,
    mode: "0644",
    get content(): string {
      return typeof content === "string" ? content : content = content();
    },
  };
}
