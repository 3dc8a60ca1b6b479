import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { defaultDefinitionNames, hasDefinitionName } from "../../../definition/file_format.ts";
import { UsageError } from "../../../errors.ts";
import type { CliContext } from "../../cli_context.ts";
import { parseWords } from "./complete.ts";

/**
 * Adds the definition to a command line that does not have it as its first argument. `install master0` becomes
 * `install cluster.yaml master0`. The definition comes from `--file`, from HAKUBE_FILE, or from the current directory.
 * @param args without the program's name
 * @throws UsageError if there are several definitions to choose from
 */
export async function withDefaultDefinition(
  program: CommandUnknownOpts,
  args: readonly string[],
  { ports: { files }, environment }: Pick<CliContext, "ports" | "environment">,
): Promise<readonly string[]> {
  const { command, commandEnd, positionals, given } = parseWords(program, [...args, ""]);
  const [argument, ...others] = command.registeredArguments;
  if (argument?.name() !== "definition") return args;
  const add = (paths: readonly string[]) => [
    ...args.slice(0, commandEnd),
    ...paths,
    ...args.slice(commandEnd),
  ];
  const named = given.filter(({ option }) => option.long === "--file");
  if (named.length > 0) return add(named.flatMap(({ value }) => value ?? []));
  const minimum = 1 + others.filter(({ required }) => required).length;
  if (await namesDefinition(positionals, minimum, others.length === 0, files)) return args;
  const variable = environment("HAKUBE_FILE");
  if (variable) return add([variable]);
  const kinds = await Promise.all(defaultDefinitionNames.map((name) => files.stat(name)));
  const found = defaultDefinitionNames.filter((_, index) => kinds[index] !== undefined);
  const [name, other] = found;
  if (other !== undefined && !asksForHelp(args)) {
    const words = args.slice(0, commandEnd).join(" ");
    throw new UsageError(`there are several cluster definitions here: ${found.join(", ")}`, [
      `name one of them, for example: hakube ${words} ${name}`,
    ]);
  }
  return name === undefined ? args : add([name]);
}

/** Decides whether the first argument is a definition or, for example, the name of a node. */
async function namesDefinition(
  positionals: readonly string[],
  minimum: number,
  isOnlyArgument: boolean,
  files: Pick<CliContext["ports"]["files"], "stat">,
): Promise<boolean> {
  const [first] = positionals;
  if (first === undefined) return false;
  if (isOnlyArgument || first === "-" || hasDefinitionName(first)) return true;
  if (positionals.length < minimum || positionals.length === 1 && first.endsWith(".db")) {
    return false;
  }
  // An add-on often has a directory with its name.
  return first.includes("/") || ![undefined, "directory"].includes((await files.stat(first))?.kind);
}

function asksForHelp(args: readonly string[]): boolean {
  return args.includes("--help") || args.includes("-h");
}
