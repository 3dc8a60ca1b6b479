import { safeDocument } from "../../../safe_text.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube show DEFINITION` */
export function addShowCommand(program: Program, context: CommandContext): void {
  const { ports, readInput, terminal } = context;
  clusterCommand(program, "show")
    .summary("print the complete definition with all defaults")
    .description(
      "Print the complete cluster definition with all defaults, as YAML or JSON.\n\n" +
        "The output is a valid definition too. SSH settings that can come from ~/.ssh/config are " +
        "only included if they are in your definition.",
    )
    .addHelpText("after", example("hakube show", "hakube show -o json | jq .masters"))
    .action(async (path, { allowTwoMasters = false, assetsDir }, command) => {
      const [{ loadDefinition }, { writtenDefinition }, { jsoncToYaml }] = await Promise.all([
        import("../../session/load_cluster.ts"),
        import("../../../definition/written_definition.ts"),
        import("../../../definition/jsonc_to_yaml.ts"),
      ]);
      const checked = await loadDefinition(path, ports, readInput, {
        allowTwoMasters,
        assets: { directory: assetsDir, rendersAgain: true },
      });
      const definition = writtenDefinition(checked.definition);
      const json = `${JSON.stringify(definition, undefined, 2)}\n`;
      terminal.out(safeDocument(command.optsWithGlobals().json ? json : jsoncToYaml(json)));
    });
}
