import type { Argument, CommandUnknownOpts, Option } from "@commander-js/extra-typings";
import { helpTopics } from "../../reference/help_topics.ts";

/** A possible word at the cursor. */
export interface Candidate {
  readonly value: string;
  readonly description?: string;
}

export interface Completion {
  readonly candidates: readonly Candidate[];
  /** Also complete files or directories; the shell does that itself. */
  readonly paths: "files" | "directories" | undefined;
  /** Whether the word can continue after a candidate, so that the shell adds no space. */
  readonly continues: boolean;
}

/** The keys of a definition whose entries have names. */
export type ListKey = "masters" | "workers" | "addons";

export interface CompletionDeps {
  /** Names of the entries below these keys of a definition; empty when it is unreadable. */
  readonly names: (definition: string, keys: readonly ListKey[]) => Promise<readonly string[]>;
  /** All values of a kind, for example of checks or hooks. */
  readonly listed: (kind: ValueKind) => Promise<readonly string[]>;
  /** The keys that a definition can have, such as `etcd.quotaBytes`. */
  readonly keys: () => readonly string[];
}

const nothing: Completion = { candidates: [], paths: undefined, continues: false };

/**
 * Completes the last word of a command line.
 * @param words without the name of the program; the last word is often empty
 */
export async function complete(
  program: CommandUnknownOpts,
  words: readonly string[],
  deps: CompletionDeps,
): Promise<Completion> {
  const parsed = parseWords(program, words);
  const { valueOf, prefix, typed, ended, command } = parsed;
  if (valueOf !== undefined) {
    const completion = await completeValue(valueOf, parsed, program, deps);
    const candidates = completion.candidates
      .map((candidate) => ({ ...candidate, value: prefix + candidate.value }));
    return { ...completion, candidates };
  }
  if (typed.startsWith("-") && !ended) return matching(optionCandidates(parsed), typed);
  if (command.commands.length > 0 && parsed.positionals.length === 0) {
    return matching(commandCandidates(command), typed);
  }
  const argument = argumentAt(command, parsed.positionals.length);
  return argument === undefined ? nothing : await completeValue(argument, parsed, program, deps);
}

function matching(candidates: readonly Candidate[], typed: string): Completion {
  return { ...nothing, candidates: candidates.filter(({ value }) => value.startsWith(typed)) };
}

function optionCandidates({ command, given }: ParsedWords): Candidate[] {
  const isGiven = (option: Option) => given.some((each) => each.option === option);
  return visibleOptions(command).filter((option) => !isGiven(option)).map((option) => ({
    value: option.long ?? option.flags,
    description: option.description,
  }));
}

function commandCandidates(command: CommandUnknownOpts): Candidate[] {
  return command.createHelp().visibleCommands(command)
    .map((each) => ({ value: each.name(), description: each.summary() || each.description() }));
}

function argumentAt(command: CommandUnknownOpts, index: number): Argument | undefined {
  const { registeredArguments } = command;
  const last = registeredArguments.at(-1);
  return registeredArguments[index] ?? (last?.variadic ? last : undefined);
}

async function completeValue(
  target: Option | Argument,
  parsed: ParsedWords,
  program: CommandUnknownOpts,
  deps: CompletionDeps,
): Promise<Completion> {
  const { typed } = parsed;
  if (target.argChoices !== undefined) return matching(named(target.argChoices), typed);
  const kind = valueKind(target);
  const isOption = "flags" in target;
  switch (kind) {
    case "file":
    case "directory":
      return { ...nothing, paths: kind === "file" ? "files" : "directories" };
    case "node":
      return matching(named(await otherNames(["masters", "workers"], parsed, deps)), typed);
    case "master": {
      const masters = await otherNames(["masters"], parsed, deps);
      return isOption ? listCompletion(masters, typed) : matching(named(masters), typed);
    }
    case "addon":
      return matching(named(await otherNames(["addons"], parsed, deps)), typed);
    case "preset": {
      const presets = (await deps.listed(kind)).filter((one) => !parsed.positionals.includes(one));
      return isOption ? listCompletion(presets, typed) : matching(named(presets), typed);
    }
    case "topic":
      return matching(helpCandidates(program, parsed, deps), typed);
    case "check":
    case "architecture":
    case "system":
      return listCompletion(await deps.listed(kind), typed);
    case "hook":
    case "network":
      return { ...matching(named(await deps.listed(kind)), typed), paths: "files" };
    case undefined:
      return nothing;
  }
}

function named(values: readonly string[]): Candidate[] {
  return values.map((value) => ({ value }));
}

/** What can follow these words of `hakube help`. */
function helpCandidates(
  program: CommandUnknownOpts,
  { positionals: [first, ...others], typed }: ParsedWords,
  deps: CompletionDeps,
): Candidate[] {
  if (first === undefined) {
    const topics = Object.entries(helpTopics).map(([value, description]) => ({
      value,
      description,
    }));
    return [...commandCandidates(program), ...topics];
  }
  if (others.length > 0) return [];
  const command = findCommand(program, first);
  if (command !== undefined) return commandCandidates(command);
  if (first !== "definition") return [];
  // There are hundreds of keys, so those inside another one are offered only after its dot.
  return named(deps.keys().filter((key) => !key.includes(".", typed.length)));
}

/** Names from the definition that are not on the command line yet. */
async function otherNames(
  keys: readonly ListKey[],
  { command, positionals }: ParsedWords,
  deps: CompletionDeps,
): Promise<string[]> {
  const index = command.registeredArguments.findIndex((each) => each.name() === "definition");
  const definition = positionals[index];
  if (definition === undefined) return [];
  const names = await deps.names(definition, keys);
  return names.filter((name) => !positionals.includes(name));
}

/** Completes the last value of a comma-separated list. */
function listCompletion(values: readonly string[], typed: string): Completion {
  const before = typed.slice(0, typed.lastIndexOf(",") + 1);
  const others = values.filter((value) => !before.split(",").includes(value));
  return { ...matching(named(others.map((value) => before + value)), typed), continues: true };
}

interface GivenOption {
  readonly option: Option;
  /** undefined if it has none, or if the last word is its value. */
  readonly value: string | undefined;
}

/** A parsed command line whose last word may be incomplete. */
export interface ParsedWords {
  readonly command: CommandUnknownOpts;
  /** The number of words up to the name of the command. */
  readonly commandEnd: number;
  /** Arguments before the last word. */
  readonly positionals: readonly string[];
  /** Options before the last word, with their values. */
  readonly given: readonly GivenOption[];
  /** The option that the last word is a value of, if any. */
  readonly valueOf: Option | undefined;
  /** The part of the last word before the value, for example `--log-dir=`. */
  readonly prefix: string;
  /** The last word or the value in it, as typed so far. */
  readonly typed: string;
  /** Whether `--` came before, so that no options follow. */
  readonly ended: boolean;
}

/**
 * Parses an incomplete command line.
 * @param words without the name of the program; the last word is often empty
 */
export function parseWords(program: CommandUnknownOpts, words: readonly string[]): ParsedWords {
  let command = program;
  let commandEnd = 0;
  let valueOf: Option | undefined;
  let ended = false;
  const positionals: string[] = [];
  const given: GivenOption[] = [];
  for (const [index, word] of words.slice(0, -1).entries()) {
    if (valueOf !== undefined) {
      // bash splits `--log-dir=logs` into three words.
      if (word === "=") continue;
      given.push({ option: valueOf, value: word });
      valueOf = undefined;
    } else if (ended) positionals.push(word);
    else if (word === "--") ended = true;
    else if (word.startsWith("-") && word !== "-") {
      for (const { option, value } of parseOptions(word, command)) {
        if (takesValue(option) && value === undefined) valueOf = option;
        else given.push({ option, value });
      }
    } else {
      const below = findCommand(command, word);
      if (below === undefined || positionals.length > 0) positionals.push(word);
      else [command, commandEnd] = [below, index + 1];
    }
  }
  const last = lastWord(words.at(-1) ?? "", command, valueOf);
  return { command, commandEnd, positionals, given, ended, ...last };
}

/** Finds a subcommand by its name or another name for it. */
export function findCommand(
  parent: CommandUnknownOpts,
  name: string,
): CommandUnknownOpts | undefined {
  return parent.commands.find((each) => each.name() === name || each.aliases().includes(name));
}

/** Parses the options in a word: `--log-dir=logs`, `-y`, or several in one, such as `-qfcluster.yaml`. */
function parseOptions(word: string, command: CommandUnknownOpts): GivenOption[] {
  const options = knownOptions(command);
  if (word.startsWith("--")) {
    const [name = "", ...values] = word.split("=");
    const option = options.find(({ long }) => long === name);
    const value = values.length === 0 ? undefined : values.join("=");
    return option === undefined ? [] : [{ option, value }];
  }
  const option = options.find(({ short }) => short === word.slice(0, 2));
  const rest = word.slice(2);
  if (option === undefined) return [];
  if (takesValue(option)) return [{ option, value: rest || undefined }];
  return [{ option, value: undefined }, ...(rest === "" ? [] : parseOptions(`-${rest}`, command))];
}

function lastWord(
  word: string,
  command: CommandUnknownOpts,
  valueOf: Option | undefined,
): Pick<ParsedWords, "valueOf" | "prefix" | "typed"> {
  if (valueOf !== undefined) return { valueOf, prefix: "", typed: word === "=" ? "" : word };
  const [, name, typed = ""] = /^(--[^=]+)=(.*)$/s.exec(word) ?? [];
  const option = knownOptions(command).find(({ long }) => name !== undefined && long === name);
  if (option === undefined) return { valueOf, prefix: "", typed: word };
  return { valueOf: option, prefix: `${name}=`, typed };
}

/** Returns the options that the help of a command shows. */
function visibleOptions(command: CommandUnknownOpts): Option[] {
  const help = command.createHelp();
  return [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)];
}

/** Returns all options that a command accepts. */
function knownOptions(command: CommandUnknownOpts): readonly Option[] {
  return command.parent === null
    ? command.options
    : [...command.options, ...knownOptions(command.parent)];
}

function takesValue(option: Option): boolean {
  return option.required || option.optional;
}

/** Kinds of values that can be completed. */
export type ValueKind =
  | "file"
  | "directory"
  | "node"
  | "master"
  | "addon"
  | "preset"
  | "topic"
  | "check"
  | "hook"
  | "network"
  | "architecture"
  | "system";

/** By the placeholder in the help text, for example `<file>` or `[nodes...]`. */
const kinds: Readonly<Record<string, ValueKind>> = {
  definition: "file",
  old: "file",
  file: "file",
  directory: "directory",
  node: "node",
  nodes: "node",
  master: "master",
  masters: "master",
  addons: "addon",
  presets: "preset",
  architectures: "architecture",
  systems: "system",
  source: "file",
  topic: "topic",
  checks: "check",
  hook: "hook",
  network: "network",
};

/** @returns undefined for values that cannot be completed, for example numbers */
function valueKind(target: Option | Argument): ValueKind | undefined {
  const word = "flags" in target ? /[<[]([^>\].]+)/.exec(target.flags)?.[1] : target.name();
  return word === undefined ? undefined : kinds[word];
}
