import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { compareVersions } from "../../definition/version.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import { note, type StatusFinding } from "./cluster_status.ts";

/** Notes the default versions of this hakube that the cluster does not have. It keeps its own until the user agrees. */
export function checkDefaultVersions({ definition, release }: ClusterPlan): StatusFinding[] {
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
