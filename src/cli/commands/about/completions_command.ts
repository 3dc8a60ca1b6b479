import { Argument } from "@commander-js/extra-typings";
import { readBundledText } from "../../../assets/bundled_files.ts";
import type { Files } from "../../../ports.ts";
import { safeDocument, safeLines } from "../../../safe_text.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument } from "../../output/terminal.ts";
import type { completionScriptDocument } from "./about_documents.ts";

/** `hakube completions SHELL`, and `hakube __complete -- WORDS...`, which the completion scripts call. */
export function addCompletionsCommand(program: Program, context: CommandContext): void {
  const { terminal } = context;
  program
    .command("completions")
    .alias("completion")
    .summary("print a completion script for bash, zsh or fish")
    .description(
      "Print a completion script for bash, zsh or fish. It completes commands, options, presets, " +
        "and the names of nodes and add-ons.\n\n" +
        "If the directory in an example does not exist, create it first with mkdir -p. For zsh, add fpath+=~/.zfunc to ~/.zshrc before compinit is called.",
    )
    .addArgument(new Argument("<shell>", "name of your shell").choices(completedShells))
    .addHelpText(
      "after",
      example(
        "hakube completions bash >~/.local/share/bash-completion/completions/hakube",
        "hakube completions zsh >~/.zfunc/_hakube",
        "hakube completions fish >~/.config/fish/completions/hakube.fish",
      ),
    )
    .action(async (shell, _options, command) => {
      const text = await readCompletionScript(context.ports.files, shell);
      if (!command.optsWithGlobals().json) return terminal.out(safeDocument(text));
      printDocument<typeof completionScriptDocument>(terminal, {
        kind: "CompletionScript",
        shell,
        text,
      });
    });
  addCompleteCommand(program, context);
}

function addCompleteCommand(program: Program, context: CommandContext): void {
  const { terminal } = context;
  program
    .command("__complete", { hidden: true })
    .argument("[words...]")
    .action(async (words) => {
      const [{ complete }, { completionDeps }, { withDefaultDefinition }] = await Promise.all([
        import("./complete.ts"),
        import("./completion_deps.ts"),
        import("./default_definition.ts"),
      ]);
      const deps = completionDeps(context);
      const { paths, ...asTyped } = await complete(program, words, deps);
      // Without a definition, the next word can be its file, or the name of a node in the default one.
      const before = await withDefaultDefinition(program, words.slice(0, -1), context)
        .catch(() => words.slice(0, -1));
      const { candidates, continues } = before.length === words.length - 1
        ? asTyped
        : await complete(program, [...before, words.at(-1) ?? ""], deps);
      const lines = candidates.map(({ value, description }) =>
        description === undefined ? value : `${value}\t${description}`
      );
      const directives = [
        ...(paths === undefined ? [] : [`:${paths}`]),
        ...(continues ? [":goes-on"] : []),
      ];
      terminal.out(safeLines([...lines, ...directives]));
    });
}

const completedShells = ["bash", "zsh", "fish"] as const;

/** Reads the completion script for a shell. The script calls `hakube __complete` for each completion. */
async function readCompletionScript(
  files: Files,
  shell: typeof completedShells[number],
): Promise<string> {
  return await readBundledText(files, `templates/completions/hakube.${shell}`);
}
