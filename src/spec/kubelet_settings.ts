import type {
  ClusterDefinition,
  JsonObject,
  NodeDefinition,
} from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";
import { durationIn } from "../formats/duration.ts";
import { isObject } from "../json.ts";
import { knownSettings } from "./known_settings.ts";
import { mergeConfiguration } from "./merge_configuration.ts";
import { nodePaths } from "./node_paths.ts";
import type { FileSpec } from "./spec.ts";
import { toYaml } from "./yaml_documents.ts";

/** systemd allows this long if unattended-upgrades is installed. Its file overrides the one that the kubelet writes. */
const shutdownSeconds = 30;

const noShutdown = {
  shutdownGracePeriod: "0s",
  shutdownGracePeriodCriticalPods: "0s",
  shutdownGracePeriodByPodPriority: [],
};

/** The kubelet refuses most combinations of these settings, so they all come from the same document. */
function decidesShutdown(settings: JsonObject): boolean {
  return Object.keys(noShutdown).some((key) => (settings[key] ?? null) !== null) ||
    valueAt(settings, ["featureGates", "GracefulNodeShutdown"]) === false;
}

/** When a machine shuts down, its kubelet first stops the applications, and then the critical pods. */
export function defaultShutdown({ kubeadm }: ClusterDefinition): JsonObject {
  if (decidesShutdown(kubeadm.kubeletConfiguration)) return {};
  return { shutdownGracePeriod: `${shutdownSeconds}s`, shutdownGracePeriodCriticalPods: "10s" };
}

/** `DefaultEvictionHard` in `pkg/kubelet/eviction/defaults_linux.go`. It has not changed since Kubernetes 1.30. */
export const defaultEvictionHard: Readonly<Record<string, string>> = {
  "memory.available": "100Mi",
  "nodefs.available": "10%",
  "nodefs.inodesFree": "5%",
  "imagefs.available": "15%",
  "imagefs.inodesFree": "5%",
};

/**
 * The limits that the user's `evictionHard` is merged into. A kubelet drops all its defaults as soon as its main file
 * has one limit. Only newer releases have `mergeDefaultEvictionSettings`; whoever writes that key has decided.
 * The settings of one node need none of this, because the kubelet merges them after it has filled in its defaults.
 */
export function defaultEviction(definition: ClusterDefinition): JsonObject {
  const { evictionHard, mergeDefaultEvictionSettings } = mergeConfiguration(
    {},
    knownSettings(definition, "kubeletConfiguration"),
  );
  const hasLimits = isObject(evictionHard) && Object.keys(evictionHard).length > 0;
  return hasLimits && mergeDefaultEvictionSettings === undefined
    ? { evictionHard: defaultEvictionHard }
    : {};
}

/** The settings in which the kubelet of a node differs from the others. */
export function ownKubeletSettings(
  definition: ClusterDefinition,
  node: NodeDefinition,
): JsonObject {
  if (node.kubeletConfiguration === undefined) return {};
  const kubeadm = { ...definition.kubeadm, kubeletConfiguration: node.kubeletConfiguration };
  const own = knownSettings({ ...definition, kubeadm }, "kubeletConfiguration");
  return mergeConfiguration(decidesShutdown(own) ? noShutdown : {}, own);
}

/** All files that {@link kubeletFiles} can have. */
export const kubeletPaths: readonly string[] = [
  nodePaths.ownKubeletSettings,
  nodePaths.ownKubeletDropIn,
  nodePaths.shutdownDelay,
];

/** What the kubelet of a node needs besides the settings that kubeadm gives to all. Most nodes need nothing. */
export function kubeletFiles(definition: ClusterDefinition, node: NodeDefinition): FileSpec[] {
  const own = ownKubeletSettings(definition, node);
  const seconds = shutdownPeriod(
    decidesShutdown(own) ? own : definition.kubeadm.kubeletConfiguration,
  );
  const document = {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    ...own,
  };
  return [
    ...(Object.keys(own).length === 0 ? [] : [
      file(nodePaths.ownKubeletSettings, "0600", toYaml([document])),
      file(nodePaths.ownKubeletDropIn, "0644", dropIn),
    ]),
    ...(seconds <= shutdownSeconds ? [] : [
      file(nodePaths.shutdownDelay, "0644", `[Login]\nInhibitDelayMaxSec=${seconds}\n`),
    ]),
  ];
}

/** kubeadm's own drop-in sets the first flag in this variable. */
const dropIn = `[Service]
Environment="KUBELET_CONFIG_ARGS=--config=${nodePaths.kubeletConfiguration} --config-dir=${
  nodePaths.ownKubeletSettings.replace(/\/[^/]+$/, "")
}"
`;

function file(path: string, mode: FileSpec["mode"], text: string): FileSpec {
  return { step: "kubelet", path, mode, content: `# Written by hakube.\n${text}` };
}

/** In seconds. */
function shutdownPeriod(
  { shutdownGracePeriod, shutdownGracePeriodByPodPriority }: JsonObject,
): number {
  const periods = [
    durationIn("s", `${shutdownGracePeriod}`),
    ...(Array.isArray(shutdownGracePeriodByPodPriority) ? shutdownGracePeriodByPodPriority : [])
      .map((group) => Number(valueAt(group, ["shutdownGracePeriodSeconds"]) ?? 0)),
  ];
  return Math.ceil(periods.reduce((sum, seconds) => sum + seconds, 0)) || 0;
}
