import { safeDocument } from "../../../safe_text.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { captureHelp, example, plainOutput } from "../../output/help_configuration.ts";
import { printDocument } from "../../output/terminal.ts";
import type { manualPageDocument } from "./about_documents.ts";

/** `hakube man` */
export function addManCommand(program: Program, { terminal }: CommandContext): void {
  program
    .command("man")
    .summary("print the manual page, in the format of man")
    .description(
      "Print the manual page, in the format that the program man reads.",
    )
    .addHelpText(
      "after",
      example("hakube man | man -l -", "hakube man >~/.local/share/man/man1/hakube.1"),
    )
    .action(async (_options, command) => {
      const { manualPage } = await import("../../reference/manual_page.ts");
      const text = manualPage(program, (each) => {
        const [, examples = ""] = captureHelp(each, plainOutput).split("\nExample:\n");
        return examples.trimEnd().split("\n").map((line) => line.replace(/^ {2}/, ""));
      });
      if (!command.optsWithGlobals().json) return terminal.out(safeDocument(text));
      printDocument<typeof manualPageDocument>(terminal, { kind: "ManualPage", text });
    });
}
