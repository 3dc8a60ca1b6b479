import { CommandLineParser } from "../command_lines/command_line_parser.ts";
import {
  type CodeBlock,
  type CommandLine,
  commandLines,
  findCodeBlocks,
  hasCommands,
  skipReason,
} from "../command_lines/code_blocks.ts";
import {
  hakubeArguments,
  type ShellCommand,
  shellCommands,
  taskOf,
} from "../command_lines/shell_commands.ts";
import type { Finding } from "../finding.ts";
import type { SourceFile } from "../source_file.ts";

/** Old changes may mention commands that no longer exist. */
const changelog = "CHANGELOG.md";

/**
 * Checks the command lines in Markdown. hakube's own parser must accept them, and tasks and programs must exist.
 * `tests/cli/documented_commands_test.ts` runs all blocks, except those with a reason not to.
 */
export function commandLineFindings(files: readonly SourceFile[]): Finding[] {
  const facts: Facts = {
    parser: new CommandLineParser(),
    tasks: tasksOf(files),
    paths: new Set(files.map(({ path }) => path)),
  };
  return files.filter(({ path }) => path.endsWith(".md") && path !== changelog)
    .flatMap(({ path, text }) =>
      [
        ...findCodeBlocks(text).flatMap((fence) =>
          hasCommands(fence) ? commandProblems(fence, facts) : outputProblems(fence, facts)
        ),
        ...proseProblems(text, facts),
        ...programProblems(text, facts),
      ].map(({ line, message }) => ({ path, line, rule: "command-lines", message }))
    );
}

interface Facts {
  readonly parser: CommandLineParser;
  readonly tasks: ReadonlySet<string>;
  readonly paths: ReadonlySet<string>;
}

type BlockProblem = Pick<Finding, "line" | "message">;

function tasksOf(files: readonly SourceFile[]): Set<string> {
  const config = files.find(({ path }) => path === "deno.json")?.text ?? "{}";
  return new Set(Object.keys(JSON.parse(config).tasks ?? {}));
}

function commandProblems(fence: CodeBlock, facts: Facts): BlockProblem[] {
  const reason = skipReason(fence);
  return [
    ...missingTests(fence, reason ?? "", facts),
    ...commandLines(fence).flatMap((line) => lineProblems(line, reason, facts)),
  ];
}

/** If a reason names a test, the test must exist. */
function missingTests({ line }: CodeBlock, reason: string, { paths }: Facts): BlockProblem[] {
  return [...reason.matchAll(/\btests\/[\w/]+\.ts\b/g)]
    .filter(([path]) => !paths.has(path))
    .map(([path]) => ({ line: line - 1, message: `${path} does not exist` }));
}

function lineProblems(
  { text, line }: CommandLine,
  reason: string | undefined,
  { parser, tasks }: Facts,
): BlockProblem[] {
  return parseLine(text).flatMap((command) => {
    const args = hakubeArguments(command);
    const task = args === undefined ? taskOf(command) : undefined;
    const problem = args !== undefined
      ? parser.findError(args)
      : task !== undefined && !tasks.has(task)
      ? `unknown task "${task}"`
      : reason === undefined
      ? `no test runs "${command.words[0]}"; explain why above the block: <!-- not run: REASON -->`
      : undefined;
    return problem === undefined ? [] : [{ line, message: `"${text}": ${problem}` }];
  });
}

/** Parses a line. Unsupported syntax becomes the name of a single unknown command. */
function parseLine(text: string): ShellCommand[] {
  try {
    return shellCommands(text);
  } catch {
    return [{ words: [text], output: undefined, readsPipe: false }];
  }
}

/** Checks the examples in hakube's output, such as its help. */
function outputProblems({ lines, line }: CodeBlock, { parser }: Facts): BlockProblem[] {
  return lines.flatMap((text, index) => {
    if (!/^ *hakube [\w-]/.test(text)) return [];
    const problems = parseLine(text).map((command) => {
      const args = hakubeArguments(command);
      return args === undefined ? undefined : parser.findError(args);
    });
    return problems.filter((problem) => problem !== undefined)
      .map((problem) => ({ line: line + index, message: `"${text.trim()}": ${problem}` }));
  });
}

/** Checks the commands and tasks in prose, where arguments may be missing. */
function proseProblems(text: string, { parser, tasks }: Facts): BlockProblem[] {
  return [...text.matchAll(/`((?:hakube|deno task) [^`]+)`/g)].flatMap(
    ({ index, 1: name = "" }) => {
      const words = name.split(/\s+/);
      const task = taskOf({ words });
      const problem = task === undefined
        ? parser.findError(words.slice(1), true)
        : tasks.has(task)
        ? undefined
        : `unknown task "${task}"`;
      const line = text.slice(0, index).split("\n").length;
      return problem === undefined ? [] : [{ line, message: `"${name}": ${problem}` }];
    },
  );
}

/** Checks that the files and folders exist that `deno run` and `deno test` get. */
function programProblems(text: string, { paths }: Facts): BlockProblem[] {
  const commands = text.matchAll(
    /\bdeno\s+(?:run|test)(?:\s+-\S+)*\s+((?:scripts|tests)\/[\w./]*\w)/g,
  );
  return [...commands].flatMap(({ index, 1: program = "" }) =>
    [...paths].some((path) => path === program || path.startsWith(`${program}/`))
      ? []
      : [{ line: text.slice(0, index).split("\n").length, message: `${program} does not exist` }]
  );
}
