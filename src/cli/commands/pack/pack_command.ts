import { Option } from "@commander-js/extra-typings";
import { systems } from "../../../plan/sources/systems.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** This folder has `hakube pack`, which writes the file for an air-gapped site. */

/** `hakube pack DEFINITION` */
export function addPackCommand(program: Program, context: CommandContext): void {
  const names = systems.map(({ name }) => name).join(", ");
  const list = (text: string, earlier: string[] = []): string[] => [...earlier, ...text.split(",")];
  clusterCommand(program, "pack")
    .summary("download everything for an air-gapped site into one file")
    .description(
      "Download everything that hakube images lists into one tar file, for the key pack in the " +
        "definition, or for your own web server. Separate several values by commas.",
    )
    .option("-o, --output <file>", "file to write; default: CLUSTER-VERSION.tar")
    .option("--force", "replace the file if it exists")
    .addOption(new Option("--architecture <architectures>", "only amd64 or arm64").argParser(list))
    .addOption(new Option("--system <systems>", `only ${names}`).argParser(list))
    .addOption(
      new Option(
        "--distribution-mirror <urls>",
        "mirrors of Debian or Ubuntu, to add their packages",
      )
        .argParser(list),
    )
    .addOption(
      new Option("--login <registry=file>", "log in to a registry; the file has USER:TOKEN")
        .argParser((text, earlier: string[] = []): string[] => [...earlier, text]),
    )
    .option("--public", "ignore the mirrors and the proxy in the definition")
    .addHelpText(
      "after",
      example("hakube pack -o site.tar --system debian-13 --architecture amd64"),
    )
    .action(async (path, _options, command) => {
      const { runPack } = await import("./run_pack.ts");
      await runPack(path, command.optsWithGlobals(), context);
    });
}
