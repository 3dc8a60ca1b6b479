import { isObject } from "../../json.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import { type Finding, warningAt } from "../finding.ts";
import { type JsonPath, valueAt } from "../json_path.ts";
import { quote } from "../quote.ts";
import { kubeProxyPhase } from "./check_kubeadm.ts";

/**
 * Warns about settings of kubeadm that take away something that the rest of the definition promises. An error would also
 * stop backups and logins for a cluster that has them.
 */
export function checkOverrides(draft: DefinitionDraft): Finding[] {
  return [
    ...argumentLists.flatMap((list) => checkArguments(draft, list)),
    ...checkServices(draft),
    ...checkPauseImage(draft),
    ...checkEviction(draft),
  ];
}

const argumentLists: readonly JsonPath[] = [
  ["clusterConfiguration", "apiServer", "extraArgs"],
  ["clusterConfiguration", "controllerManager", "extraArgs"],
  ["clusterConfiguration", "scheduler", "extraArgs"],
  ["initConfiguration", "nodeRegistration", "kubeletExtraArgs"],
  ["joinConfiguration", "nodeRegistration", "kubeletExtraArgs"],
];

const keepsNodesApart = "root on one worker could then take over the cluster";

/** Patterns for `OWNER.NAME=VALUE`, what the argument does, and what to do. */
const harmfulArguments: readonly (readonly [RegExp, string, string])[] = [
  [/^\w+\.-/, "starts with a dash, so the program does not start", "remove the dashes"],
  [/^\w+\.service-cluster-ip-range=/, "overrules serviceCIDR", "use serviceCIDR"],
  [/^controllerManager\.cluster-cidr=/, "overrules podNetworkCIDR", "use podNetworkCIDR"],
  [
    /^apiServer\.advertise-address=/,
    "gives all masters the same address",
    "use privateIP of each master",
  ],
  [
    /^apiServer\.secure-port=(?!6443$)/,
    "moves the API servers away from the port that nodes use",
    "for another port, set it in masterLoadBalancerAddress",
  ],
  [
    /^apiServer\.disable-admission-plugins=.*\bNodeRestriction\b/,
    "turns off NodeRestriction",
    `remove that plugin from the list: ${keepsNodesApart}`,
  ],
  [
    /^apiServer\.authorization-mode=(?!.*\bNode\b)|^apiServer\.authorization-mode=.*AlwaysAllow/,
    "does not leave the rights of nodes to the authorizer Node",
    `write "Node,RBAC": ${keepsNodesApart}`,
  ],
  [
    /^apiServer\.enable-admission-plugins=.*\bPodSecurityPolicy\b/,
    "names PodSecurityPolicy, which Kubernetes 1.25 removed, so the API server does not start",
    "remove it; PodSecurity replaces it, and is on by default",
  ],
  [
    /^apiServer\.(audit-log-path|audit-policy-file)=(\/dev\/null)?$/,
    "turns off the audit log",
    "remove it; if you want no audit log, set audit to false",
  ],
  [
    /^apiServer\.encryption-provider-config=/,
    "replaces hakube's encryption of Secrets, and the assets do not have its key",
    "remove it, unless you keep that file on all masters and back it up yourself",
  ],
];

function checkArguments(draft: DefinitionDraft, list: JsonPath): Finding[] {
  const entries = valueAt(draft, ["kubeadm", ...list]);
  return (Array.isArray(entries) ? entries : []).flatMap((entry: unknown, index) => {
    if (!isObject(entry) || typeof entry["name"] !== "string") return [];
    const text = `${list[1]}.${entry["name"]}=${entry["value"]}`;
    const found = harmfulArguments.find(([pattern]) => pattern.test(text));
    if (found === undefined) return [];
    const message = `argument ${quote(entry["name"])} ${found[1]}`;
    return [warningAt(["kubeadm", ...list, index], "harmful-setting", message, found[2])];
  });
}

/** hakube does not set up any of its pod networks to replace kube-proxy. */
function checkServices({ kubeadm, hooks }: DefinitionDraft): Finding[] {
  const phases = kubeadm?.initConfiguration?.["skipPhases"];
  const network = hooks?.networkProvider;
  const isOwnNetwork = network === null || network?.includes("/");
  if (!Array.isArray(phases) || !phases.includes(kubeProxyPhase) || isOwnNetwork) return [];
  return [warningAt(
    ["kubeadm", "initConfiguration", "skipPhases", phases.indexOf(kubeProxyPhase)],
    "harmful-setting",
    "without kube-proxy, nothing implements Services",
    "remove it, or install a pod network that replaces kube-proxy with your own hooks.networkProvider",
  )];
}

function checkPauseImage({ kubeadm, mirrors }: DefinitionDraft): Finding[] {
  const registry = "registry.k8s.io";
  const repository = kubeadm?.clusterConfiguration?.["imageRepository"];
  const isOther = typeof repository === "string" && !["", registry].includes(repository);
  if (!isOther || valueAt(mirrors, ["images", registry]) !== undefined) return [];
  return [warningAt(
    ["kubeadm", "clusterConfiguration", "imageRepository"],
    "harmful-setting",
    `containerd still pulls the image pause from ${registry}`,
    `if nodes cannot reach it, name your registry for ${quote(registry)} in mirrors.images`,
  )];
}

/** https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/#hard-eviction-thresholds */
function checkEviction({ kubeadm }: DefinitionDraft): Finding[] {
  const { evictionHard, mergeDefaultEvictionSettings } = kubeadm?.kubeletConfiguration ?? {};
  if (!isObject(evictionHard) || mergeDefaultEvictionSettings === true) return [];
  const missing = ["memory.available", "nodefs.available", "imagefs.available"]
    .filter((signal) => !Object.hasOwn(evictionHard, signal));
  if (missing.length === 0) return [];
  return [warningAt(
    ["kubeadm", "kubeletConfiguration", "evictionHard"],
    "harmful-setting",
    `evictionHard replaces all default limits, so the kubelet has none for ${missing.join(", ")}`,
    'the defaults are "100Mi" for memory.available, "10%" for nodefs.available and "15%" for ' +
      "imagefs.available",
  )];
}
