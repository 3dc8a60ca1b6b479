/**
 * This folder describes the pod networks that come with hakube: their downloads, ports and patches.
 */

import type { NetworkReleases } from "../../catalog/pod_networks.ts";
import type {
  ClusterDefinition,
  JsonObject,
  PodNetwork,
} from "../../definition/cluster_definition.ts";
import type { KnownNetwork } from "../../definition/definition_deps.ts";
import type { ArchiveSha256 } from "../package_sources.ts";

/** A pod network that is bundled with hakube. */
export interface NetworkProvider
  extends NetworkReleases, Pick<KnownNetwork, "features" | "reservedValues"> {
  /** As in `hooks.networkProvider` and `mirrors.manifests`. */
  readonly name: string;
  /** The parts that differ with these settings. */
  adapt?(settings: PodNetwork, definition: ClusterDefinition): Partial<NetworkProvider>;
  /** What the settings add to the released file. */
  readonly additions?: {
    readonly workloads: readonly string[];
    readonly images: readonly string[];
  };
  /** Whether the settings put routes to the pods of other nodes on the node's own interface. */
  readonly hasDirectRoutes?: boolean;
  /** Whether pods lose their connections to other nodes while the network's pod on their node restarts. */
  readonly restartInterrupts?: boolean;
  /** The file's name on the nodes. */
  readonly file: string;
  /** Renders the file if it is a chart; undefined if it is a manifest. */
  readonly helm: HelmRelease | undefined;
  /** Whether every node runs all its images. Nodes then pull them while they wait for the control plane. */
  readonly runsAllImages?: boolean;
  /** The registries of its images. */
  readonly registries: readonly string[];
  /** Ports that must be open between all nodes. */
  readonly ports: readonly NetworkPort[];
  /** Ports that must be free on every node, but that other nodes do not connect to. */
  readonly localPorts?: readonly NetworkPort[];
  readonly kernelModules: readonly string[];
  /** Names of the files that it writes to `/etc/cni/net.d`. */
  readonly cniFiles: readonly string[];
  /** Maximum number of pod addresses per node; undefined if nodes get more when they need them. */
  readonly podsPerNode: number | undefined;
  readonly namespace: string;
  /** As `daemonset/NAME`. The network counts as installed when all of them exist. The first one has its version. */
  readonly workloads: readonly string[];
  /** One of hakube's own files, with an admission policy. A network that lacks the policy gets it, and stays as it is. */
  readonly policy?: { readonly file: string; readonly name: string };
  /** What adapts the released file to the cluster. */
  customize(definition: ClusterDefinition): Customization;
  /** Text that the applied manifest must contain; it shows that the manifest is for this cluster. */
  expectedText(definition: ClusterDefinition): string;
}

export interface Customization {
  /** The manifest that kustomize reads. */
  readonly manifest: string;
  /** As in a kustomization; kustomize fails if the manifest lacks the object of a patch. */
  readonly patches: readonly JsonObject[];
  /** More objects, by the name of their file. */
  readonly objects?: Readonly<Record<string, readonly JsonObject[]>>;
  /** For a chart. */
  readonly values?: JsonObject;
}

/** The size of the headers that VXLAN adds to each packet, in bytes. */
export const vxlanOverhead = 50;

export interface NetworkPort {
  /** As `udp/8472`. */
  readonly port: string;
  /** The process that listens on it, shortened to 15 characters by the kernel; empty if it is the kernel itself. */
  readonly process: string;
}

/** For the archive `helm-vVERSION-linux-ARCHITECTURE.tar.gz`. */
export interface HelmRelease {
  readonly version: string;
  readonly sha256: ArchiveSha256;
}

/** The environment of a container: hakube's variables, and those in `podNetwork.values`. */
export function environment(
  { podNetwork }: ClusterDefinition,
  own: Readonly<Record<string, string>>,
): JsonObject[] {
  return Object.entries({ ...own, ...podNetwork?.values })
    .map(([name, value]) => ({ name, value: `${value}` }));
}
