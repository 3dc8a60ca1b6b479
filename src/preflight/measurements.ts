import type {
  ClusterDefinition,
  Mirror,
  NodeDefinition,
} from "../definition/cluster_definition.ts";
import { ConnectionError } from "../errors.ts";
import type { NetworkPort } from "../spec/network/network_provider.ts";
import { findNetworkProvider } from "../spec/network/network_providers.ts";
import { mirrorPort } from "../spec/site/pack_server.ts";
import { downloads } from "../spec/sources/needed_sources.ts";
import type { PackSupport } from "./check_pack.ts";
import type { FirewallState } from "./firewall.ts";
import type { HostNeeds } from "./host_needs.ts";
import type { ImageProblem } from "./measure_images.ts";
import type { RepositoryMeasurement } from "./measure_repositories.ts";
import type { DownloadTarget } from "./node_downloads.ts";
import { type CheckId, NodeFindings } from "./preflight_checks.ts";
import type { FetchResult, MachineProfile, ProbeResult } from "./preflight_protocol.ts";
import { listRepositories, type SystemRelease } from "./repositories.ts";
import type { DownloadError } from "../download/download_error.ts";

/** A node's clock compared with the clock of this machine. */
export interface ClockReading {
  /** How many seconds it is ahead. */
  readonly offset: number;
  /** The possible error in seconds: half the time that the answer took. */
  readonly uncertainty: number;
}

/** How long etcd's disk takes to sync a write, or why that is unknown. */
export type DiskTiming =
  | { readonly p99Milliseconds: number; readonly writes: number }
  | { readonly reason: string };

/** Everything measured on one node. */
export interface NodeMeasurement {
  readonly node: NodeDefinition;
  readonly profile: MachineProfile;
  readonly clock: ClockReading;
  /** undefined: not measured. */
  readonly etcdDisk: DiskTiming | undefined;
  /** What the node can download. Results are undefined when it has no curl. Empty: not measured. */
  readonly sources: readonly {
    readonly source: NamedDownload;
    readonly result: FetchResult | undefined;
  }[];
  readonly repositories: readonly RepositoryMeasurement[];
  readonly imageProblems: readonly ImageProblem[];
  readonly chartProblems: readonly DownloadError[];
  /** Packages of the distribution that are not installed. Only measured if the definition has a mirror for packages. */
  readonly absentPackages: readonly string[];
  /** undefined: the node has no entries in `host`. */
  readonly hostNeeds?: HostNeeds | undefined;
  readonly firewall: FirewallState;
  /** The load balancer's address, as this node resolves it; empty when it cannot. */
  readonly loadBalancerAddress: string;
}

/** The result of a {@link Probe}. */
export interface ProbeOutcome extends Probe {
  readonly from: string;
  /** undefined: the node could not open connections. */
  readonly result: ProbeResult | undefined;
}

/** Everything measured between nodes. */
export interface NetworkMeasurement {
  /** The ports on which preflight listened, for example `tcp/6443`, by node. */
  readonly listeners: ReadonlyMap<string, readonly string[]>;
  readonly probes: readonly ProbeOutcome[];
  /** By the node that sent the packets. Each node sends to one other. */
  readonly mtus: ReadonlyMap<string, PathMtu>;
  /** The VRRP groups that a master sees, by its name. Empty without keepalived. */
  readonly routers: ReadonlyMap<string, readonly VirtualRouter[]>;
}

/** The largest packets from one node to another, in bytes. */
export interface PathMtu {
  readonly to: string;
  /** Limited by the node's own interface. */
  readonly sent: number;
  /** 0: none. */
  readonly arrived: number;
}

/** A router or another machine that shares a virtual IP. */
export interface VirtualRouter {
  readonly id: number;
  readonly address: string;
}

/** The results of connections to the load balancer, by the node that opened them. */
export type LoadBalancerProbes = ReadonlyMap<string, readonly ProbeResult[]>;

export interface Measurements {
  readonly nodes: readonly NodeMeasurement[];
  /** Why the other nodes could not be measured, by name. */
  readonly failures: ReadonlyMap<string, ConnectionError>;
  readonly loadBalancer: LoadBalancerProbes;
  /** undefined in the quick preflight, which opens no ports. */
  readonly network: NetworkMeasurement | undefined;
}

/** What the measurements are compared with. */
export interface CheckContext {
  readonly definition: ClusterDefinition;
  /** Identifies the cluster; undefined without assets. */
  readonly assets:
    | { readonly caSha256: readonly string[]; readonly etcdClusterId: string | undefined }
    | undefined;
  /** Whether the checks come before a change, which an error stops. */
  readonly isQuick?: boolean;
  /** Whether hakube adds the missing rules afterwards. */
  readonly opensFirewall: boolean;
  /** Whether a master that is not in the definition may have the virtual IP, and gives it up first. */
  readonly hasFormerMaster?: boolean;
  readonly pack?: PackSupport | undefined;
}

/**
 * Whether a node already belongs to this cluster. Then it works in spite of its problems, which are only warnings.
 * Without assets hakube cannot know, so the node counts as a new one.
 */
export function isPartOfCluster(
  { profile }: NodeMeasurement,
  { assets }: CheckContext,
): boolean {
  return profile.joined && assets !== undefined && assets.caSha256.includes(profile.caSha256);
}

/** Collects findings on a node. A node that already works in the cluster must not block an installation. */
export function findingsOn(measurement: NodeMeasurement, context: CheckContext): NodeFindings {
  const maxSeverity = isPartOfCluster(measurement, context) ? "warning" : "error";
  return new NodeFindings(measurement.node.nodeName, maxSeverity);
}

/** The port of every API server, whatever port the load balancer has. */
export const apiPort = "tcp/6443";
/** The port on which masters serve a pack. */
export const packPort = `tcp/${mirrorPort}`;
/** VRRP has its own IP protocol, without ports. */
export const vrrpPort = "vrrp/112";

/** Lists the ports that the pod network needs between nodes. They are unknown for a custom network. */
export function networkPorts(definition: ClusterDefinition): readonly NetworkPort[] {
  return findNetworkProvider(definition)?.ports ?? [];
}

/** A file that a node downloads during its installation. */
export interface NamedDownload extends DownloadTarget {
  /** For messages, for example `Kubernetes packages`. */
  readonly name: string;
}

/** Lists the files that a node downloads, with the same URLs that its boot script uses. */
export function listSources(
  definition: ClusterDefinition,
  node: NodeDefinition,
  profile: SystemRelease,
): NamedDownload[] {
  const { role } = node;
  const { architecture } = profile;
  const file = (name: string, url: string, mirror: Mirror | undefined): NamedDownload => ({
    name,
    url,
    mirror,
  });
  const sources = listRepositories(definition, node, profile)
    .map(({ name, keyUrl, mirror }) => file(name, keyUrl, mirror));
  if (role === "master") {
    // `chart_sources.ts` asks for the charts that have to be looked up.
    const own = downloads(definition).filter(({ lookup }) => lookup === undefined)
      .filter((one) => one.architecture === undefined || one.architecture === architecture);
    sources.push(...own.map(({ what, url, mirror }) => file(what, url, mirror)));
  }
  return sources;
}

/** A connection from one node to a port of another. */
export interface Probe {
  readonly check: CheckId;
  /** Name of the other node. */
  readonly to: string;
  /** For example `tcp/6443`. */
  readonly port: string;
}
