/** This folder has `hakube images`, which lists what nodes download. */

import { Option } from "@commander-js/extra-typings";
import { UsageError } from "../../../errors.ts";
import { safeDocument, safeLines } from "../../../safe_text.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, type ClusterFlags } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument } from "../../output/terminal.ts";
import type { imagesDocument } from "./images_documents.ts";

/** Lists for other programs. */
const formats = ["list", "crane", "skopeo", "aria2"] as const;

/** `hakube images DEFINITION` */
export function addImagesCommand(program: Program, context: CommandContext): void {
  clusterCommand(program, "images", needs.look)
    .summary("list everything that an air-gapped site must mirror")
    .description(
      "List all packages, files and images that an air-gapped site must mirror.\n\n" +
        "With --format, it prints input for a program that fills your mirror. The format list has " +
        "one image per line. The formats crane and skopeo have the source of each image, and its " +
        "destination in the mirror that the definition names. The format aria2 has the files to " +
        "download, with their checksums and the paths where the nodes expect them.",
    )
    .addOption(
      new Option("--format <format>", "print input for another program")
        .choices(formats),
    )
    .addHelpText(
      "after",
      example(
        "hakube images",
        "hakube images --format list | xargs -n1 docker pull",
        "hakube images --format crane | xargs -n2 crane copy",
        "hakube images --format skopeo |",
        "  xargs -n2 skopeo copy --all --preserve-digests",
        "hakube images --format aria2 | aria2c --input-file=- --dir=mirror",
      ),
    )
    .action((path, _options, command) => printSources(path, command.optsWithGlobals(), context));
}

async function printSources(
  path: string,
  options: ClusterFlags & { readonly format?: typeof formats[number] | undefined },
  context: CommandContext,
): Promise<void> {
  const { openFiles } = await import("../../session/open_files.ts");
  const { neededSources } = await import("../../../spec/sources/needed_sources.ts");
  const view = await import("./images_view.ts");
  const { terminal } = context;
  const { format, json, quiet } = options;
  if (json && format !== undefined) {
    throw new UsageError("--format cannot be combined with --json", ["use only one of them"]);
  }
  const { spec } = await openFiles(path, options, context);
  const { definition } = spec;
  const sources = neededSources(spec);
  if (json) {
    printDocument<typeof imagesDocument>(terminal, view.sourcesFields(definition, sources));
  } else if (format === undefined) {
    terminal.out(safeDocument(view.sourcesText(definition, sources)));
  } else {
    terminal.out(safeDocument(view.mirrorList(format, sources)));
    // An incomplete list would only be noticed at the air-gapped site.
    const charts = sources.files.flatMap(({ what, chart }) =>
      chart && format === "aria2" ? [`the ${what}; to get it, run: ${view.pullCommand(chart)}`] : []
    );
    const unknown = [...sources.unknown, ...charts].map((one) =>
      `warning: the list does not include ${one}`
    );
    if (!quiet) terminal.err(safeLines(unknown));
  }
}
