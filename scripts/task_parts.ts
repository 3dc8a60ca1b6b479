import { handOver } from "./hand_over.ts";
import { printLine } from "./print_line.ts";

/** One of the checks of `deno task static`, or one of the generators of `deno task generate`. */
export interface TaskPart {
  /** Its name on the command line. */
  readonly name: string;
  readonly what: string;
  readonly commands: readonly (readonly string[])[];
  readonly env?: Readonly<Record<string, string>>;
  /** What it needs besides Deno. Such a part runs only if the user names it. */
  readonly needs?: string;
}

/** The parts with these names, in the order of the table. No name means all that need only Deno. */
export function chooseParts(parts: readonly TaskPart[], names: readonly string[]): TaskPart[] {
  return parts.filter(({ name, needs }) =>
    names.length === 0 ? needs === undefined : names.includes(name)
  );
}

/** Runs the parts that the command line names, until one fails. @returns the exit code of the task */
export async function runParts(
  task: string,
  parts: readonly TaskPart[],
  words: readonly string[],
): Promise<number> {
  if (words.includes("--help") || words.includes("-h")) {
    printLine(usage(task, parts));
    return 0;
  }
  const unknown = words.filter((word) => !parts.some(({ name }) => name === word));
  if (unknown.length > 0) {
    printLine(`error: unknown name: ${unknown.join(", ")}\n${usage(task, parts)}`);
    return 2;
  }
  for (const { commands, env } of chooseParts(parts, words)) {
    for (const command of commands) {
      const code = await handOver(command, env);
      if (code !== 0) return code;
    }
  }
  return 0;
}

function usage(task: string, parts: readonly TaskPart[]): string {
  const lines = parts.map(({ name, what, needs }) =>
    `  ${name.padEnd(18)}${what}${needs === undefined ? "" : `; only by name, needs ${needs}`}`
  );
  return [`usage: deno task ${task} [NAME...]`, "", ...lines].join("\n");
}
