import { tlsVersions } from "../definition/checks/check_flag_values.ts";
import { writtenFlags } from "../definition/checks/written_names.ts";
import type { ClusterDefinition, JsonObject } from "../definition/cluster_definition.ts";
import { errorAt, type FindingAt, warningAt } from "../definition/finding.ts";
import { canonicalFlag } from "../definition/flag_names.ts";
import { type JsonPath, valueAt } from "../definition/json_path.ts";
import type { Finding } from "../finding.ts";
import { durationIn } from "../formats/duration.ts";
import { isObject } from "../json.ts";
import { listAlternatives, quote } from "../text.ts";
import { ownKubeletSettings } from "./kubelet_settings.ts";
import { mergeConfiguration } from "./merge_configuration.ts";

/**
 * Finds settings with which a kubelet does not start, or lets strangers in. The rules are those of
 * `pkg/kubelet/apis/config/validation` and `pkg/kubelet/cm` in the source of Kubernetes.
 */
export function checkKubeletSettings(definition: ClusterDefinition): FindingAt[] {
  const { kubeadm, masters, workers } = definition;
  const shared = mergeConfiguration({}, kubeadm.kubeletConfiguration);
  const nodes = Object.entries({ masters, workers }).flatMap(([role, list]) =>
    list.map((node, index) => ({ node, path: [role, index, "kubeletConfiguration"] }))
  );
  const problemsOf = (settings: JsonObject): KubeletFinding[] =>
    findProblems(settings).map((one) =>
      mayBeReplaced(definition, one) ? { ...one, isWarning: true } : one
    );
  const ofNodes = nodes.flatMap(({ node, path }) => {
    const own = node.kubeletConfiguration;
    if (own === undefined) return [];
    return problemsOf(mergeConfiguration(shared, ownKubeletSettings(definition, node)))
      .map((problem) =>
        problem.keys.some((key) => key in own)
          ? locate(path, own, problem)
          : locate(sharedPath, shared, problem)
      );
  });
  // A node may add what the shared settings lack, so these count alone only if a node has nothing else.
  const ofShared = nodes.some(({ node }) => node.kubeletConfiguration === undefined)
    ? problemsOf(shared)
    : [];
  const all = [...ofShared.map((problem) => locate(sharedPath, shared, problem)), ...ofNodes];
  return [
    ...new Map(all.map((finding) => [`${finding.path} ${finding.message}`, finding])).values(),
  ];
}

/** The flags that replace a setting, or add what it needs. */
const flagsFor: Readonly<Record<string, readonly string[]>> = {
  cpuManagerPolicy: ["reserved-cpus", "kube-reserved", "system-reserved"],
  memoryManagerPolicy: ["reserved-memory"],
  evictionHard: ["eviction-hard"],
  evictionSoft: ["eviction-soft", "eviction-soft-grace-period"],
  kubeReserved: ["kube-reserved"],
  systemReserved: ["system-reserved"],
  imageMaximumGCAge: ["minimum-image-ttl-duration"],
};

/** Whether a flag or a patch can make the kubelet start nevertheless. Then the kubelet decides, in the rehearsal. */
function mayBeReplaced(
  definition: ClusterDefinition,
  { keys, isReplaceable }: KubeletFinding,
): boolean {
  if (!isReplaceable) return false;
  const { initConfiguration, joinConfiguration } = definition.kubeadm;
  const flags = keys.flatMap((key) => flagsFor[key] ?? []);
  return Boolean(initConfiguration["patches"] || joinConfiguration["patches"]) ||
    writtenFlags(definition).some(({ name }) => flags.includes(canonicalFlag(name)));
}

const sharedPath: JsonPath = ["kubeadm", "kubeletConfiguration"];

interface KubeletFinding extends Finding {
  /** The settings that cause it. */
  readonly keys: readonly string[];
  /** The kubelet runs, and some people want this. */
  readonly isWarning?: boolean;
  /** Sites complete this setting with flags or patches. */
  readonly isReplaceable?: boolean;
}

function locate(
  root: JsonPath,
  settings: JsonObject,
  { keys, message, hint, isWarning }: KubeletFinding,
): FindingAt {
  const path = [...root, ...keys.filter((key) => key in settings).slice(0, 1)];
  return (isWarning ? warningAt : errorAt)(path, "harmful-setting", message, hint);
}

function findProblems(settings: JsonObject): KubeletFinding[] {
  return [
    openAccess,
    wrongLimits,
    wrongPeriods,
    unknownPolicies,
    unknownNames,
    wrongThresholds,
    missingReservations,
    missingGracePeriods,
    wrongUnits,
  ].flatMap((
    find,
  ) => find(settings));
}

function stops(keys: readonly string[], reason: string, hint: string): KubeletFinding[] {
  return [{ keys, message: `the kubelet does not start, because ${reason}`, hint }];
}

function replaceable(problem: KubeletFinding): KubeletFinding {
  return { ...problem, isReplaceable: true };
}

function openAccess(settings: JsonObject): KubeletFinding[] {
  const hint = "remove it, and give rights for nodes/metrics or nodes/proxy with RBAC";
  const port = settings["readOnlyPort"];
  const readOnly =
    `with readOnlyPort, everyone who reaches port ${port} can read all pods of a node`;
  const anonymous = "with anonymous access, only RBAC keeps strangers away from the kubelets";
  return [
    ...port ? [{ keys: ["readOnlyPort"], message: readOnly, hint, isWarning: true }] : [],
    ...valueAt(settings, ["authentication", "anonymous", "enabled"]) === true
      ? [{ keys: ["authentication"], message: anonymous, hint, isWarning: true }]
      : [],
  ];
}

/** The lowest and the highest value of each setting. */
const ranges: Readonly<Record<string, readonly [number, number]>> = {
  imageGCHighThresholdPercent: [0, 100],
  imageGCLowThresholdPercent: [0, 100],
  maxPods: [0, Infinity],
  podsPerCore: [0, Infinity],
  maxParallelImagePulls: [1, Infinity],
  containerLogMaxFiles: [2, Infinity],
  oomScoreAdj: [-1000, 1000],
};

function wrongLimits(settings: JsonObject): KubeletFinding[] {
  const outside = Object.entries(ranges).flatMap(([key, [lowest, highest]]) => {
    const value = settings[key];
    if (typeof value !== "number" || value >= lowest && value <= highest) return [];
    const hint = highest === Infinity ? `use at least ${lowest}` : `use ${lowest} to ${highest}`;
    return stops([key], `${key} is ${value}`, hint);
  });
  if (outside.length > 0) return outside;
  const keys = ["imageGCHighThresholdPercent", "imageGCLowThresholdPercent"] as const;
  const [high, low] = [Number(settings[keys[0]] ?? 85), Number(settings[keys[1]] ?? 80)];
  const pulls = ["maxParallelImagePulls", "serializeImagePulls"] as const;
  return [
    ...low < high ? [] : stops(
      keys,
      `${keys[1]} is ${low}, and ${keys[0]} only ${high}`,
      "set both, and make the lower limit lower",
    ),
    ...Number(settings[pulls[0]]) > 1 && settings[pulls[1]] === true
      ? stops(pulls, `${pulls[0]} contradicts ${pulls[1]}`, `remove ${pulls[1]}`)
      : [],
  ];
}

function wrongPeriods(settings: JsonObject): KubeletFinding[] {
  const [critical, total] = ["shutdownGracePeriodCriticalPods", "shutdownGracePeriod"];
  const [oldest, youngest] = ["imageMaximumGCAge", "imageMinimumGCAge"];
  const seconds = (key: string): number =>
    typeof settings[key] === "string" ? durationIn("s", settings[key]) : 0;
  return [
    ...seconds(critical) > seconds(total)
      ? stops(
        [critical, total],
        `${critical} is longer than ${total}`,
        `write a longer ${total} next to it, which includes the time for critical pods`,
      )
      : [],
    ...seconds(oldest) > 0 && seconds(oldest) <= (seconds(youngest) || 120)
      ? stops(
        [oldest, youngest],
        `${oldest} is not longer than ${youngest}`,
        `raise ${oldest}, or lower ${youngest}, which is "2m" by default`,
      )
      : [],
  ].map(replaceable);
}

const policies: Readonly<Record<string, readonly string[]>> = {
  cpuManagerPolicy: ["none", "static"],
  memoryManagerPolicy: ["None", "Static"],
  topologyManagerPolicy: ["none", "best-effort", "restricted", "single-numa-node"],
  topologyManagerScope: ["container", "pod"],
  hairpinMode: ["promiscuous-bridge", "hairpin-veth", "none"],
  tlsMinVersion: tlsVersions,
};

function unknownPolicies(settings: JsonObject): KubeletFinding[] {
  return Object.entries(policies).flatMap(([key, known]) => {
    const value = settings[key];
    if (!value || known.includes(`${value}`)) return [];
    return stops(
      [key],
      `${key} has no value ${quote(value)}`,
      `use ${listAlternatives(known.map(quote))}`,
    );
  });
}

const resources = ["cpu", "memory", "ephemeral-storage", "pid"];

const signals = [
  "memory.available",
  "allocatableMemory.available",
  "pid.available",
  ...["nodefs", "imagefs", "containerfs"].flatMap((
    disk,
  ) => [`${disk}.available`, `${disk}.inodesFree`]),
];

/** From `parseResourceList` in `cmd/kubelet/app`, and `validSignal` in `pkg/kubelet/eviction`. */
const knownNames: Readonly<Record<string, readonly string[]>> = {
  kubeReserved: resources,
  systemReserved: resources,
  evictionHard: signals,
  evictionSoft: signals,
};

function unknownNames(settings: JsonObject): KubeletFinding[] {
  const check = (key: string, name: unknown, known: readonly string[]): KubeletFinding[] =>
    !name || known.includes(`${name}`) ? [] : stops(
      [key],
      `it does not know ${quote(name)} in ${key}`,
      `use ${listAlternatives(known.map(quote))}`,
    );
  return [
    ...Object.entries(knownNames).flatMap(([key, known]) =>
      Object.keys(settings[key] ?? {}).flatMap((name) => check(key, name, known))
    ),
    ...check("memorySwap", valueAt(settings, ["memorySwap", "swapBehavior"]), [
      "NoSwap",
      "LimitedSwap",
    ]),
  ].map(replaceable);
}

/** `parseThresholdStatement` in `pkg/kubelet/eviction`. */
function wrongThresholds(settings: JsonObject): KubeletFinding[] {
  const isWrong = (limit: string): boolean =>
    limit.endsWith("%") ? parseFloat(limit) > 100 : parseFloat(limit) <= 0;
  const hint = 'use a size above zero, or "0%" to "100%"';
  return ["evictionHard", "evictionSoft"].flatMap((key) =>
    Object.values(settings[key] ?? {}).map(String).filter(isWrong)
      .flatMap((limit) => stops([key], `${quote(limit)} in ${key} is out of range`, hint))
  ).map(replaceable);
}

function missingReservations(settings: JsonObject): KubeletFinding[] {
  const has = (...path: string[]): boolean => valueAt(settings, path) !== undefined;
  const hasCpus = has("reservedSystemCPUs") || has("kubeReserved", "cpu") ||
    has("systemReserved", "cpu");
  return [
    ...settings["cpuManagerPolicy"] === "static" && !hasCpus
      ? stops(
        ["cpuManagerPolicy"],
        "cpuManagerPolicy static needs reserved CPUs",
        'add reservedSystemCPUs: "0"',
      )
      : [],
    ...settings["memoryManagerPolicy"] === "Static" && !has("reservedMemory")
      ? stops(
        ["memoryManagerPolicy"],
        "memoryManagerPolicy Static needs reserved memory",
        "add reservedMemory",
      )
      : [],
  ].map(replaceable);
}

/** `ParseThresholdConfig` in `pkg/kubelet/eviction`. */
function missingGracePeriods(settings: JsonObject): KubeletFinding[] {
  return Object.entries(settings["evictionSoft"] ?? {})
    .filter(([signal, limit]) =>
      !/^(0|100)%$/.test(`${limit}`) &&
      valueAt(settings, ["evictionSoftGracePeriod", signal]) === undefined
    )
    .flatMap(([signal]) =>
      stops(
        ["evictionSoft"],
        `${quote(signal)} in evictionSoft has no grace period`,
        "add it to evictionSoftGracePeriod",
      )
    )
    .map(replaceable);
}

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ */
const quantity = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:[KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/;

function wrongUnits(settings: JsonObject): KubeletFinding[] {
  const keys = [
    "kubeReserved",
    "systemReserved",
    "evictionHard",
    "evictionSoft",
    "containerLogMaxSize",
  ];
  return keys.flatMap((key) => {
    const value = settings[key];
    const texts = (isObject(value) ? Object.values(value) : [value]).filter((one) =>
      typeof one === "string"
    );
    const isShare = (text: string): boolean => key.startsWith("eviction") && /^[\d.]+%$/.test(text);
    return texts.filter((text) => text !== "" && !quantity.test(text) && !isShare(text))
      .flatMap((text) =>
        stops(
          [key],
          `${quote(text)} in ${key} is no quantity`,
          'write it like "500Mi", "2Gi" or "250m"',
        )
      );
  });
}
