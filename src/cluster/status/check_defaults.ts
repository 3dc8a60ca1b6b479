import { clusterSettings, settingChanges } from "../../assets/cluster_settings.ts";
import { isNewDefault } from "../../assets/earlier_releases/defaults.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { compareVersions } from "../../definition/version.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import { withFlagsOf } from "../settings/settings_in_effect.ts";
import { isNewKubeletDefault, kubeletDifferences } from "./check_nodes.ts";
import { note, type ObservedCluster, type StatusFinding } from "./cluster_status.ts";

/** Notes the defaults of this hakube that the cluster does not have. It keeps its own until the user agrees. */
export function checkDefaults(observed: ObservedCluster): StatusFinding[] {
  return [...checkSettings(observed), ...checkVersions(observed.plan)];
}

function checkSettings({ plan, reached, cluster }: ObservedCluster): StatusFinding[] {
  const wanted = clusterSettings(plan);
  const settings = withFlagsOf(reached.map(({ master }) => master.flags), wanted);
  const flags = settingChanges({ settings }, plan).filter((change) => isNewDefault(change, plan));
  const kubelets = [cluster?.kubelet, ...reached.map(({ master }) => master.kubelet)]
    .filter((actual) => actual !== undefined)
    .flatMap((actual) =>
      kubeletDifferences(wanted["kubelet"], actual)
        .filter((key) => isNewKubeletDefault(key, actual, plan))
    );
  const count = flags.length + new Set(kubelets).size;
  if (count === 0) return [];
  return [note(
    "new-defaults",
    `hakube has new defaults for ${count === 1 ? "a setting" : `${count} settings`}; ` +
      "to see them: hakube render DEFINITION, then hakube apply --dry-run DEFINITION",
  )];
}

function checkVersions({ definition, release }: ClusterPlan): StatusFinding[] {
  const defaults: readonly [keyof ClusterDefinition & `${string}Version`, string][] = [
    ["kubernetesVersion", release.newestPatch],
    ["etcdVersion", release.etcd],
    ["containerdVersion", release.containerd],
  ];
  const newer = defaults.filter(([key, version]) =>
    definition.input[key] === undefined && compareVersions(version, definition[key]) > 0
  );
  if (newer.length === 0) return [];
  const lines = newer.map(([key, version]) => `${key}: ${version}`).join(", ");
  return [note(
    "new-versions",
    `the cluster keeps its versions; to upgrade it, write this into the definition: ${lines}`,
  )];
}
