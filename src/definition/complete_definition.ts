import { durationIn, wholeSeconds } from "../formats/duration.ts";
import { sortKeys } from "../json.ts";
import { completeAddon } from "./addons/complete_addon.ts";
import { extractCertificates } from "./certificates.ts";
import type {
  ApiServerFile,
  ClusterDefinition,
  Hook,
  Hooks,
  JsonObject,
  KubeadmOverrides,
  LoadBalancer,
  Mirror,
  Mirrors,
  NodeDefinition,
  PodNetwork,
  Proxy,
  Snapshots,
  TrustedCA,
  Versions,
} from "./cluster_definition.ts";
import { defaultRange, definitionDefaults as defaults, plainKeys } from "./definition_defaults.ts";
import type { DefinitionDeps } from "./definition_deps.ts";
import type {
  DefinitionInput,
  MirrorInput,
  MirrorsInput,
  NodeInput,
  Sha256Input,
} from "./definition_schema.ts";
import { normalizeDirectory } from "./directory.ts";
import { parseEndpoint } from "./endpoint.ts";
import { bundledHookName, defaultNetworkProvider, isHookPath } from "./hook_references.ts";
import { registryServer } from "./image_name.ts";
import { completeHost } from "./host_settings.ts";
import { defaultCheckTimeout } from "./keys/application_check_keys.ts";
import { defaultsOf } from "./keys/key.ts";
import { snapshotsSchema } from "./keys/nested_keys.ts";
import { minorVersion } from "./version.ts";

type CompletionDeps = Pick<
  DefinitionDeps,
  "releases" | "hookText" | "fileText" | "localChart" | "manifestDirectory" | "localPath"
>;

/** Applies the defaults to a definition that has passed all checks. */
export function completeDefinition(
  input: DefinitionInput,
  deps: CompletionDeps,
): ClusterDefinition {
  const { pack, host, ...plain } = plainKeys(input);
  const address = input.masters[0]?.privateIP;
  const mirrors = completeMirrors(input.mirrors ?? {}, deps);
  return {
    ...plain,
    masterFQDNs: [...new Set((input.masterFQDNs ?? []).map((name) => name.toLowerCase()))],
    masterLoadBalancerAddress: parseEndpoint(input.masterLoadBalancerAddress),
    ...completeVersions(input, deps),
    etcdPKIDir: normalizeDirectory(plain.etcdPKIDir),
    sshKeysDir: normalizeDirectory(plain.sshKeysDir),
    scriptsDir: normalizeDirectory(plain.scriptsDir),
    etcdCACertExpiryHours: durationIn("h", input.etcdCACertExpiry ?? defaults.etcdCACertExpiry),
    podNetwork: completePodNetwork(input),
    ...(input.podNetwork?.images && { podNetworkImages: input.podNetwork.images }),
    podNetworkCIDR: input.podNetworkCIDR ?? defaultRange("podNetworkCIDR", address),
    serviceCIDR: input.serviceCIDR ?? defaultRange("serviceCIDR", address),
    masters: input.masters.map((node) => completeNode("master", node, input, deps)),
    workers: (input.workers ?? []).map((node) => completeNode("worker", node, input, deps)),
    ...completeHost(deps, host),
    hooks: completeHooks(input, deps),
    addons: (input.addons ?? []).map((addon) => completeAddon(addon, deps)),
    loadBalancer: completeLoadBalancer(input),
    mirrors,
    ...(pack && {
      pack: { ...pack, sha256: pack.sha256.toLowerCase(), packedFrom: mirrors },
    }),
    ...(input.acceptExpiredKeys && {
      acceptExpiredKeys: input.acceptExpiredKeys.map(plainFingerprint),
    }),
    proxy: completeProxy(input),
    trustedCAs: completeTrustedCAs(input, deps),
    recipients: [...new Set(input.recipients ?? [])].toSorted(),
    snapshots: completeSnapshots(input, deps),
    autoscaling: input.autoscaling && {
      ...input.autoscaling,
      packageManager: input.packageManager ?? defaults.packageManager,
    },
    kubeadm: completeKubeadm(input),
    apiServerFiles: completeApiServerFiles(input, deps),
    applicationCheck: completeApplicationCheck(input, deps),
    ignorePreflight: [...new Set(input.ignorePreflight ?? [])],
    input,
  };
}

function completeVersions(
  input: DefinitionInput,
  deps: CompletionDeps,
): Versions & Pick<ClusterDefinition, "keptVersions"> {
  const kubernetesVersion = input.kubernetesVersion ?? deps.releases.defaultVersion;
  const release = deps.releases.release(minorVersion(kubernetesVersion));
  if (release === undefined) throw new Error(`no release for ${kubernetesVersion}`);
  return {
    kubernetesVersion,
    etcdVersion: input.etcdVersion ?? release.etcd,
    containerdVersion: input.containerdVersion ?? release.containerd,
    ...(release.keptVersions && { keptVersions: release.keptVersions }),
  };
}

function completeHooks(input: DefinitionInput, deps: CompletionDeps): Hooks {
  const hooks = input.hooks ?? {};

  function readHook(reference: string): Hook {
    if (!isHookPath(reference)) {
      return { reference: bundledHookName(reference), source: "bundled", text: "" };
    }
    const text = deps.hookText(reference);
    if (text === undefined) throw new Error(`no text for hook ${reference}`);
    return { reference, source: "file", text };
  }

  return {
    cloudProvider: hooks.cloudProvider === "external" ? "external" : undefined,
    cloudProviderConfig: hooks.cloudProviderConfig ?? undefined,
    preinstall: hooks.preinstall ? readHook(hooks.preinstall) : undefined,
    networkProvider: readHook(
      input.podNetwork?.provider ?? hooks.networkProvider ?? defaultNetworkProvider,
    ),
    cloudControllerManager: hooks.cloudControllerManager
      ? readHook(hooks.cloudControllerManager)
      : undefined,
    postinstall: hooks.postinstall ? readHook(hooks.postinstall) : undefined,
  };
}

function completePodNetwork({ podNetwork = {} }: DefinitionInput): PodNetwork | undefined {
  const { version, sha256, networkPolicies, encryption, replaceKubeProxy, values = {} } =
    podNetwork;
  const settings: PodNetwork = {
    ...(version !== undefined && { version }),
    ...(sha256 !== undefined && { sha256: sha256.toLowerCase() }),
    ...(networkPolicies && { networkPolicies }),
    ...(encryption === "wireguard" && { encryption }),
    ...(replaceKubeProxy && { replaceKubeProxy }),
    ...(Object.keys(values).length > 0 && { values: sortKeys(values as JsonObject) }),
  };
  return Object.keys(settings).length === 0 ? undefined : settings;
}

function completeApplicationCheck(
  { applicationCheck }: DefinitionInput,
  { fileText }: CompletionDeps,
): ClusterDefinition["applicationCheck"] {
  if (applicationCheck === undefined) return undefined;
  const { script, timeout = defaultCheckTimeout } = applicationCheck;
  return {
    script,
    text: (fileText(script) ?? "").replaceAll("\r\n", "\n"),
    seconds: wholeSeconds(timeout),
  };
}

function completeApiServerFiles(
  { apiServerFiles = {} }: DefinitionInput,
  { fileText }: CompletionDeps,
): ApiServerFile[] {
  return Object.entries(sortKeys(apiServerFiles)).map(([flag, reference = ""]) => {
    // Git may change line ends, and the API servers would restart for that.
    const text = (fileText(reference) ?? "").replaceAll("\r\n", "\n");
    return { flag, reference, text: text.endsWith("\n") ? text : `${text}\n` };
  });
}

function completeKubeadm({ kubeadm = {} }: DefinitionInput): KubeadmOverrides {
  // The parser returns only JSON values. The order of their keys must not change the rendered scripts.
  const document = (written: unknown) => sortKeys((written ?? {}) as JsonObject);
  return {
    clusterConfiguration: document(kubeadm.clusterConfiguration),
    initConfiguration: document(kubeadm.initConfiguration),
    joinConfiguration: document(kubeadm.joinConfiguration),
    kubeletConfiguration: document(kubeadm.kubeletConfiguration),
    kubeProxyConfiguration: document(kubeadm.kubeProxyConfiguration),
    ignorePreflightErrors: [...new Set(kubeadm.ignorePreflightErrors ?? [])],
  };
}

/** Applies the defaults to a node. Its own SSH settings override those of the cluster. */
function completeNode(
  role: NodeDefinition["role"],
  node: NodeInput,
  cluster: DefinitionInput,
  deps: CompletionDeps,
): NodeDefinition {
  const loginKey = node.sshLoginKey ?? cluster.sshLoginKey;
  const privateIPs = node.privateIP.split(",");
  const [privateIP = ""] = privateIPs;
  const publicIP = node.publicIP ?? privateIP;
  return {
    role,
    nodeName: node.nodeName,
    privateIP,
    privateIPs,
    publicIP,
    ssh: {
      host: node.sshHost ?? publicIP,
      port: node.sshPort ?? cluster.sshPort,
      user: node.sshLoginUser ?? cluster.sshLoginUser,
      jumpHost: node.sshJumpHost ?? cluster.sshJumpHost,
      loginKey: loginKey === undefined ? undefined : deps.localPath(loginKey),
      // Without the comment after the key.
      hostKey: node.sshHostKey?.split(" ").slice(0, 2).join(" "),
    },
    packageManager: node.packageManager ?? cluster.packageManager ?? defaults.packageManager,
    ...completeHost(deps, cluster.host, node.host),
    labels: node.labels ?? {},
    taints: (node.taints ?? []).map(({ key, value = "", effect, onlyAtJoin }) => (
      { key, value, effect, ...(onlyAtJoin && { onlyAtJoin }) }
    )),
    schedulable: node.schedulable ?? false,
    ...(node.kubeletConfiguration &&
      { kubeletConfiguration: sortKeys(node.kubeletConfiguration as JsonObject) }),
  };
}

/** Applies the defaults to the load balancer, which is external unless the definition has another type. */
function completeLoadBalancer(input: DefinitionInput): LoadBalancer {
  const { type = "external", interface: name, virtualRouterId } = input.loadBalancer ?? {};
  if (type !== "keepalived") return { type };
  const { host } = parseEndpoint(input.masterLoadBalancerAddress);
  return {
    type,
    interface: name,
    virtualRouterId: virtualRouterId ?? defaultVirtualRouterId(host),
  };
}

/** Uses the last octet of the virtual IP, so that clusters in the same /24 get different IDs. */
function defaultVirtualRouterId(address: string): number {
  return Math.max(1, Number(address.split(".").at(-1)));
}

/** Brings all mirrors into the same form and order. */
function completeMirrors(input: MirrorsInput, deps: CompletionDeps): Mirrors {
  const complete = (written: MirrorInput): Mirror => completeMirror(written, deps);
  const completeOptional = (written: MirrorInput | undefined) =>
    written === undefined ? undefined : complete(written);
  return {
    kubernetesPackages: completeOptional(input.kubernetesPackages),
    containerdPackages: completeOptional(input.containerdPackages),
    etcdReleases: completeOptional(input.etcdReleases),
    helmReleases: completeOptional(input.helmReleases),
    manifests: completeGroup(input.manifests, complete),
    images: completeGroup(
      input.images,
      (written, registry) =>
        complete(
          typeof written === "string"
            ? written
            : { ...written, url: written.url ?? registryServer(registry) },
        ),
    ),
  };
}

function completeGroup<Written>(
  group: Readonly<Record<string, Written>> = {},
  complete: (written: Written, name: string) => Mirror,
): Record<string, Mirror> {
  return Object.fromEntries(
    Object.entries(sortKeys(group)).map(([name, written]) => [name, complete(written, name)]),
  );
}

function completeMirror(input: MirrorInput, { fileText }: CompletionDeps): Mirror {
  const written: Exclude<MirrorInput, string> = typeof input === "string" ? { url: input } : input;
  return {
    url: written.url.replace(/\/$/, ""),
    keyFingerprint: written.keyFingerprint && plainFingerprint(written.keyFingerprint),
    sha256: completeSha256(written.sha256),
    ca: written.ca === undefined ? undefined : extractCertificates(fileText(written.ca) ?? ""),
    credentialsFile: written.credentialsFile,
  };
}

function plainFingerprint(written: string): string {
  return written.replaceAll(" ", "").toUpperCase();
}

function completeSnapshots(
  { snapshots }: DefinitionInput,
  { fileText }: CompletionDeps,
): Snapshots | undefined {
  if (snapshots === undefined) return undefined;
  const { every, keep, recipient, s3: { url, region, ca, credentialsFile } } = snapshots;
  const usual = { ...defaultsOf(snapshotsSchema), ...defaultsOf(snapshotsSchema.shape.s3) };
  return {
    // It is not rounded here, because the digests in old assets contain its rounding errors.
    everySeconds: durationIn("h", every ?? usual.every) * 3600,
    keep: keep ?? usual.keep,
    recipient,
    s3: {
      url: url.replace(/\/$/, ""),
      region: region ?? usual.region,
      ca: ca === undefined ? undefined : extractCertificates(fileText(ca) ?? ""),
      credentialsFile,
    },
  };
}

function completeSha256(sha256: Sha256Input | undefined): Record<string, string> {
  if (sha256 === undefined) return {};
  if (typeof sha256 === "string") return { any: sha256.toLowerCase() };
  return Object.fromEntries(
    Object.entries(sha256).flatMap(([architecture, hex]) =>
      hex === undefined ? [] : [[architecture, hex.toLowerCase()]]
    ),
  );
}

/** Normalizes the proxy settings; undefined if there is no proxy. */
export function completeProxy({ proxy }: DefinitionInput): Proxy | undefined {
  const trimUrl = (url: string | undefined) => url?.replace(/\/$/, "");
  const [http, https] = [trimUrl(proxy?.http), trimUrl(proxy?.https)];
  if (http === undefined && https === undefined) return undefined;
  return { http, https, noProxy: [...new Set(proxy?.noProxy ?? [])] };
}

/** Reads the trusted CAs and gives each a unique name for its file on the nodes. */
export function completeTrustedCAs(
  { trustedCAs = [] }: DefinitionInput,
  { fileText }: CompletionDeps,
): TrustedCA[] {
  const usedNames = new Set<string>();
  return [...new Set(trustedCAs)].map((reference) => {
    const name = uniqueName(safeFileName(reference), usedNames);
    usedNames.add(name);
    return { name, pem: extractCertificates(fileText(reference) ?? "") };
  });
}

/** Makes a name that works on any file system: `site-ca` for `./ca/Site CA.pem`. */
function safeFileName(reference: string): string {
  const base = reference.split("/").at(-1) ?? "";
  const name = base.replace(/\.(pem|crt|cer)$/i, "").toLowerCase().replaceAll(/[^a-z0-9]+/g, "-");
  return name.replaceAll(/^-|-$/g, "").slice(0, 60) || "ca";
}

function uniqueName(name: string, usedNames: ReadonlySet<string>): string {
  for (let number = 1;; number++) {
    const candidate = number === 1 ? name : `${name}-${number}`;
    if (!usedNames.has(candidate)) return candidate;
  }
}
