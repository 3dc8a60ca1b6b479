/** An option that at least this many commands have, with the same text, is described only once. */
const minCommands = 10;

/** An option in a help text: its first line, and the more deeply indented ones that continue it. */
const optionEntry = /^ {2}-.*(?:\n {4,}\S.*)*\n?/gm;

/** The argument that most commands have, with its usual text. */
const definitionEntry =
  /^ {2}definition +cluster definition, or - for standard input\s+\(default:[^)]*\)\n/m;

/** An option, as the help describes it. */
export interface HelpOption {
  /** For example `-f, --file <definition>`. */
  readonly flags: string;
  readonly meaning: string;
}

function parseOption(entry: string): HelpOption {
  const [flags = "", ...lines] = entry.trim().split(/\s{2,}/);
  return { flags, meaning: lines.join(" ") };
}

/** Returns the options in a help text. */
export function optionsOf(help: string): HelpOption[] {
  return [...help.matchAll(optionEntry)].map(([entry]) => parseOption(entry));
}

function isAmong(options: readonly HelpOption[], { flags, meaning }: HelpOption): boolean {
  return options.some((other) => other.flags === flags && other.meaning === meaning);
}

/** Finds the options that many commands have, except the global ones. */
export function findSharedOptions(
  helps: readonly string[],
  global: readonly HelpOption[],
): HelpOption[] {
  const commands = helps.map(optionsOf);
  return commands.flat().filter((option, index, all) =>
    !isAmong([...global, ...all.slice(0, index)], option) &&
    commands.filter((options) => isAmong(options, option)).length >= minCommands
  );
}

/** Returns what a help text says about the argument `definition`, if that is the usual text. */
export function definitionMeaning(help: string): string | undefined {
  const entry = definitionEntry.exec(help)?.[0];
  return entry === undefined ? undefined : parseOption(entry).meaning;
}

/**
 * Removes the global options and the usual definition from a help text, and replaces the shared options with a list
 * of their names.
 */
export function shortenHelp(
  help: string,
  global: readonly HelpOption[],
  shared: readonly HelpOption[],
): { readonly text: string; readonly sharedNames: readonly string[] } {
  const text = help
    .replaceAll(
      optionEntry,
      (entry) => isAmong([...global, ...shared], parseOption(entry)) ? "" : entry,
    )
    .replace(definitionEntry, "")
    .replaceAll(/^(?:(?:\w+ o|O)ptions|Arguments):\n\n/gm, "");
  const sharedNames = optionsOf(help).filter((option) => isAmong(shared, option))
    .map(({ flags }) => /--[\w-]+/.exec(flags)?.[0] ?? flags);
  return { text, sharedNames };
}
