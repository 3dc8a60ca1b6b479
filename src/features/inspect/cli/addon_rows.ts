import { addonDirectory } from "../../../assets/scripts/addon_files.ts";
import type { Addon, ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { addonDownload } from "../../../spec/addons/addon_downloads.ts";
import { sharedScriptPath } from "../../../spec/spec.ts";

type AddonFields = Pick<Addon, "name" | "kind" | "namespace" | "secretFile" | "once"> & {
  readonly directory: string;
  readonly url: string | undefined;
  readonly version: string | undefined;
  readonly sha256: string | undefined;
};

/** The add-ons, for `--json`. */
export function addonFields(definition: ClusterDefinition): AddonFields[] {
  return definition.addons.map((addon) => {
    const { name, kind, namespace, secretFile, once } = addon;
    const { url, sha256, chart } = addonDownload(definition, addon) ?? {};
    const directory = sharedScriptPath(definition, addonDirectory(addon));
    return {
      name,
      kind,
      namespace,
      directory,
      url,
      version: chart?.version,
      sha256,
      secretFile,
      once,
    };
  });
}

/** The line of the summary, as label and text; none without add-ons. */
export function addonRows({ addons }: ClusterDefinition): [string, string][] {
  return addons.length === 0 ? [] : [["add-ons", addons.map(({ name }) => name).join(", ")]];
}

/** The lines of the section in the long form; no section without add-ons. */
export function addonLines(definition: ClusterDefinition): string[][] {
  const lines = addonFields(definition).flatMap((addon) => [
    `  ${addon.name}: ${addon.kind} in the namespace ${addon.namespace}${
      addon.once ? ", once" : ""
    }`,
    `      files     ${addon.directory}/`,
    ...addon.url ? [`      downloads ${addon.url}`, `      sha256    ${addon.sha256}`] : [],
    ...addon.version ? [`      version   ${addon.version}`] : [],
    ...addon.secretFile ? [`      secrets   ${addon.secretFile}, only for this run`] : [],
  ]);
  const title = "ADD-ONS (last, in this order, on one master; see lib/operations/addons.sh)";
  return lines.length === 0 ? [] : [[title, "", ...lines]];
}
