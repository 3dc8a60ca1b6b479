import { z } from "zod";
import { text } from "./text_formats.ts";

/** SSH settings of the cluster. A node can override them. */
const loginShape = {
  sshJumpHost: text("ssh-jump-host").optional(),
  sshPort: z.int().min(1).max(65535).optional(),
  sshLoginUser: text("ssh-user").optional(),
  sshLoginKey: text("key-path").optional(),
};

/** The smallest `podNetworkMTU`, in bytes. IPv6 needs it. */
export const minimumPodMtu = 1280;

const packageManager = z.enum(["apt", "dnf"]).optional();

const taintSchema = z.strictObject({
  key: text("label-key"),
  value: text("label-value").optional(),
  effect: z.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]),
});

/** A master or a worker. */
const nodeSchema = z.strictObject({
  nodeName: text("node-name"),
  privateIP: text("node-address"),
  publicIP: text("ip-address").optional(),
  sshHost: text("ssh-host").optional(),
  sshHostKey: text("ssh-host-key").optional(),
  ...loginShape,
  packageManager,
  labels: z.record(text("label-key"), text("label-value")).optional(),
  taints: z.array(taintSchema).optional(),
  schedulable: z.boolean().optional(),
});

const sha256 = z.union([
  text("sha256"),
  z.strictObject({ amd64: text("sha256").optional(), arm64: text("sha256").optional() }),
]);

/** The CA of the server, and a file with `user:password`. */
const access = { ca: text("key-path").optional(), credentialsFile: text("key-path").optional() };

/** A package repository. Packages are signed, so the key is pinned. */
const packagesMirror = z.union([
  text("url"),
  z.strictObject({
    url: text("url"),
    keyFingerprint: text("key-fingerprint").optional(),
    ...access,
  }),
]);

/** A server of archives. They are not signed, so the checksums are pinned. */
const archivesMirror = z.union([
  text("url"),
  z.strictObject({ url: text("url"), sha256: sha256.optional(), ...access }),
]);

const manifestMirror = z.union([
  text("url"),
  z.strictObject({ url: text("url"), sha256: text("sha256").optional(), ...access }),
]);

const registryMirror = z.union([text("url"), z.strictObject({ url: text("url"), ...access })]);

/** `mirrors`, as written. */
const mirrorsSchema = z.strictObject({
  kubernetesPackages: packagesMirror.optional(),
  containerdPackages: packagesMirror.optional(),
  etcdReleases: archivesMirror.optional(),
  helmReleases: archivesMirror.optional(),
  manifests: z.record(text("manifest-name"), manifestMirror).optional(),
  images: z.record(text("registry"), registryMirror).optional(),
});

const document = z.record(z.string(), z.unknown()).optional();

const hooksSchema = z.strictObject({
  preinstall: text("hook-reference").nullable().optional(),
  cloudProvider: text("cloud-provider").nullable().optional(),
  cloudProviderConfig: text("key-path").nullable().optional(),
  // checkHooks() rejects null and explains why.
  networkProvider: text("hook-reference").nullable().optional(),
  cloudControllerManager: text("hook-reference").nullable().optional(),
  postinstall: text("hook-reference").nullable().optional(),
});

const kubeadmSchema = z.strictObject({
  clusterConfiguration: document,
  initConfiguration: document,
  joinConfiguration: document,
  kubeletConfiguration: document,
  kubeProxyConfiguration: document,
  ignorePreflightErrors: z.array(text("preflight-check")).optional(),
});

const loadBalancerSchema = z.strictObject({
  type: z.enum(["external", "keepalived", "local"]).optional(),
  interface: text("interface").optional(),
  virtualRouterId: z.int().min(1).max(255).optional(),
});

const proxySchema = z.strictObject({
  http: text("proxy-url").optional(),
  https: text("proxy-url").optional(),
  // All of them go into one environment variable.
  noProxy: z.array(text("no-proxy")).max(200).optional(),
});

const snapshotsSchema = z.strictObject({
  every: text("duration").optional(),
  keep: z.int().min(1).max(500).optional(),
  recipient: text("age-recipient"),
  s3: z.strictObject({
    url: text("url"),
    region: text("s3-region").optional(),
    ca: access.ca,
    credentialsFile: text("key-path"),
  }),
});

/**
 * The schema of a cluster definition after `expandDefinition`: keys, types and formats. `checks/` has the rules that concern several values
 * or the world outside; `complete_definition.ts` applies the defaults afterwards.
 */
export const definitionSchema = z.strictObject({
  $schema: text("schema-reference").optional(),
  definitionVersion: z.literal(1).optional(),
  clusterName: text("cluster-name").optional(),
  masterFQDNs: z.array(text("host")).optional(),
  masterLoadBalancerAddress: text("endpoint"),
  ...loginShape,
  packageManager,
  dockerVersion: text("docker-version").optional(),
  kubernetesVersion: text("version").optional(),
  etcdVersion: text("version").optional(),
  containerdVersion: text("version").optional(),
  etcdPKIDir: text("directory").optional(),
  etcdCACommonName: text("common-name").optional(),
  etcdClientCommonName: text("common-name").optional(),
  etcdCACertExpiry: text("duration").optional(),
  sshKeysDir: text("directory").optional(),
  scriptsDir: text("directory").optional(),
  podNetworkCIDR: text("cidr").optional(),
  podNetworkMTU: z.int().min(minimumPodMtu).max(65_000).optional(),
  serviceCIDR: text("cidr").optional(),
  dnsDomain: text("dns-domain").optional(),
  masters: z.array(nodeSchema),
  workers: z.array(nodeSchema).optional(),
  hooks: hooksSchema.optional(),
  loadBalancer: loadBalancerSchema.optional(),
  proxy: proxySchema.optional(),
  trustedCAs: z.array(text("key-path")).optional(),
  mirrors: mirrorsSchema.optional(),
  encryptionAtRest: z.boolean().optional(),
  audit: z.boolean().optional(),
  snapshots: snapshotsSchema.optional(),
  autoscaling: z.strictObject({ namePrefix: text("name-prefix") }).optional(),
  kubeadm: kubeadmSchema.optional(),
  ignorePreflight: z.array(text("preflight-id")).optional(),
});

const writtenNodes = z.array(
  z.union([text("node-address"), nodeSchema.partial({ nodeName: true })]),
);

/** The schema of a definition before `expandDefinition`, for editors. */
export const writtenDefinitionSchema = definitionSchema.partial({ masterLoadBalancerAddress: true })
  .extend({ masters: writtenNodes, workers: writtenNodes.optional() });

/** A definition as written, after the schema has accepted it. */
export type DefinitionInput = z.infer<typeof definitionSchema>;

/** A node as written, after the schema has accepted it. */
export type NodeInput = z.infer<typeof nodeSchema>;

/** `mirrors` as written, after the schema has accepted it. */
export type MirrorsInput = z.infer<typeof mirrorsSchema>;

/** Any one mirror, as written. */
export type MirrorInput = string | {
  readonly url: string;
  readonly keyFingerprint?: string | undefined;
  readonly sha256?: Sha256Input | undefined;
  readonly ca?: string | undefined;
  readonly credentialsFile?: string | undefined;
};

/** One checksum for all architectures, or one for each. */
export type Sha256Input = z.infer<typeof sha256>;
