import * as z from "zod";
import { defaultNetworkProvider } from "../hook_references.ts";
import { text } from "../text_formats.ts";
import { object, optional, required } from "./key.ts";
import { file } from "./file_key.ts";

/** The keys of `loadBalancer`. */
export const loadBalancerSchema = object({
  type: optional(z.enum(["external", "keepalived", "local"]), {
    meaning:
      "`local`: hakube installs a small load balancer on each node. `external`: your own load " +
      "balancer. `keepalived`: the masters share a virtual IP, which must be a free address in " +
      "their network. See [all options](../load-balancer.md).",
    otherwise: "`external` with `masterLoadBalancerAddress` or a single master, otherwise `local`",
    example: "keepalived",
  }),
  interface: optional(text("interface"), {
    meaning: "Network interface of the masters for the virtual IP. Only for `keepalived`.",
    otherwise: "the interface with `privateIP`",
    example: "eth0",
  }),
  virtualRouterId: optional(z.int().min(1).max(255), {
    meaning: "VRRP router ID, which must be unique in the network. Only for `keepalived`.",
    otherwise: "the last number of the virtual IP",
    example: 90,
  }),
});

/** The smallest value of `snapshots`. */
export const snapshotsExample = {
  // It has the form of a key, but a wrong checksum, so nothing is encrypted for it if someone pastes it.
  recipient: `age1${"x".repeat(58)}`,
  s3: { url: "https://s3.example/backups", credentialsFile: "./s3.login" },
};

const s3Schema = object({
  url: required(text("url"), {
    meaning:
      "URL of the bucket: `https://HOST/BUCKET` or `https://BUCKET.HOST`. It can end with a folder.",
    example: snapshotsExample.s3.url,
  }),
  region: optional(text("s3-region"), {
    meaning: "Region of the bucket. Many servers accept any region.",
    default: "us-east-1",
    example: "eu-central-1",
  }),
  ca: optional(file("certificates"), {
    meaning: "PEM file with the CA that signed the server's certificate.",
    otherwise: "the CAs that the masters trust",
    example: "./certificates/s3-ca.pem",
  }),
  credentialsFile: required(file("secret"), {
    meaning: "File with `access-key:secret-key` and mode 0600, next to the definition or in " +
      "`~/`. It does not become part of the assets.",
    example: snapshotsExample.s3.credentialsFile,
  }),
});

/** The keys of `snapshots`. By default, there are four a day, for a week. */
export const snapshotsSchema = object({
  every: optional(text("duration"), {
    meaning: "Time from one snapshot to the next, at least one hour.",
    default: "6h",
    example: "24h",
  }),
  keep: optional(z.int().min(1).max(500), {
    meaning: "Number of snapshots in the bucket. The masters delete older ones.",
    default: 28,
    example: 14,
  }),
  recipient: required(text("age-recipient"), {
    meaning: "Public key that encrypts the snapshots, from `age-keygen`. You need its secret key " +
      "to restore them.",
    example: snapshotsExample.recipient,
  }),
  s3: required(s3Schema, {
    meaning: "The bucket for the snapshots, on any server with the API of S3.",
    example: snapshotsExample.s3,
  }),
});

/** The keys of `autoscaling`. */
export const autoscalingSchema = object({
  namePrefix: required(text("name-prefix"), {
    meaning:
      "How the names of these workers start. Nodes in the definition cannot have such names.",
    example: "auto-",
  }),
});

const hook = file("hook").nullable();

/** The keys of `hooks`. */
export const hooksSchema = object({
  preinstall: optional(hook, {
    meaning: "Runs first on every node, at each installation. `aws` sets the host name that a " +
      "machine has in EC2.",
    example: "./hooks/time-server.sh",
  }),
  networkProvider: optional(hook, {
    meaning: "Installs the pod network: `flannel`, `calico`, `cilium`, `weave` or your own " +
      "script. Write `none` to install one yourself. See [networks.md](../networks.md).",
    // checkHooks() rejects null and explains why.
    allowed: "the name of a bundled hook or the path of a script",
    default: defaultNetworkProvider,
    example: "calico",
    fixed: true,
  }),
  cloudProvider: optional(text("cloud-provider").nullable(), {
    meaning: "Write `external` if a cloud-controller-manager initializes the nodes. " +
      "See [clouds.md](../clouds.md).",
    allowed: '"external" or null',
    example: "external",
    fixed: true,
  }),
  cloudProviderConfig: optional(file("secret").nullable(), {
    meaning: "Configuration of the cloud provider: a file with mode 0600. hakube " +
      "stores it as the Secret `cloud-config` in `kube-system`.",
    example: "./cloud.conf",
  }),
  cloudControllerManager: optional(hook, {
    meaning: "Installs the cloud-controller-manager: `aws` or your own script.",
    allowed: "the name of a bundled hook or the path of a script",
    example: "aws",
  }),
  postinstall: optional(hook, {
    meaning: "Runs last on every node, at each installation.",
    example: "./hooks/report.sh",
  }),
});

const example = "http://proxy.example:3128";

/** The keys of `proxy`. */
export const proxySchema = object({
  http: optional(text("proxy-url"), { meaning: "Proxy for http downloads.", example }),
  https: optional(text("proxy-url"), { meaning: "Proxy for https downloads.", example }),
  // All of them go into one environment variable.
  noProxy: optional(z.array(text("no-proxy")).max(200), {
    meaning: "Additional destinations that bypass the proxy. The /24 of each node, the pods and " +
      "the services always bypass it.",
    example: [".site.example", "10.60.0.0/16"],
  }),
});

const document = z.record(z.string(), z.unknown());

/** The keys of `kubeadm`. */
export const kubeadmSchema = object({
  clusterConfiguration: optional(document, {
    meaning: "Merged into `ClusterConfiguration`.",
    example: { apiServer: { extraArgs: [{ name: "event-ttl", value: "24h0m0s" }] } },
    fixed:
      "except for `apiServer`, `controllerManager`, `scheduler`, `certificateValidityPeriod`, `dns.disabled: true` and feature gates that kubeadm has removed",
  }),
  initConfiguration: optional(document, {
    meaning: "Merged into `InitConfiguration`, which all masters of a new cluster use.",
    example: { timeouts: { controlPlaneComponentHealthCheck: "8m0s" } },
    fixed: "except for `timeouts` and the flags of kubelets",
  }),
  joinConfiguration: optional(document, {
    meaning: "Merged into `JoinConfiguration`, which workers and later masters use.",
    example: { timeouts: { kubernetesAPICall: "2m0s" } },
  }),
  kubeletConfiguration: optional(document, {
    meaning: "Merged into `KubeletConfiguration`. hakube sets `podPidsLimit` to 4096, for example.",
    example: { maxPods: 200 },
  }),
  kubeProxyConfiguration: optional(document, {
    meaning: "Merged into `KubeProxyConfiguration`.",
    example: { mode: "nftables" },
  }),
  ignorePreflightErrors: optional(z.array(text("preflight-check")), {
    meaning: "Preflight checks of kubeadm that may fail, on every node.",
    example: ["NumCPU"],
  }),
});
