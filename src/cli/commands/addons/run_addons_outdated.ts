import { z } from "zod";
import { newerVersions } from "../../../download/chart_versions.ts";
import { listVersions } from "../../../download/charts.ts";
import { HakubeError } from "../../../errors.ts";
import { jsonDocument } from "../../../json_document.ts";
import { safeLines } from "../../../safe_text.ts";
import { linesIf, listNames } from "../../../text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { ClusterFlags } from "../../options.ts";
import { clusterArguments, exitCodeOf, reportError } from "../../output/error_report.ts";
import { tableText } from "../../output/table.ts";
import { printDocument } from "../../output/terminal.ts";
import { askServer, confirmLogins, originalDownload } from "./addon_servers.ts";
import { EditedDefinition, selectAddons } from "./edited_definition.ts";

const chartShape = z.object({
  name: z.string().describe("Name of the add-on."),
  version: z.string().describe("Its version in the definition."),
  newer: z.array(z.string()).optional().describe(
    "Newest first. Absent if its server could not be asked.",
  ),
  error: z.string().optional().describe("Why its server could not be asked."),
});

type Chart = z.infer<typeof chartShape>;

export const addonVersionsDocument = jsonDocument("AddonVersions", {
  commands: ["addons outdated"],
  meaning: "The newer versions of the charts in a definition.",
}, {
  charts: z.array(chartShape).describe("The add-ons that name a repository."),
  unchecked: z.array(z.string()).describe(
    "The add-ons with a `url`, which has no list of versions.",
  ),
});

/** Runs `hakube addons outdated`. A server that fails does not hide the answers of the others. */
export async function runAddonsOutdated(
  path: string,
  names: readonly string[],
  options: ClusterFlags,
  context: CommandContext,
): Promise<void> {
  const { terminal, setExitCode } = context;
  const edited = await EditedDefinition.read(path, options, context);
  const definition = await edited.check();
  const addons = selectAddons(definition, names);
  await confirmLogins(definition, addons, edited);
  const charts: Chart[] = [];
  for (const addon of addons) {
    const place = originalDownload(definition, addon, edited)?.lookup;
    if (place === undefined) continue;
    const chart = { name: addon.name, version: place.version };
    try {
      const versions = await askServer(
        definition,
        place.mirror,
        edited,
        (servers) => listVersions(place, servers),
      );
      charts.push({ ...chart, newer: newerVersions(place.version, versions) });
    } catch (error) {
      if (!(error instanceof HakubeError)) throw error;
      if (!options.json) reportError(error, terminal, { json: false });
      setExitCode(exitCodeOf(error));
      charts.push({ ...chart, error: error.message });
    }
  }
  const unchecked = addons.filter(({ source }) => source.from === "url").map(({ name }) => name);
  if (options.json) {
    return printDocument<typeof addonVersionsDocument>(terminal, {
      kind: "AddonVersions",
      charts,
      unchecked,
    });
  }
  if (charts.length > 0) {
    terminal.out(tableText([["ADD-ON", "VERSION", "NEWER"], ...charts.map(rowOf)]));
  }
  if (!options.quiet) {
    terminal.err(safeLines(notes(charts, unchecked, clusterArguments(path, options.assetsDir))));
  }
}

function rowOf({ name, version, newer }: Chart): string[] {
  return [name, version, newer === undefined ? "unknown" : listNames(newer, 4) || "none"];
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
