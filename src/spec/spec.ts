import type { Release } from "../catalog/kubernetes.ts";
import type {
  ClusterDefinition,
  Mirror,
  NodeDefinition,
} from "../definition/cluster_definition.ts";

/** Everything that a definition means for its cluster. `clusterSpec` makes the same spec from the same definition. */
export interface ClusterSpec {
  readonly definition: ClusterDefinition;
  readonly release: Release;
  readonly cas: readonly CASpec[];
  readonly certificates: readonly CertificateSpec[];
  /** Masters first, in the definition's order. */
  readonly nodes: readonly NodeSpec[];
}

/** Everything that one node gets. */
export interface NodeSpec {
  readonly node: NodeDefinition;
  /** Files without secrets, which are part of the boot script. */
  readonly files: readonly FileSpec[];
  /** Files that are sent in the bundle. */
  readonly secrets: readonly SecretSpec[];
}

/** The spec for the node with this name. @throws Error if there is none */
export function getNodeSpec({ nodes }: ClusterSpec, nodeName: string): NodeSpec {
  const found = nodes.find(({ node }) => node.nodeName === nodeName);
  if (found === undefined) throw new Error(`no plan for node "${nodeName}"`);
  return found;
}

/** A file without secrets that a boot script writes. */
export interface FileSpec {
  /** The step that writes it, as in `lib/steps/`; `upgrade` stands for scripts that run `kubeadm upgrade`. */
  readonly step: string;
  /** Absolute, on the node. */
  readonly path: string;
  readonly mode: `0${number}`;
  /** Ends with a line feed, unless it is empty. */
  readonly content: string;
  /** The file of the user that it is a copy of, as written in the definition. */
  readonly reference?: string;
}

/** A file that is sent to one node in the bundle, next to the script but never as part of it. */
export interface SecretSpec {
  readonly source: SecretSource;
  /** Below the bundle's `secrets/`, for example `etc/kubernetes/pki/ca.key`. */
  readonly bundlePath: string;
  /** Where a step installs it. If undefined, it is only used from the bundle and deleted with it. */
  readonly installAs: InstalledSecret | undefined;
}

export interface InstalledSecret {
  /** The step that installs it, as in `lib/steps/`. */
  readonly step: "mirror" | "packages" | "containerd" | "pki" | "snapshots" | "host-settings";
  /** Absolute, on the node. */
  readonly path: string;
  readonly mode: `0${number}`;
  readonly owner: "root" | "etcd";
}

/** Where the content of a bundled file comes from. */
export type SecretSource =
  /** A file in the assets directory, relative to it. */
  | { readonly kind: "asset"; readonly path: string }
  /** The certificate of the Kubernetes CA that issues certificates: the first one in `pki/kubernetes/ca.crt`. */
  | { readonly kind: "signing-ca" }
  /** The API server's EncryptionConfiguration, with the key from `pki/kubernetes/encryption.key`. */
  | { readonly kind: "encryption-config" }
  /** A kubeconfig for `kubeadm join`, with a short-lived certificate for this node's name. */
  | { readonly kind: "discovery"; readonly nodeName: string }
  /** The kubelet's key, and the certificate by which API servers recognize the node. */
  | { readonly kind: "node-certificate"; readonly node: NodeDefinition }
  /** The certificate and the key with which a master serves the pack. */
  | { readonly kind: "mirror-certificate"; readonly node: NodeDefinition }
  /** The login to the masters' mirrors, with the password from the assets. */
  | { readonly kind: "pack-login" } & MirrorLogin
  /** The user's configuration file for the cloud provider. */
  | { readonly kind: "cloud-config" }
  /** The user's secret file for an add-on. */
  | { readonly kind: "addon-file"; readonly addon: string }
  /** A `secretFile` of the key `host`. */
  | { readonly kind: "host-file"; readonly reference: string }
  /** The configuration of curl for the bucket with the snapshots. */
  | { readonly kind: "s3-configuration"; readonly credentialsFile: string }
  /** The login for a mirror from the user's credentials file, in the format of curl, apt, dnf or containerd. */
  | { readonly kind: "curl-login"; readonly credentialsFile: string; readonly url: string }
  | { readonly kind: "dnf-login"; readonly credentialsFile: string; readonly url: string }
  | {
    readonly kind: "kubelet-login";
    readonly registries: readonly (Mirror & { readonly name: string })[];
  }
  | { readonly kind: "apt-login"; readonly credentialsFile: string; readonly url: string }
  | {
    readonly kind: "registry-login";
    readonly credentialsFile: string;
    readonly url: string;
    readonly registry: string;
    /** For containerd's `conf.d` instead of `hosts.toml`. */
    readonly isForCri?: true;
  };

/** The login to the masters' mirrors, in the format of one program. */
export type MirrorLogin =
  | { readonly format: "curl" | "dnf" | "nginx" }
  | { readonly format: "apt"; readonly urls: readonly string[] }
  | { readonly format: "containerd"; readonly urls: readonly string[]; readonly registry: string };

export type CAName = "etcd" | "kubernetes" | "front-proxy";

/** A CA. Only `hakube rotate ca` replaces it. Paths are relative to the assets directory. */
export interface CASpec {
  readonly name: CAName;
  readonly commonName: string;
  readonly validityHours: number;
  readonly certificatePath: string;
  readonly keyPath: string;
}

/** A leaf certificate. It is renewed when it expires soon, or when this spec or the CA has changed. */
export interface CertificateSpec {
  readonly ca: CAName;
  readonly certificatePath: string;
  readonly keyPath: string;
  readonly commonName: string;
  readonly organization: string | undefined;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly usages: readonly ("serverAuth" | "clientAuth")[];
  readonly validityHours: number;
}

/** Paths of the files in the assets directory, relative to it. */
export const assetPaths = {
  kubernetesCA: "pki/kubernetes/ca.crt",
  kubernetesCAKey: "pki/kubernetes/ca.key",
  serviceAccountKey: "pki/kubernetes/sa.key",
  serviceAccountPublicKey: "pki/kubernetes/sa.pub",
  encryptionKey: "pki/kubernetes/encryption.key",
  knownHosts: "known_hosts",
  manifest: "manifest.json",
  cluster: "cluster.json",
  gitignore: ".gitignore",
  lock: ".lock",
} as const;

/** Path of the SSH key for a node in the assets directory. The public key has the suffix `.pub`. */
export function sshKeyPath(definition: ClusterDefinition, nodeName: string): string {
  return `${definition.sshKeysDir}/${nodeName}_ed25519`;
}

/** Path of a node's boot script in the assets directory. */
export function scriptPath(definition: ClusterDefinition, nodeName: string): string {
  return `${definition.scriptsDir}/${nodeName}.sh`;
}

/** Path of a file that all boot scripts share, such as `lib/run.sh`, in the assets directory. */
export function sharedScriptPath(definition: ClusterDefinition, name: string): string {
  return `${definition.scriptsDir}/${name}`;
}

/** Where the launcher unpacks the bundle on the node: in memory that is never swapped out. */
export const bundleDirectory = "/run/hakube/bundle";
