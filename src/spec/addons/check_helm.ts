import { helm, helm3, helm3End } from "../../catalog/helm.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { type FindingAt, warningAt } from "../../definition/finding.ts";
import { addonHelm } from "./addon_downloads.ts";

/** A cluster that keeps Helm 3 only because of its past, or of its mirror, should know how to leave it. */
export function checkHelm(definition: ClusterDefinition): FindingAt[] {
  const { input, mirrors, pack } = definition;
  if (input.helmVersion !== undefined || addonHelm(definition)?.version !== helm3.version) {
    return [];
  }
  const message =
    `charts are installed with Helm 3, which gets no security fixes after ${helm3End}`;
  const more = mirrors.helmReleases
    ? `, and put Helm ${helm.version} on the mirror`
    : pack
    ? ", and write a new pack"
    : "";
  return [warningAt(["addons"], "helm-3", message, `add "helmVersion": 4${more}`)];
}
