import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { kubeProxyPhase } from "../definition/checks/check_kubeadm.ts";
import { apiServerPort } from "../definition/endpoint.ts";
import { errorAt, type FindingAt, warningAt } from "../definition/finding.ts";
import { canonicalFlag } from "../definition/flag_names.ts";
import { type JsonPath, valueAt } from "../definition/json_path.ts";
import { expectedGoDuration } from "../formats/duration.ts";
import { quote } from "../text.ts";
import { hasApiServerFile } from "./api_server_files.ts";
import { isUsableLifetime, leafValidityHours, lifetimeHint } from "./certificate_specs.ts";
import { checkExpiredKeys } from "./check_expired_keys.ts";
import { checkHost } from "./check_host.ts";
import { checkKubeletSettings } from "./check_kubelet_settings.ts";
import { checkPodFiles } from "./check_pod_files.ts";
import { checkVolumes } from "./check_volumes.ts";
import { usesKubeProxy } from "./kubeadm_documents.ts";
import { checkKubeletCertificate } from "./kubelet_certificates.ts";
import { differsFromRequired, requiredKubeletFlags } from "./kubelet_flags.ts";
import { defaultEvictionHard } from "./kubelet_settings.ts";
import { type ApiServerSettings, apiServerSettings, argumentValues } from "./merged_settings.ts";
import { findNetworkProvider } from "./network/network_providers.ts";
import { checkHelm } from "./addons/check_helm.ts";

/**
 * Checks what only shows once hakube's own values are merged in, mostly settings below `kubeadm` that take away
 * something that the rest of the definition promises.
 */
export function checkMergedSettings(definition: ClusterDefinition): FindingAt[] {
  const settings = apiServerSettings(definition);
  const ofVolumes = checkVolumes(definition);
  // If a volume is the cause, the checks of encryption and audit would only name its effect.
  const ofApiServer = [
    ...ofVolumes.length > 0
      ? ofVolumes
      : [...checkEncryption(definition, settings), ...checkAudit(definition, settings)],
    ...checkNodeRights(definition, settings),
  ];
  return [
    ...ofApiServer,
    ...ofApiServer.some(({ severity }) => severity === "error") ? [] : checkPodFiles(definition),
    ...requiredValues(definition).flatMap((required) => checkValue(definition, required)),
    ...checkNodeRanges(definition),
    ...checkKubeletAddress(definition),
    ...[firstKubelets, laterKubelets].flatMap((list) => checkKubeletFlags(definition, list)),
    ...checkTaints(definition),
    ...checkServices(definition),
    ...checkKubeletAccess(definition),
    ...[firstKubelets, laterKubelets].flatMap((list) => checkOpeningFlags(definition, list)),
    ...[firstKubelets, laterKubelets].flatMap((list) => checkEvictionFlag(definition, list)),
    ...checkKubeletSettings(definition),
    ...checkKubeletCertificate(definition),
    ...["certificateValidityPeriod", "caCertificateValidityPeriod"]
      .flatMap((key) => checkValidity(definition, key)),
    ...checkExpiredKeys(definition),
    ...checkHelm(definition),
    ...checkHost(definition),
  ];
}

const apiServer = ["kubeadm", "clusterConfiguration", "apiServer", "extraArgs"];
const volumes = ["kubeadm", "clusterConfiguration", "apiServer", "extraVolumes"];
const controllerManager = ["kubeadm", "clusterConfiguration", "controllerManager", "extraArgs"];
const firstKubelets = ["kubeadm", "initConfiguration", "nodeRegistration", "kubeletExtraArgs"];
const laterKubelets = ["kubeadm", "joinConfiguration", "nodeRegistration", "kubeletExtraArgs"];

function harmful(path: JsonPath, message: string, hint: string): FindingAt[] {
  return [errorAt(path, "harmful-setting", message, hint)];
}

/** The path of the first entry with one of these names. */
function findEntry(
  definition: ClusterDefinition,
  list: JsonPath,
  ...names: readonly string[]
): JsonPath | undefined {
  const entries = valueAt(definition, list);
  const index = (Array.isArray(entries) ? entries : []).findIndex((entry: unknown) =>
    names.includes(canonicalFlag(valueAt(entry, ["name"])))
  );
  return index < 0 ? undefined : [...list, index];
}

function checkEncryption(
  definition: ClusterDefinition,
  { encryption }: ApiServerSettings,
): FindingAt[] {
  if (!definition.encryptionAtRest || encryption === "hakube") return [];
  const path = findEntry(definition, apiServer, "encryption-provider-config") ?? volumes;
  return encryption === "own"
    ? harmful(
      path,
      "this replaces hakube's encryption of Secrets, and the assets do not have the other key",
      "remove it; if you keep your own file on all masters, set encryptionAtRest to false",
    )
    : harmful(
      path,
      "this takes the key for Secrets away from the API servers",
      "remove it; if you want no encryption in a new cluster, set encryptionAtRest to false",
    );
}

function checkAudit(definition: ClusterDefinition, settings: ApiServerSettings): FindingAt[] {
  if (!definition.audit) return [];
  const at = (name: string) => findEntry(definition, apiServer, name) ?? volumes;
  const otherwise = "if you want no audit log, or only your own, set audit to false";
  if (settings.auditLog === undefined) {
    const message = "this turns off the audit log, or puts it where the masters do not keep it";
    const hint = `use a path in a writable volume of extraVolumes; ${otherwise}`;
    return harmful(at("audit-log-path"), message, hint);
  }
  if (settings.auditPolicy === "hakube") return [];
  const path = at("audit-policy-file");
  if (settings.auditPolicy === "none") {
    const message = "this turns off the audit log, because the API servers get no policy";
    return harmful(path, message, `remove it; ${otherwise}`);
  }
  if (hasApiServerFile(definition, "audit-policy-file")) return [];
  const message = "hakube cannot check what your own audit policy records";
  return [
    warningAt(
      path,
      "unchecked-setting",
      message,
      "name that file in apiServerFiles, or keep it on all masters",
    ),
  ];
}

const keepsNodesApart = "root on one worker could otherwise take over the cluster";

function checkNodeRights(definition: ClusterDefinition, settings: ApiServerSettings): FindingAt[] {
  const plugins = findEntry(
    definition,
    apiServer,
    "admission-control",
    "disable-admission-plugins",
  );
  return [
    ...(settings.hasNodeRestriction ? [] : harmful(
      plugins ?? apiServer,
      "this turns off the admission plugin NodeRestriction",
      `keep that plugin, and add others with enable-admission-plugins: ${keepsNodesApart}`,
    )),
    ...checkAuthorizers(definition, settings),
  ];
}

function checkAuthorizers(
  definition: ClusterDefinition,
  { authorizers }: ApiServerSettings,
): FindingAt[] {
  if (hasApiServerFile(definition, "authorization-config")) return [];
  const modes = findEntry(definition, apiServer, "authorization-mode");
  const file = findEntry(definition, apiServer, "authorization-config");
  if (authorizers === undefined && modes !== undefined) {
    const message =
      "API servers do not start with both authorization-mode and authorization-config";
    return harmful(modes, message, "remove one of them");
  }
  if (authorizers === undefined) {
    const message = "hakube cannot check that your authorization-config has the authorizer Node";
    const hint = `list Node and RBAC in that file: ${keepsNodesApart}`;
    return [warningAt(file ?? apiServer, "unchecked-setting", message, hint)];
  }
  const path = modes ?? file ?? apiServer;
  if (!authorizers.includes("Node") || authorizers.includes("AlwaysAllow")) {
    const message = "with this, the authorizer Node does not limit what a node may read and change";
    return harmful(path, message, `remove it, or use the modes "Node,RBAC": ${keepsNodesApart}`);
  }
  if (authorizers.includes("RBAC")) return [];
  const message = "without the authorizer RBAC, hakube and kubeadm have no rights in the cluster";
  return harmful(path, message, 'use the modes "Node,RBAC"');
}

/** An argument that may only repeat what the definition says. Adopted clusters often have these. */
type RequiredValue = readonly [
  list: JsonPath,
  name: string,
  allowed: readonly string[],
  problem: string,
  hint: string,
];

const anyAddress = ["0.0.0.0", "::"];

function requiredValues(definition: ClusterDefinition): RequiredValue[] {
  const { masters, serviceCIDR, podNetworkCIDR, dnsDomain } = definition;
  const onlyMaster = masters.length === 1 ? masters.map(({ privateIP }) => privateIP) : [];
  const overrules = (key: string) => [`overrules ${key}`, `use ${key}`] as const;
  const sameAddress = ["overrules the addresses of the nodes", "use privateIP of each"] as const;
  return [
    [apiServer, "service-cluster-ip-range", [serviceCIDR], ...overrules("serviceCIDR")],
    [controllerManager, "service-cluster-ip-range", [serviceCIDR], ...overrules("serviceCIDR")],
    [controllerManager, "cluster-cidr", [podNetworkCIDR], ...overrules("podNetworkCIDR")],
    [apiServer, "advertise-address", onlyMaster, ...sameAddress],
    [apiServer, "bind-address", [...anyAddress, ...onlyMaster], ...sameAddress],
    [
      apiServer,
      "secure-port",
      [`${apiServerPort}`],
      "moves the API servers away from the port that nodes use",
      "for another port, set it in masterLoadBalancerAddress",
    ],
    ...[firstKubelets, laterKubelets].flatMap((list): RequiredValue[] => [
      [list, "address", kubeletAddresses(definition), ...sameAddress],
      [list, "cluster-domain", [dnsDomain], ...overrules("dnsDomain")],
    ]),
  ];
}

function checkValue(
  definition: ClusterDefinition,
  [list, name, allowed, problem, hint]: RequiredValue,
): FindingAt[] {
  const values = argumentValues(valueAt(definition, list), name);
  if (values.every((value) => allowed.includes(value))) return [];
  const path = findEntry(definition, list, name) ?? list;
  return harmful(path, `argument ${quote(name)} ${problem}`, `remove it, and ${hint}`);
}

function kubeletAddresses({ masters, workers }: ClusterDefinition): string[] {
  const isAlone = masters.length + workers.length === 1;
  return [...anyAddress, ...(isAlone ? masters.map(({ privateIP }) => privateIP) : [])];
}

function checkKubeletAddress(definition: ClusterDefinition): FindingAt[] {
  const address = definition.kubeadm.kubeletConfiguration["address"] ?? "";
  if (["", ...kubeletAddresses(definition)].includes(`${address}`)) return [];
  return harmful(
    ["kubeadm", "kubeletConfiguration", "address"],
    `with the address ${quote(address)}, API servers cannot reach each kubelet at its privateIP`,
    "remove it",
  );
}

function checkKubeletFlags(definition: ClusterDefinition, list: JsonPath): FindingAt[] {
  return Object.entries(requiredKubeletFlags).flatMap(([name, required]) => {
    const values = argumentValues(valueAt(definition, list), name);
    if (!values.some((value) => differsFromRequired(value, required))) return [];
    const disk = `; to use another disk, mount it at ${requiredKubeletFlags["root-dir"]}`;
    return harmful(
      findEntry(definition, list, name) ?? list,
      `hakube needs the value ${quote(required)} for the kubelet's argument ${quote(name)}`,
      `remove it${name.endsWith("-dir") ? disk : ""}`,
    );
  });
}

/** flannel and Cilium use the part of the pod network that the controller manager gives each node. */
function checkNodeRanges(definition: ClusterDefinition): FindingAt[] {
  const network = findNetworkProvider(definition)?.name;
  if (network !== "flannel" && network !== "cilium") return [];
  const values = (name: string) => argumentValues(valueAt(definition, controllerManager), name);
  const controllers = values("controllers").flatMap((value) => value.split(","));
  const has = (...names: string[]) => controllers.some((name) => names.includes(name));
  const lacksController = has("-nodeipam", "-node-ipam-controller") ||
    (controllers.length > 0 && !has("*", "nodeipam", "node-ipam-controller"));
  const allocates = values("allocate-node-cidrs").every((value) => /^(1|t|true)$/i.test(value));
  if (allocates && !lacksController) return [];
  const name = allocates ? "controllers" : "allocate-node-cidrs";
  return harmful(
    findEntry(definition, controllerManager, name) ?? controllerManager,
    `with this argument ${quote(name)}, nodes get no part of podNetworkCIDR for ${network}`,
    'remove it; if your pod network has its own addresses, set hooks.networkProvider to its script or to "none"',
  );
}

/** kubeadm gives a worker its taints with this flag. It sets those of a master through the API. */
function checkTaints(definition: ClusterDefinition): FindingAt[] {
  const path = findEntry(definition, laterKubelets, "register-with-taints");
  const tainted = definition.workers.find(({ taints }) => taints.length > 0);
  if (path === undefined || tainted === undefined) return [];
  return harmful(
    path,
    `argument "register-with-taints" replaces the taints of ${tainted.nodeName}`,
    "remove it, and use taints of the nodes",
  );
}

/** A bundled pod network replaces kube-proxy only if `podNetwork` says so. */
function checkServices(definition: ClusterDefinition): FindingAt[] {
  const { reference, source } = definition.hooks.networkProvider;
  if (usesKubeProxy(definition) || source === "file" || reference === "none") return [];
  if (definition.podNetwork?.replaceKubeProxy) return [];
  const phases = definition.kubeadm.initConfiguration["skipPhases"];
  const index = Array.isArray(phases) ? phases.indexOf(kubeProxyPhase) : -1;
  return harmful(
    index < 0
      ? ["kubeadm", "clusterConfiguration", "proxy", "disabled"]
      : ["kubeadm", "initConfiguration", "skipPhases", index],
    "without kube-proxy, nothing implements Services",
    "remove it, or use Cilium with podNetwork.replaceKubeProxy; if your own pod network replaces kube-proxy, " +
      'set hooks.networkProvider to its script or to "none"',
  );
}

/** With this mode, everyone whom the kubelet lets in can run commands in its pods. */
function checkKubeletAccess(definition: ClusterDefinition): FindingAt[] {
  const setting = ["kubeadm", "kubeletConfiguration", "authorization", "mode"];
  const flags = [firstKubelets, laterKubelets].filter((list) =>
    argumentValues(valueAt(definition, list), "authorization-mode").includes("AlwaysAllow")
  ).map((list) => findEntry(definition, list, "authorization-mode") ?? list);
  const paths = [...valueAt(definition, setting) === "AlwaysAllow" ? [setting] : [], ...flags];
  return paths.flatMap((path) =>
    harmful(
      path,
      "with AlwaysAllow for the kubelet, each pod can run commands in all other pods",
      'write "Webhook" instead, and give rights for nodes/proxy or nodes/metrics with RBAC',
    )
  );
}

/** This flag replaces all limits, also those of `evictionHard`. */
function checkEvictionFlag(definition: ClusterDefinition, list: JsonPath): FindingAt[] {
  const limits = argumentValues(valueAt(definition, list), "eviction-hard");
  const named = limits.flatMap((text) => text.split(",")).map((one) => one.split("<")[0]?.trim());
  const missing = Object.keys(defaultEvictionHard).filter((signal) => !named.includes(signal));
  if (limits.length === 0 || missing.length === 0) return [];
  return harmful(
    findEntry(definition, list, "eviction-hard") ?? list,
    `argument "eviction-hard" removes the kubelet's limits for ${missing.join(", ")}`,
    "move your limits to evictionHard in kubeadm.kubeletConfiguration, which keeps the others",
  );
}

/** The flags for the settings that `check_kubelet_settings.ts` warns about. */
function checkOpeningFlags(definition: ClusterDefinition, list: JsonPath): FindingAt[] {
  const opens = { "read-only-port": /^[1-9]/, "anonymous-auth": /^(t|true|1)$/i };
  return Object.entries(opens)
    .filter(([flag, value]) =>
      argumentValues(valueAt(definition, list), flag).some((one) => value.test(one))
    )
    .map(([flag]) =>
      warningAt(
        findEntry(definition, list, flag) ?? list,
        "harmful-setting",
        `with ${flag}, kubelets answer everyone who reaches a node`,
        "remove it, and give rights for nodes/metrics or nodes/proxy with RBAC",
      )
    );
}

function checkValidity(definition: ClusterDefinition, key: string): FindingAt[] {
  const path = ["kubeadm", "clusterConfiguration", key];
  const period = valueAt(definition, path);
  // checkKubeadm() reports what is no duration.
  if (expectedGoDuration(period) !== undefined) return [];
  if (!isUsableLifetime(period)) {
    const message = `with ${key} ${quote(period)}, certificates expire before anyone renews them`;
    return harmful(path, message, lifetimeHint);
  }
  if (key.startsWith("ca") || leafValidityHours(definition) >= halfYearWithMargin) return [];
  return [warningAt(
    path,
    "short-validity",
    `with ${quote(period)}, certificates can expire between two upgrades`,
    "run hakube apply several times within this period",
  )];
}

/** In hours: six months between two upgrades, and 90 days to notice a missed one. */
const halfYearWithMargin = (183 + 90) * 24;
