import { safeDocument } from "../../../safe_text.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube show DEFINITION` */
export function addShowCommand(program: Program, context: CommandContext): void {
  const { terminal } = context;
  clusterCommand(program, "show", needs.show)
    .summary("print the complete definition with all defaults")
    .description(
      "Print the complete cluster definition with all defaults, as YAML or JSON.\n\n" +
        "The output is a valid definition too. SSH settings that can come from ~/.ssh/config are " +
        "only included if they are in your definition.",
    )
    .addHelpText("after", example("hakube show", "hakube show -o json | jq .masters"))
    .action(async (path, options, command) => {
      const [{ openWorkspace }, { writtenDefinition }, { jsoncToYaml }] = await Promise.all([
        import("../../../workspace/open.ts"),
        import("../../../definition/written_definition.ts"),
        import("../../../definition/jsonc_to_yaml.ts"),
      ]);
      const checked = await openWorkspace(path, context.needs(), options, context);
      const definition = writtenDefinition(checked.definition);
      const json = `${JSON.stringify(definition, undefined, 2)}\n`;
      terminal.out(safeDocument(command.optsWithGlobals().json ? json : jsoncToYaml(json)));
    });
}
