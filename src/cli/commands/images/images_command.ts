import { Option } from "@commander-js/extra-typings";
import { UsageError } from "../../../errors.ts";
import { safeDocument, safeLines } from "../../../safe_text.ts";
import type { CliContext, CommandContext, GlobalOptions, Program } from "../../cli_context.ts";
import { assetsDirOption } from "../../options.ts";
import { reportProblems } from "../../output/error_report.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument, type Terminal } from "../../output/terminal.ts";
import type { imagesDocument } from "./images_documents.ts";

/** Lists for other programs. */
const formats = ["list", "crane", "skopeo", "aria2"] as const;

/** `hakube images DEFINITION` */
export function addImagesCommand(program: Program, context: CommandContext): void {
  const { terminal } = context;
  program
    .command("images")
    .summary("list everything that an air-gapped site must mirror")
    .description(
      "List all packages, files and images that an air-gapped site must mirror.\n\n" +
        "--format prints input for other programs. list: one image per line. crane and skopeo: " +
        "source and destination of each image, with the mirrors from the definition. aria2: " +
        "files with checksums, at the paths where the nodes expect them.",
    )
    .argument("<definition>", "cluster definition, or - for standard input")
    .addOption(
      new Option("--format <format>", "print input for another program")
        .choices(formats),
    )
    .addOption(assetsDirOption())
    .option("--allow-two-masters", "allow two masters (less reliable than one)")
    .addHelpText(
      "after",
      example(
        "hakube images cluster.json",
        "hakube images --format list cluster.json | xargs -n1 docker pull",
        "hakube images --format crane cluster.json | xargs -n2 crane copy",
        "hakube images --format skopeo cluster.json |",
        "  xargs -n2 skopeo copy --all --preserve-digests",
        "hakube images --format aria2 cluster.json | aria2c --input-file=- --dir=mirror",
      ),
    )
    .action((path, options, command) =>
      printSources(path, { ...options, ...command.optsWithGlobals() }, context, terminal)
    );
}

async function printSources(
  path: string,
  options: GlobalOptions & {
    readonly assetsDir: string;
    readonly format?: typeof formats[number] | undefined;
    readonly allowTwoMasters?: true | undefined;
  },
  { ports, readInput }: CliContext,
  terminal: Terminal,
): Promise<void> {
  const [{ loadDefinition }, { planCluster }, { plannedSources }, view] = await Promise.all([
    import("../../session/load_cluster.ts"),
    import("../../../plan/plan_cluster.ts"),
    import("../../../plan/sources/planned_sources.ts"),
    import("./images_view.ts"),
  ]);
  const { allowTwoMasters = false, format, json, quiet } = options;
  if (json && format !== undefined) {
    throw new UsageError("--format cannot be combined with --json", ["use only one of them"]);
  }
  const { definition, warnings } = await loadDefinition(path, ports, readInput, {
    allowTwoMasters,
    assets: { directory: options.assetsDir, rendersAgain: true },
  });
  if (!json && !quiet) reportProblems(path, warnings, terminal);
  const sources = plannedSources(planCluster(definition));
  if (json) {
    printDocument<typeof imagesDocument>(terminal, view.sourcesFields(definition, sources));
  } else if (format === undefined) {
    terminal.out(safeDocument(view.sourcesText(definition, sources)));
  } else {
    terminal.out(safeDocument(view.mirrorList(format, sources)));
    // An incomplete list would only be noticed at the air-gapped site.
    const unknown = sources.unknown.map((one) => `warning: the list does not include ${one}`);
    if (!quiet) terminal.err(safeLines(unknown));
  }
}
