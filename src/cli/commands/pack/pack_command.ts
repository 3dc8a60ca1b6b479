/** This folder has `hakube pack`, which writes the file for an air-gapped site. */

import { Option } from "@commander-js/extra-typings";
import { systems } from "../../../spec/sources/systems.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube pack DEFINITION` */
export function addPackCommand(program: Program, context: CommandContext): void {
  const names = systems.map(({ name }) => name).join(", ");
  const list = (text: string, earlier: string[] = []): string[] => [...earlier, ...text.split(",")];
  clusterCommand(program, "pack", needs.pack)
    .summary("download everything for an air-gapped site into one file")
    .description(
      "Download all packages and images that the nodes need into one tar file, for a site " +
        "without internet access. To see what it will contain, run hakube images.\n\n" +
        "At the end, the command prints a block that starts with pack. If you paste it into the " +
        "definition, the file is uploaded to the masters during the installation. You can also " +
        "unpack the file on " +
        "your own web server.\n\n" +
        "To give an option several values, separate them with commas.",
    )
    .option("-o, --output <file>", "file to write; default: CLUSTER-VERSION.tar")
    .option("--force", "replace the file if it exists")
    .addOption(
      new Option("--architecture <architectures>", "pack only for these processors: amd64 or arm64")
        .argParser(list),
    )
    .addOption(
      new Option("--system <systems>", `pack only for these systems: ${names}`).argParser(list),
    )
    .addOption(
      new Option(
        "--distribution-mirror <urls>",
        "also pack the packages that nodes need from Debian or Ubuntu itself, from these mirrors",
      )
        .argParser(list),
    )
    .addOption(
      new Option("--login <registry=file>", "log in to a registry; the file has USER:TOKEN")
        .argParser((text, earlier: string[] = []): string[] => [...earlier, text]),
    )
    .option(
      "--public",
      "download from the public servers, without the definition's mirrors and proxy",
    )
    .addHelpText(
      "after",
      example("hakube pack -o site.tar --system debian-13 --architecture amd64"),
    )
    .action(async (path, _options, command) => {
      const { runPack } = await import("./run_pack.ts");
      await runPack(path, command.optsWithGlobals(), context);
    });
}
