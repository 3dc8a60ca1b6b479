import * as z from "zod";
import { presetVersion, presetWithUrl } from "../../../catalog/presets.ts";
import type { Addon, ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { newerVersions } from "../../../download/chart_versions.ts";
import { deprecationNotice, readHistory } from "../../../download/charts.ts";
import { readPresetHistory } from "../../../download/preset_history.ts";
import { HakubeError } from "../../../errors.ts";
import { jsonDocument } from "../../../json_document.ts";
import { safeLines } from "../../../safe_text.ts";
import { linesIf, listNames } from "../../../text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { ClusterFlags } from "../../options.ts";
import { clusterArguments, exitCodeOf, reportError } from "../../output/error_report.ts";
import { tableText } from "../../output/table.ts";
import { printDocument, warn } from "../../output/terminal.ts";
import { askServer, confirmLogins, originalDownload } from "./addon_servers.ts";
import { EditedDefinition, selectAddons } from "../../session/edited_definition.ts";

const chartShape = z.object({
  name: z.string().describe("Name of the add-on."),
  version: z.string().describe("Its version in the definition."),
  newer: z.array(z.string()).optional().describe(
    "Newest first. Absent if its server could not be asked.",
  ),
  deprecated: z.literal(true).optional().describe("Its authors have given the chart up."),
  gone: z.literal(true).optional().describe(
    "Its server does not have the version in the definition.",
  ),
  error: z.string().optional().describe("Why its server could not be asked."),
});

type Chart = z.infer<typeof chartShape>;

export const addonVersionsDocument = jsonDocument("AddonVersions", {
  commands: ["addons outdated"],
  meaning: "The newer versions of the charts in a definition.",
}, {
  charts: z.array(chartShape).describe("The add-ons that name a repository."),
  presets: z.array(chartShape).describe(
    "The add-ons with the `url` of a preset. Their errors do not change the exit code.",
  ),
  unchecked: z.array(z.string()).describe(
    "The add-ons with a `url` for which hakube has found no list of versions.",
  ),
});

/** Runs `hakube addons outdated`. A server that fails does not hide the answers of the others. */
export async function runAddonsOutdated(
  path: string,
  names: readonly string[],
  options: ClusterFlags,
  context: CommandContext,
): Promise<void> {
  const { terminal } = context;
  const edited = await EditedDefinition.read(path, options, context);
  const definition = await edited.check();
  const addons = selectAddons(definition, names);
  await confirmLogins(definition, addons, edited);
  const [charts, presets]: [Chart[], Chart[]] = [[], []];
  for (const addon of addons) {
    (addon.source.from === "url" ? presets : charts).push(
      ...await lookUp(definition, addon, edited),
    );
  }
  const all = [...charts, ...presets];
  const unchecked = addons.filter(({ name, source }) =>
    source.from === "url" && !presets.some((one) => one.name === name && one.newer)
  )
    .map(({ name }) => name);
  if (options.json) {
    return printDocument<typeof addonVersionsDocument>(terminal, {
      kind: "AddonVersions",
      charts,
      presets,
      unchecked,
    });
  }
  if (all.length > 0) terminal.out(tableText([["ADD-ON", "VERSION", "NEWER"], ...all.map(rowOf)]));
  for (const { name, version, deprecated, gone } of all) {
    if (deprecated) warn(terminal, deprecationNotice(name));
    if (gone) {
      warn(
        terminal,
        `the server of ${name} has no version ${version}, so a master cannot download it`,
      );
    }
  }
  for (const { error } of presets) if (error) warn(terminal, error);
  if (options.quiet) return;
  const unlisted = unchecked.filter((name) => !presets.some((one) => one.name === name));
  terminal.err(safeLines(notes(all, unlisted, clusterArguments(path, options.assetsDir))));
}

/** @returns nothing for an add-on without a list of versions */
async function lookUp(
  definition: ClusterDefinition,
  addon: Addon,
  edited: EditedDefinition,
): Promise<Chart[]> {
  const { lookup: place, origin = "" } = originalDownload(definition, addon, edited) ?? {};
  const preset = presetWithUrl(origin);
  const [name, version] = [addon.name, place?.version ?? presetVersion(origin)];
  const read = place
    ? readHistory.bind(null, place)
    : preset && readPresetHistory.bind(null, preset, version);
  if (read === undefined) return [];
  try {
    const { versions, isDeprecated } = await askServer(definition, place?.mirror, edited, read);
    return [{
      name,
      version,
      newer: newerVersions(version, versions),
      ...isDeprecated && { deprecated: true },
      ...!versions.includes(version) && { gone: true },
    }];
  } catch (error) {
    if (!(error instanceof HakubeError)) throw error;
    // The definition does not name the servers of presets, so a site need not reach them.
    if (place && !edited.options.json) reportError(error, edited.context.terminal, { json: false });
    if (place) edited.context.setExitCode(exitCodeOf(error));
    return [{ name, version, error: error.message }];
  }
}

function rowOf({ name, version, newer, deprecated, gone }: Chart): string[] {
  const list = newer === undefined ? "unknown" : listNames(newer, 4) || "none";
  return [name, gone ? `${version} (gone)` : version, deprecated ? `${list} (deprecated)` : list];
}

function notes(
  charts: readonly Chart[],
  unchecked: readonly string[],
  definition: string,
): string[] {
  return linesIf(
    [charts.length === 0, "There is no chart with a repository."],
    [
      unchecked.length > 0,
      `Not checked, because a url has no list of versions: ${unchecked.join(", ")}`,
    ],
    [
      charts.some(({ newer }) => newer?.length),
      `To update a chart, change its version, and run: hakube addons pin ${definition} ADD-ON`,
    ],
  );
}
