import type { PlainKeys } from "./definition_defaults.ts";
import type { DefinitionInput } from "./definition_schema.ts";
import type { FileReference } from "./file_references.ts";
import type { HostSettings } from "./host_settings.ts";
import type { ComponentVersions } from "./known_releases.ts";

/**
 * A valid cluster definition with all defaults. Its keys are described in docs/reference/definition.md. A key has the
 * type and the default of its schema, unless {@link CompletedKeys} gives it another form.
 */
export interface ClusterDefinition extends Omit<PlainKeys, keyof CompletedKeys>, CompletedKeys {}

/** The values that `completeDefinition` computes, or reads from files. */
interface CompletedKeys {
  /** Additional names and addresses for the API server's certificate. */
  readonly masterFQDNs: readonly string[];
  readonly masterLoadBalancerAddress: Endpoint;
  /** `1.37.2`, without a `v`. */
  readonly kubernetesVersion: string;
  readonly etcdVersion: string;
  readonly containerdVersion: string;
  /** Relative to the assets directory, and always inside it. */
  readonly etcdPKIDir: string;
  readonly sshKeysDir: string;
  readonly scriptsDir: string;
  readonly etcdCACertExpiryHours: number;
  /** undefined: hakube installs the pod network once, and does not change it. `hooks` has its name. */
  readonly podNetwork: PodNetwork | undefined;
  /** `podNetwork.images`. They are no setting of the network, so they never change a running one. */
  readonly podNetworkImages?: readonly string[];
  /** What the cluster has. These replace the defaults of this hakube. */
  readonly keptVersions?: ComponentVersions;
  /** Canonical CIDR: `10.32.0.0/12`. In a dual-stack cluster `10.32.0.0/12,fd00:10:32::/48`, and `serviceCIDR` too. */
  readonly podNetworkCIDR: string;
  readonly serviceCIDR: string;
  /** In the definition's order. Never empty. */
  readonly masters: readonly NodeDefinition[];
  readonly workers: readonly NodeDefinition[];
  /** What all nodes share. Each node has it too, together with its own. */
  readonly host?: HostSettings;
  readonly hooks: Hooks;
  /** In the order in which they are installed. */
  readonly addons: readonly Addon[];
  readonly loadBalancer: LoadBalancer;
  readonly mirrors: Mirrors;
  /** undefined: nodes download from the projects, or from `mirrors`. */
  readonly pack?: Pack | undefined;
  /** Fingerprints of signing keys that stay valid past their date, 40 uppercase hex digits each. */
  readonly acceptExpiredKeys?: readonly string[] | undefined;
  /** undefined: nodes connect directly. */
  readonly proxy: Proxy | undefined;
  /** CAs that nodes trust in addition to those of their operating system. */
  readonly trustedCAs: readonly TrustedCA[];
  /** Public age keys, sorted. Empty if the secrets are not kept in Git. */
  readonly recipients: readonly string[];
  /** undefined: only users take snapshots. */
  readonly snapshots: Snapshots | undefined;
  /** undefined: only hakube adds nodes. */
  readonly autoscaling: Autoscaling | undefined;
  readonly kubeadm: KubeadmOverrides;
  /** The running cluster is from a release in which `taints: []` below `kubeadm` had no effect. */
  readonly ignoresEmptyTaints?: true;
  /** Sorted by flag. */
  readonly apiServerFiles: readonly ApiServerFile[];
  /** `script` is its path as it is written, and `seconds` its time limit. */
  readonly applicationCheck?: {
    readonly script: string;
    readonly text: string;
    readonly seconds: number;
  } | undefined;
  /** Preflight checks whose problems are ignored. */
  readonly ignorePreflight: readonly string[];
  /** The files that it names, and that a render copies. A chart has many. */
  readonly copiedFiles?: readonly (FileReference & { readonly copy: Uint8Array })[];
  /** The definition as it was written, but with the names of all nodes. */
  readonly input: DefinitionInput;
}

/** The versions of the programs on the nodes. */
export type Versions = Pick<
  ClusterDefinition,
  "kubernetesVersion" | "etcdVersion" | "containerdVersion"
>;

/** The settings of a bundled pod network that are not defaults. */
export type PodNetwork = {
  readonly version?: string;
  /** Lowercase hex. */
  readonly sha256?: string;
  readonly networkPolicies?: true;
  readonly encryption?: "wireguard";
  readonly replaceKubeProxy?: true;
  readonly values?: JsonObject;
};

/** A file that a flag of the API server names. */
export interface ApiServerFile {
  readonly flag: string;
  /** As written in the definition. */
  readonly reference: string;
  /** Ends with a line feed. */
  readonly text: string;
}

export interface Endpoint {
  /** An IP address, without brackets, or a DNS name. */
  readonly host: string;
  readonly port: number;
}

/** The load balancer at `masterLoadBalancerAddress`. */
export type LoadBalancer =
  /** Not managed by hakube. */
  | { readonly type: "external" }
  /** A proxy on each node, which forwards to API servers that are ready. */
  | { readonly type: "local" }
  /** keepalived on the masters: a virtual IP that moves to a master whose API server is ready (VRRP). */
  | {
    readonly type: "keepalived";
    /** undefined: the interface that has privateIP. */
    readonly interface: string | undefined;
    /** 1 to 255, unique among the VRRP groups of the network. */
    readonly virtualRouterId: number;
  };

/** The forward proxy that nodes use for downloads. */
export interface Proxy {
  /** For example `http://proxy.example:3128`; undefined: connect directly. */
  readonly http: string | undefined;
  readonly https: string | undefined;
  /** Hosts, `.domains`, addresses and ranges that bypass the proxy, as written. */
  readonly noProxy: readonly string[];
}

export interface TrustedCA {
  /** Name of its file on the nodes: `site-ca` for `./ca/site-ca.pem`. Unique in the list. */
  readonly name: string;
  /** Only PEM certificates, with a final line feed. */
  readonly pem: string;
}

/** `dnf` stands for Red Hat Enterprise Linux and its relatives, `apt` for Debian and Ubuntu. */
export type PackageManager = "apt" | "dnf";

export interface NodeDefinition {
  readonly role: "master" | "worker";
  readonly nodeName: string;
  readonly privateIP: string;
  /** In a dual-stack cluster `privateIP`, which is the IPv4 address, and the IPv6 address. Otherwise only `privateIP`. */
  readonly privateIPs: readonly string[];
  readonly publicIP: string;
  readonly ssh: SshSettings;
  readonly packageManager: PackageManager;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** Masters only: remove the control-plane taint. */
  readonly schedulable: boolean;
  /** Overrides the settings that all kubelets share. */
  readonly kubeletConfiguration?: JsonObject;
  readonly host?: HostSettings;
  /** It stands for the machines that join with the output of `hakube user-data`. */
  readonly joinsItself?: true;
}

export interface Taint {
  readonly key: string;
  /** Empty if the taint has no value. */
  readonly value: string;
  readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
  /** The node joins with it, and hakube neither adds nor removes it later. */
  readonly onlyAtJoin?: true;
}

export interface SshSettings {
  /** The destination, as in `ssh HOST`. */
  readonly host: string;
  /** undefined, here and for the next two: use `~/.ssh/config`, then the default. */
  readonly port: number | undefined;
  readonly user: string | undefined;
  /** `[user@]host[:port]`, several separated by commas, nearest first. `none`: connect directly. */
  readonly jumpHost: string | undefined;
  /** Path of a private key as written, `~` not expanded. undefined: the agent's keys, then the default keys. */
  readonly loginKey: string | undefined;
  /** Public host key, as in known_hosts: `ssh-ed25519 AAAA...`. */
  readonly hostKey: string | undefined;
}

/** A bash script: one that comes with hakube, or the user's own file. */
export interface Hook {
  /** As written in the definition. */
  readonly reference: string;
  readonly source: "bundled" | "file";
  /** The content of the file; empty for a bundled hook. */
  readonly text: string;
}

export interface Hooks {
  /** `external`: a cloud-controller-manager will initialize the nodes. */
  readonly cloudProvider: "external" | undefined;
  /** Path of the cloud configuration, as written. It may contain secrets: `install` reads it, `render` does not. */
  readonly cloudProviderConfig: string | undefined;
  readonly preinstall: Hook | undefined;
  readonly networkProvider: Hook;
  readonly cloudControllerManager: Hook | undefined;
  readonly postinstall: Hook | undefined;
}

/** A chart or a manifest that hakube keeps in the cluster. */
export interface Addon {
  readonly name: string;
  readonly kind: "chart" | "manifest";
  readonly source: AddonSource;
  readonly namespace: string;
  /** The CA and the login for the server of its source; undefined if it has neither. */
  readonly access: Pick<Mirror, "ca" | "credentialsFile"> | undefined;
  /** Those that are in the definition itself. Empty for a manifest. */
  readonly values: JsonObject;
  /** In the order in which Helm merges them. */
  readonly valuesFiles: readonly { readonly reference: string; readonly text: string }[];
  /** Path as written. `apply` reads it, `render` does not. */
  readonly secretFile: string | undefined;
  /** undefined: the definition does not say which images it needs. */
  readonly images: readonly string[] | undefined;
  readonly once: boolean;
  /** Whether its first installation overlaps with those of its neighbors that have this too. */
  readonly parallel: boolean;
  readonly wait: boolean;
  readonly skipSchemaValidation: boolean;
  readonly timeoutSeconds: number;
}

export type AddonSource =
  | { readonly from: "url"; readonly url: string; readonly sha256: string }
  | { readonly from: "repository"; readonly sha256: string } & NamedChart
  | { readonly from: "manifest-files"; readonly reference: string } & ManifestFiles
  | { readonly from: "objects"; readonly objects: readonly JsonObject[] }
  | { readonly from: "manifest-file"; readonly reference: string; readonly text: string }
  | { readonly from: "chart-files"; readonly reference: string; readonly files: ChartFiles };

/** A chart in a Helm repository or an OCI registry. */
export interface NamedChart {
  /** Without a slash at the end. */
  readonly repository: string;
  readonly name: string;
  readonly version: string;
}

/** What kubectl reads from a directory. */
export interface ManifestFiles {
  /** By their path below a directory that has all of them, sorted. A kustomization can name files above its own. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The directory that kustomize builds, as such a path; undefined if the files are plain manifests. */
  readonly kustomization: string | undefined;
}

/** The files of a chart's directory by their path in it, or an archive under the empty path. */
export type ChartFiles = ReadonlyMap<string, Uint8Array>;

/** The path of an archive among the files of a chart. */
export const archivePath = "";

export interface Mirror {
  /** Without a trailing slash. */
  readonly url: string;
  /** OpenPGP fingerprint of the repository's key, 40 uppercase hex digits. */
  readonly keyFingerprint: string | undefined;
  /** Lowercase hex by architecture (`amd64`, `arm64`), or under `any`. */
  readonly sha256: Readonly<Record<string, string>>;
  /** PEM of the CA that signed the server's certificate; undefined: a CA that the nodes already trust. */
  readonly ca: string | undefined;
  /** Path of a file with `user:password`, as written. `install` reads it, `render` does not. */
  readonly credentialsFile: string | undefined;
}

export interface Mirrors {
  readonly kubernetesPackages: Mirror | undefined;
  readonly containerdPackages: Mirror | undefined;
  readonly etcdReleases: Mirror | undefined;
  /** Helm installs add-ons, and renders the manifest of networks that are published as a chart. */
  readonly helmReleases: Mirror | undefined;
  /** By name of the pod network or the add-on, for example `flannel`. */
  readonly manifests: Readonly<Record<string, Mirror>>;
  /** By registry, for example `registry.k8s.io`. */
  readonly images: Readonly<Record<string, Mirror>>;
}

/** The file of `hakube pack`, which the masters serve to the nodes. */
export interface Pack {
  /** As written. Only commands that upload it read it. */
  readonly file: string;
  /** Lowercase hex. */
  readonly sha256: string;
  /** Where `hakube pack` downloads: the definition's `mirrors` as written. A spec has only those that nodes use. */
  readonly packedFrom: Mirrors;
}

/** Snapshots of etcd that the masters take on a schedule. */
export interface Snapshots {
  readonly everySeconds: number;
  /** The number of snapshots in the bucket. */
  readonly keep: number;
  /** The public key that encrypts them: `age1…`. */
  readonly recipient: string;
  readonly s3: {
    /** The bucket, without a trailing slash. */
    readonly url: string;
    readonly region: string;
    /** PEM of the CA that signed the server's certificate; undefined: a CA that the nodes already trust. */
    readonly ca: string | undefined;
    /** Path of a file with `access key:secret key`, as written. `install` reads it, `render` does not. */
    readonly credentialsFile: string;
  };
}

/** Workers that join by themselves, with the output of `hakube user-data`. */
export interface Autoscaling {
  /** The names of these workers start with it, and those of no other node. */
  readonly namePrefix: string;
  readonly packageManager: PackageManager;
}

/** Documents that are merged over hakube's own. They contain no settings that hakube controls. */
export interface KubeadmOverrides {
  readonly clusterConfiguration: JsonObject;
  readonly initConfiguration: JsonObject;
  readonly joinConfiguration: JsonObject;
  readonly kubeletConfiguration: JsonObject;
  readonly kubeProxyConfiguration: JsonObject;
  readonly ignorePreflightErrors: readonly string[];
}

export type JsonValue =
  | null
  | boolean
  | number
  | string
  | readonly JsonValue[]
  | { readonly [key: string]: JsonValue };
export type JsonObject = { readonly [key: string]: JsonValue };

/** Returns all nodes in the order of the definition, masters first. */
export function allNodes(definition: ClusterDefinition): NodeDefinition[] {
  return [...definition.masters, ...definition.workers];
}

/** Whether nodes, pods and services have IPv6 addresses. They may have IPv4 addresses too. */
export function usesIpv6({ podNetworkCIDR }: Pick<ClusterDefinition, "podNetworkCIDR">): boolean {
  return podNetworkCIDR.includes(":");
}

/** The master whose own address is that of the API. Such a cluster has no load balancer. */
export function masterWithApiAddress(
  { masters, masterLoadBalancerAddress: { host } }: ClusterDefinition,
): NodeDefinition | undefined {
  return masters.find(({ privateIP, publicIP }) => host === privateIP || host === publicIP);
}

/** The names of these nodes. */
export function namesOf(nodes: readonly Pick<NodeDefinition, "nodeName">[]): string[] {
  return nodes.map(({ nodeName }) => nodeName);
}
