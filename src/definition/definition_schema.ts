import * as z from "zod";
import { addonSchema } from "./keys/addon_keys.ts";
import { apiServerFilesSchema } from "./keys/api_server_keys.ts";
import { applicationCheckSchema } from "./keys/application_check_keys.ts";
import { etcdSchema } from "./keys/etcd_keys.ts";
import { object, optional, required } from "./keys/key.ts";
import { mirrorsSchema, packExample, packSchema } from "./keys/mirror_keys.ts";
import * as nested from "./keys/nested_keys.ts";
import { loginKeys, nodeSchema, systemKeys } from "./keys/node_keys.ts";
import { podNetworkSchema } from "./keys/pod_network_keys.ts";
import { text } from "./text_formats.ts";
import { file } from "./keys/file_key.ts";

/** The smallest `podNetworkMTU`, in bytes. IPv6 needs it. */
export const minimumPodMtu = 1280;

const clusterKeys = {
  $schema: optional(text("schema-reference"), {
    meaning: "JSON Schema for your editor. hakube ignores it.",
    example: "./hakube.schema.json",
  }),
  definitionVersion: optional(z.literal(1), {
    meaning: "Version of the definition format.",
    default: 1,
  }),
  clusterName: optional(text("cluster-name"), {
    meaning: "Name of the cluster in kubeconfigs and assets.",
    default: "kubernetes",
    example: "production",
    fixed: true,
  }),
  masters: required(z.array(nodeSchema), {
    meaning: "The masters. Use an odd number: 3 tolerate the loss of 1, and 5 the loss of 2. Two " +
      "masters need `--allow-two-masters`.",
    example: [{ nodeName: "master0", privateIP: "10.20.0.10" }],
  }),
  workers: optional(z.array(nodeSchema), {
    meaning: "The workers.",
    example: [{ nodeName: "worker0", privateIP: "10.20.0.20" }],
  }),
  masterLoadBalancerAddress: required(text("endpoint"), {
    meaning: "Address of the load balancer for the API servers. Nodes and users must be able to " +
      "reach it. The default port is 6443. Leave it out if `loadBalancer.type` is `local`.",
    otherwise: "the address of the master, if there is only one",
    example: "kube.example.com:6443",
  }),
  masterFQDNs: optional(z.array(text("host")), {
    meaning: "Additional names and addresses for the certificate of the API server.",
    example: ["kube.internal.example.com", "203.0.113.9"],
  }),
  loadBalancer: optional(nested.loadBalancerSchema, {
    meaning: "The load balancer at `masterLoadBalancerAddress`.",
    otherwise: "see `loadBalancer.type`",
    example: { type: "keepalived", interface: "eth0" },
  }),
};

const versionKeys = {
  kubernetesVersion: optional(text("version"), ({ minors, recommended }) => ({
    meaning: `Version of Kubernetes, from ${minors.at(0)} to ${minors.at(-1)}. Without it, a ` +
      "running cluster [keeps its version](../updating.md#your-cluster-keeps-its-versions).",
    default: recommended,
    example: "1.36.8",
  })),
  etcdVersion: optional(text("version"), {
    meaning:
      "Version of etcd. If hakube does not know its SHA-256, set `mirrors.etcdReleases.sha256`.",
    otherwise: "depends on `kubernetesVersion`",
    example: "3.6.14",
  }),
  containerdVersion: optional(text("package-version"), {
    meaning:
      "Version of containerd, 2.0.0 or newer. Without a [revision](../upgrade.md#install-a-new-revision-of-containerd), each node keeps the one that it has.",
    otherwise: "depends on `kubernetesVersion`",
    example: "2.4.2",
  }),
  helmVersion: optional(z.literal([3, 4]), {
    meaning: "Major version of the Helm that masters download for charts.",
    otherwise:
      "4; but 3 with `mirrors.helmReleases`, and in a cluster that has used it, until its next minor upgrade",
    example: 4,
  }),
  dockerVersion: optional(text("docker-version"), {
    meaning: "Ignored, with a warning. Kubernetes uses containerd.",
    example: "20.10",
  }),
};

const networkKeys = {
  podNetwork: optional(podNetworkSchema, {
    meaning: "The pod network, its version and its settings. See [networks.md](../networks.md).",
    otherwise: "flannel",
    example: { version: "0.28.11", networkPolicies: true },
  }),
  podNetworkCIDR: optional(text("cidr"), {
    meaning: "Address range for pods, with a prefix from /8 to /24. Each node gets a /24. " +
      "See [IPv6](../networks.md#ipv6-and-dual-stack).",
    default: "10.32.0.0/12",
    example: "10.244.0.0/16",
    fixed: true,
  }),
  podNetworkMTU: optional(z.int().min(minimumPodMtu).max(65_000), {
    meaning:
      "Largest packet between pods, in bytes. Set it to 50 less (with IPv6 70) than the MTU of " +
      "the network between the nodes, if that is smaller than the MTU of their interfaces.",
    otherwise: "50 less than the MTU of the nodes' interfaces",
    example: 1350,
    fixed: true,
  }),
  serviceCIDR: optional(text("cidr"), {
    meaning: "Address range for services, with a prefix from /12 to /28.",
    default: "10.96.0.0/12",
    example: "10.96.0.0/16",
    fixed: true,
  }),
  dnsDomain: optional(text("dns-domain"), {
    meaning: "DNS domain for services.",
    default: "cluster.local",
    fixed: true,
  }),
};

const securityKeys = {
  encryptionAtRest: optional(z.boolean(), {
    meaning: "Encrypt Secrets in etcd (secretbox). The key is in the assets.",
    default: true,
    example: false,
    fixed: "after it was `true`",
  }),
  audit: optional(z.boolean(), {
    meaning: "Write an audit log on the masters, at the level Metadata. It is kept for 30 days.",
    default: true,
    example: false,
  }),
  recipients: optional(z.array(text("age-recipient")).max(100), {
    meaning:
      "Public age keys of the people and CI jobs that manage the cluster. hakube keeps the " +
      "secrets of the assets in one file for Git, encrypted for these keys. " +
      "See [team.md](../team.md).",
    example: [nested.snapshotsExample.recipient],
  }),
  etcdCACertExpiry: optional(text("duration"), {
    meaning: "Lifetime of the etcd CA: at least one year. More than ten years cause a warning.",
    // Ten years, like the CAs of kubeadm.
    default: "87600h",
    example: "43800h",
  }),
  etcdCACommonName: optional(text("common-name"), {
    meaning: "Common name of the etcd CA.",
    default: "etcd-ca",
  }),
  etcdClientCommonName: optional(text("common-name"), {
    meaning: "Common name of the certificates that the API servers use for etcd.",
    default: "etcd-client",
  }),
};

const directoryKeys = {
  etcdPKIDir: optional(text("directory"), {
    meaning: "Directory for the certificates of etcd.",
    default: "pki/etcd",
  }),
  sshKeysDir: optional(text("directory"), {
    meaning: "Directory for the cluster's SSH keys.",
    default: "pki/ssh",
  }),
  scriptsDir: optional(text("directory"), {
    meaning: "Directory for the boot scripts.",
    default: "scripts",
  }),
};

const etcd = optional(etcdSchema, {
  meaning: "Settings of etcd. See [etcd.md](../etcd.md).",
  example: { quotaBytes: "8Gi", metrics: true },
});

const snapshots = optional(nested.snapshotsSchema, {
  meaning:
    "Back up etcd to S3. The masters take turns. See [backup.md](../backup.md#back-up-etcd-to-s3).",
  example: nested.snapshotsExample,
});

const autoscaling = optional(nested.autoscalingSchema, {
  meaning: "Let new workers join by themselves. See [clouds.md](../clouds.md).",
  example: { namePrefix: "auto-" },
});

const addons = optional(z.array(addonSchema), {
  meaning: "Helm charts and manifests that hakube installs in this order, and keeps up to date. " +
    "See [addons.md](../addons.md).",
  example: [{ name: "web", manifest: "./web.yaml" }],
});

const hooks = optional(nested.hooksSchema, {
  meaning: "Bash scripts that run on the nodes. Write the name of a bundled hook, or a path " +
    'with a "/", relative to the definition. See [hooks.md](../reference/hooks.md).',
  otherwise: "only `hooks.networkProvider`",
  example: { networkProvider: "calico", postinstall: "./hooks/report.sh" },
});

const siteKeys = {
  proxy: optional(nested.proxySchema, {
    meaning: "The proxy that nodes use to download packages, files and images. " +
      "See [air-gapped.md](../air-gapped.md).",
    example: { http: "http://proxy.example:3128", https: "http://proxy.example:3128" },
  }),
  trustedCAs: optional(z.array(file("certificates")), {
    meaning: "PEM files with CAs that the nodes trust in addition to those of their operating " +
      "system. Paths are relative to the definition.",
    example: ["./certificates/site-ca.pem"],
  }),
};

const mirrors = optional(mirrorsSchema, {
  meaning: "Your own servers for packages, archives, manifests and images, for example at an " +
    "air-gapped site. Each mirror is a URL, or an object with `url` and more keys. " +
    "See [air-gapped.md](../air-gapped.md).",
  otherwise: "the servers of the projects",
  example: {
    kubernetesPackages: "https://mirror.example/kubernetes",
    images: { "registry.k8s.io": "https://images.example:5000" },
  },
});

const pack = optional(packSchema, {
  meaning: "The file of `hakube pack`. The masters serve it to all nodes. Of `mirrors`, nodes " +
    "then use only checksums, fingerprints, and `images` for what the file lacks. " +
    "See [air-gapped.md](../air-gapped.md).",
  example: packExample,
});

const acceptExpiredKeys = optional(z.array(text("key-fingerprint")), {
  meaning: "Fingerprints of the keys of package repositories that hakube accepts after they have " +
    "expired. Signatures are still checked. A `pack` does not need this. " +
    "See [an expired key](../troubleshooting.md#the-signing-key-has-expired).",
  otherwise: "none",
  example: ["0123456789ABCDEF0123456789ABCDEF01234567"],
});

const kubeadmKeys = {
  kubeadm: optional(nested.kubeadmSchema, {
    meaning: "Settings for kubeadm, merged into those of hakube: objects are merged, lists are " +
      "replaced, arguments and volumes are merged by `name`. An empty key changes nothing. Nodes " +
      "keep their own taints, and API servers the plugin `NodeRestriction`. You cannot change " +
      "settings that hakube controls. hakube checks keys, types, flags, feature gates and " +
      "admission plugins for your version of Kubernetes. See [customize.md](../customize.md).",
    example: { kubeletConfiguration: { maxPods: 200 } },
  }),
  apiServerFiles: optional(apiServerFilesSchema, {
    meaning: "Files for flags of the API server, relative to the definition. They become part of " +
      "the boot scripts, so they must not contain secrets.",
    example: { "audit-policy-file": "./audit.yaml" },
  }),
  applicationCheck: optional(applicationCheckSchema, {
    meaning:
      "A check that must pass before the first node of an upgrade, a rollback or a reboot, and after each one.",
    example: { script: "./check.sh", timeout: "30m" },
  }),
  ignorePreflight: optional(z.array(text("preflight-id")), {
    meaning: "Checks of `hakube preflight` whose problems are listed, but do not stop an " +
      "installation. See [preflight.md](../reference/preflight.md).",
    example: ["etcd-disk", "memory"],
  }),
};

/** The top-level keys, by their section in the reference. */
export const sections = {
  "Cluster": clusterKeys,
  "Versions": versionKeys,
  "Pod and service networks": networkKeys,
  "SSH": loginKeys,
  "Operating system": systemKeys,
  "Security": securityKeys,
  "Add-ons": { addons },
  "etcd": { etcd },
  "Backup": { snapshots },
  "Autoscaling": { autoscaling },
  "Directories in the assets": directoryKeys,
  "Hooks and cloud provider": { hooks },
  "Proxy and trusted CAs": siteKeys,
  "Mirrors": { mirrors, pack, acceptExpiredKeys },
  "kubeadm and preflight checks": kubeadmKeys,
};

/** Turns `A | B` into `A & B`. */
type All<Parts> = (Parts extends unknown ? (part: Parts) => void : never) extends
  (all: infer Whole) => void ? Whole
  : never;

const shape: All<typeof sections[keyof typeof sections]> = Object.assign(
  {},
  ...Object.values(sections),
);

/**
 * The schema of a cluster definition after `expandDefinition`: keys, types and formats. `checks/` has the rules that concern several values
 * or the world outside; `complete_definition.ts` applies the defaults afterwards.
 */
export const definitionSchema = object(shape);

const writtenNodes = z.array(
  z.union([text("node-address"), nodeSchema.partial({ nodeName: true })]),
);

/** The schema of a definition before `expandDefinition`, for editors. */
export const writtenDefinitionSchema = definitionSchema.partial({ masterLoadBalancerAddress: true })
  .extend({
    masters: required(writtenNodes, clusterKeys.masters.notes),
    workers: optional(writtenNodes, clusterKeys.workers.notes),
  });

/** A definition as written, after the schema has accepted it. */
export type DefinitionInput = z.infer<typeof definitionSchema>;

/** A node as written, after the schema has accepted it. */
export type NodeInput = z.infer<typeof nodeSchema>;

/** `mirrors` as written, after the schema has accepted it. */
export type MirrorsInput = z.infer<typeof mirrorsSchema>;

/** One checksum for all architectures, or one for each. */
export type Sha256Input = string | Readonly<Record<string, string | undefined>>;

/** Any one mirror, as written. */
export type MirrorInput = string | {
  readonly url: string;
  readonly keyFingerprint?: string | undefined;
  readonly sha256?: Sha256Input | undefined;
  readonly ca?: string | undefined;
  readonly credentialsFile?: string | undefined;
};
