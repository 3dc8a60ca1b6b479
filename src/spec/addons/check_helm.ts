import { helm, helm3, helm3End } from "../../catalog/helm.ts";
import { readValues } from "../../definition/addons/read_values.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { errorAt, type FindingAt, warningAt } from "../../definition/finding.ts";
import { quote } from "../../text.ts";
import { addonHelm } from "./addon_downloads.ts";

/** Checks what depends on the release of Helm. */
export function checkHelm(definition: ClusterDefinition): FindingAt[] {
  return [...checkEndOfLife(definition), ...checkValuesFiles(definition)];
}

function checkValuesFiles(definition: ClusterDefinition): FindingAt[] {
  const download = addonHelm(definition);
  if (!(download?.packed ?? download)?.version.startsWith("3.")) return [];
  return definition.addons.flatMap(({ valuesFiles }, index) =>
    valuesFiles.filter(({ text }) => readValues(text).hasSeveralDocuments).map(({ reference }) =>
      errorAt(
        ["addons", index, "values"],
        "addon-file",
        `values ${quote(reference)} has several documents, but Helm 3 reads only the first one`,
        "make one file of each, and list them",
      )
    )
  );
}

/** A cluster that keeps Helm 3 only because of its past, or of its mirror, should know how to leave it. */
function checkEndOfLife(definition: ClusterDefinition): FindingAt[] {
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
