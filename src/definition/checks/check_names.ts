/**
 * This folder has the rules of a definition that a schema cannot express, such as two nodes with the same address. Each
 * file covers one topic, and returns findings instead of throwing.
 */

import { isObject } from "../../json.ts";
import { type DefinitionDraft, draftNodes, isInvalid } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { canonicalFlag } from "../flag_names.ts";
import { type JsonPath, valueAt } from "../json_path.ts";
import { quote } from "../../text.ts";
import { closestMatch } from "../suggest.ts";
import { compareVersions, minorVersion } from "../version.ts";
import { type NameKind, releasesByName } from "./kubernetes_names.ts";

/** Checks flags, feature gates and admission plugins. A program does not start with one that it does not know. */
export function checkNames(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const release = isInvalid(draft, "kubernetesVersion")
    ? undefined
    : minorVersion(draft.kubernetesVersion ?? deps.releases.defaultVersion);
  const flags = writtenFlags(draft);
  const { error = [], warning = [] } = Object.groupBy(
    flags.flatMap(checkForm),
    ({ severity }) => severity,
  );
  const malformed = [...error, ...warning].slice(0, maxFindings);
  const names = [
    ...flags.filter(({ name }) => flagName.test(name))
      .map((flag) => ({ ...flag, name: canonicalFlag(flag.name) }))
      .flatMap((flag) => [flag, ...namesInValue(flag)]),
    ...writtenGates(draft),
  ];
  if (names.length === 0 || release === undefined || !hasNames(release)) return malformed;
  const unknown = names.filter(({ kind, name }) =>
    !releasesByName(kind).get(name)?.includes(release)
  );
  return [...malformed, ...unknown.slice(0, maxFindings).map((one) => describe(one, release))];
}

/** There may be a million names, and suggestions take time. */
const maxFindings = 20;

interface WrittenName {
  readonly kind: NameKind;
  readonly name: string;
  readonly path: JsonPath;
}

interface WrittenFlag extends WrittenName {
  readonly value: unknown;
}

const argumentLists: readonly (readonly [NameKind, JsonPath])[] = [
  ["kube-apiserver", ["clusterConfiguration", "apiServer", "extraArgs"]],
  ["kube-controller-manager", ["clusterConfiguration", "controllerManager", "extraArgs"]],
  ["kube-scheduler", ["clusterConfiguration", "scheduler", "extraArgs"]],
  ["kubelet", ["initConfiguration", "nodeRegistration", "kubeletExtraArgs"]],
  ["kubelet", ["joinConfiguration", "nodeRegistration", "kubeletExtraArgs"]],
];

function writtenFlags({ kubeadm }: DefinitionDraft): WrittenFlag[] {
  return argumentLists.flatMap(([kind, list]) => {
    const entries = valueAt(kubeadm, list);
    return (Array.isArray(entries) ? entries : []).flatMap((entry: unknown, index) => {
      const [name, value] = [valueAt(entry, ["name"]), valueAt(entry, ["value"])];
      // checkKubeadm() reports other types.
      if (typeof name !== "string" && name !== null) return [];
      return [{ kind, name: name ?? "", value, path: ["kubeadm", ...list, index] }];
    });
  });
}

const flagName = /^[a-zA-Z\d][\w-]*$/;

function checkForm({ name, value, path }: WrittenFlag): FindingAt[] {
  const report = (problem: string, hint: string) => [
    errorAt(path, "harmful-setting", `argument ${quote(name)} ${problem}`, hint),
  ];
  if (name.startsWith("-")) {
    return report("starts with a dash, so the program does not start", "remove the dashes");
  }
  if (!flagName.test(name)) {
    return report("is not the name of a flag", "write only letters, digits and hyphens in name");
  }
  const usual = canonicalFlag(name);
  const gates = usual === "feature-gates" && typeof value === "string" ? value.split(",") : [];
  const wrong = gates.find((gate) => gate !== "" && !/=\s*(1|0|t|f|true|false)\s*$/i.test(gate));
  if (wrong !== undefined) {
    return report(
      `has ${quote(wrong)}, so the program does not start`,
      "write NAME=true or NAME=false",
    );
  }
  if (value === null) return report("has no value", 'add one, or write "" for an empty text');
  if (usual === name) return [];
  const message = `argument ${quote(name)} has an underscore, so it does not replace an argument ${
    quote(usual)
  } of kubeadm or hakube`;
  return [warningAt(path, "harmful-setting", message, `write ${quote(usual)}`)];
}

function namesInValue({ kind, name, value, path }: WrittenFlag): WrittenName[] {
  if (typeof value !== "string" || value === "") return [];
  const items = value.split(",");
  if (kind === "kube-apiserver" && /^(en|dis)able-admission-plugins$/.test(name)) {
    return items.map((plugin) => ({ kind: "admissionPlugins", name: plugin, path }));
  }
  if (name !== "feature-gates") return [];
  // The programs of the control plane also accept "kube:Name=true".
  const prefix = kind === "kubelet" ? /^/ : /^\s*kube\s*:/;
  return items.filter((item) => item !== "").map((item) => ({
    kind: "featureGates",
    name: item.replace(prefix, "").split("=", 1).join().trim(),
    path,
  }));
}

const gateDocuments = [
  ["kubeadmGates", "clusterConfiguration"],
  ["featureGates", "kubeletConfiguration"],
  ["featureGates", "kubeProxyConfiguration"],
] as const;

function writtenGates(draft: DefinitionDraft): WrittenName[] {
  const documents = [
    ...gateDocuments.map(([kind, name]) => [kind, ["kubeadm", name]] as const),
    ...draftNodes(draft).filter(({ node }) => node.kubeletConfiguration !== undefined)
      .map(({ path }) => ["featureGates", [...path, "kubeletConfiguration"]] as const),
  ];
  return documents.flatMap(([kind, document]) => {
    const gates = valueAt(draft, [...document, "featureGates"]);
    return Object.entries(isObject(gates) ? gates : {}).filter(([, value]) => value !== null)
      .map(([name]) => ({ kind, name, path: [...document, "featureGates", name] }));
  });
}

/** The releases in the table, oldest first. Every one has this plugin. */
function knownReleases(): readonly string[] {
  return releasesByName("admissionPlugins").get("NodeRestriction") ?? [];
}

function hasNames(release: string): boolean {
  return knownReleases().includes(release);
}

/** Admission plugins that old guides recommend, and the release that removed them, before those in the table. */
const oldPlugins: ReadonlyMap<string, string> = new Map([
  // https://kubernetes.io/docs/concepts/security/pod-security-policy/
  ["PodSecurityPolicy", "1.25"],
  // https://github.com/kubernetes/kubernetes/pull/124505
  ["PersistentVolumeLabel", "1.31"],
]);

const labels: Readonly<Record<NameKind, string>> = {
  "kube-apiserver": "API server flag",
  "kube-controller-manager": "controller manager flag",
  "kube-scheduler": "scheduler flag",
  kubelet: "kubelet flag",
  admissionPlugins: "admission plugin",
  featureGates: "feature gate",
  kubeadmGates: "kubeadm feature gate",
};

function describe({ kind, name, path }: WrittenName, release: string): FindingAt {
  const report = (message: string, hint: string) => errorAt(path, "unknown-name", message, hint);
  const subject = `${labels[kind]} ${quote(name)}`;
  const releases = releasesByName(kind).get(name) ?? [];
  const added = releases.find((other) => compareVersions(other, release) > 0);
  if (added !== undefined) {
    const message = `the ${subject} needs Kubernetes ${added}, but the cluster has ${release}`;
    return report(message, "remove it, or change kubernetesVersion");
  }
  const last = releases.at(-1);
  const removed = last === undefined
    ? (kind === "admissionPlugins" ? oldPlugins.get(name) : undefined)
    : knownReleases().find((other) => compareVersions(other, last) > 0);
  if (removed !== undefined) {
    return report(`Kubernetes ${removed} removed the ${subject}`, "remove it");
  }
  return report(`Kubernetes ${release} has no ${subject}`, unknownHint(kind, name, release));
}

function unknownHint(kind: NameKind, name: string, release: string): string {
  const has = (other: NameKind, candidate: string) =>
    releasesByName(other).get(candidate)?.includes(release) ?? false;
  if (kind === "kubeadmGates" && has("featureGates", name)) {
    return "move it to the argument feature-gates of a program, or to kubeadm.kubeletConfiguration";
  }
  const owner = argumentLists.map(([program]) => program).find((program) => has(program, name));
  if (owner !== undefined) return `it is a flag of ${owner}`;
  const candidates = [...releasesByName(kind).keys()].filter((candidate) => has(kind, candidate));
  const match = closestMatch(name, candidates);
  if (match !== undefined) return `did you mean ${quote(match)}?`;
  return `remove it: no release since ${knownReleases()[0]} has it`;
}
