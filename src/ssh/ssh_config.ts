import { ConnectionError } from "../errors.ts";
import type { Files } from "../ports.ts";
import { matchesAny } from "./patterns.ts";
import {
  type ConfigFile,
  type ConfigLine,
  loadConfigFiles,
  type LoadedLine,
} from "./ssh_config_files.ts";
import { isIgnored } from "./ssh_directives.ts";

/** A directive that applies to a host. */
export interface Setting {
  /** As written, for messages. */
  readonly name: string;
  readonly args: readonly string[];
  readonly place: string;
}

/** The input for evaluating the configuration of a host. */
export interface ConfigQuery {
  /** As in `ssh HOST`. */
  readonly host: string;
  /** As in `ssh -l USER`: has priority over the files. */
  readonly user: string | undefined;
  /** The user if neither the query nor a file has one. `Match user` compares with it. */
  readonly defaultUser: string;
  readonly localUser: string;
}

/** Directives that accumulate. For all others the first one counts. */
const cumulative = ["identityfile", "certificatefile", "ignoreunknown"];

/** All directives that apply to one host. */
export class HostSettings {
  readonly #first = new Map<string, Setting>();
  /** By keyword, and then by value. */
  readonly #cumulative = new Map<string, Map<string, Setting>>();

  /** @param keyword in lower case */
  first(keyword: string): Setting | undefined {
    return this.#first.get(keyword);
  }

  /** All distinct values of a cumulative directive. */
  all(keyword: string): readonly Setting[] {
    return [...this.#cumulative.get(keyword)?.values() ?? []];
  }

  /** All directives with their keywords. */
  entries(): [string, Setting][] {
    const lists = [...this.#cumulative].flatMap(([keyword, settings]) =>
      [...settings.values()].map((setting): [string, Setting] => [keyword, setting])
    );
    return [...this.#first, ...lists];
  }

  /** Replaces HostName with its result, in which `%h` is already expanded. */
  setHostName(host: string): void {
    this.#first.set("hostname", { name: "HostName", args: [host], place: "the first pass" });
  }

  add({ keyword, name, args, place }: LoadedLine): void {
    const setting = { name, args, place };
    if (cumulative.includes(keyword)) {
      const settings = this.#cumulative.get(keyword) ?? new Map<string, Setting>();
      const [value = ""] = args;
      if (!settings.has(value)) settings.set(value, setting);
      this.#cumulative.set(keyword, settings);
    } else if (!this.#first.has(keyword) && !this.#isExcluded(keyword)) {
      this.#first.set(keyword, setting);
    }
  }

  /** ssh_config(5): the first of ProxyCommand and ProxyJump excludes the other. */
  #isExcluded(keyword: string): boolean {
    if (keyword === "proxyjump") return this.#first.has("proxycommand");
    return keyword === "proxycommand" && this.#first.has("proxyjump");
  }
}

/** OpenSSH's client configuration, parsed once for many hosts. */
export class SshConfig {
  readonly #files: readonly ConfigFile[];

  constructor(files: readonly ConfigFile[]) {
    this.#files = files;
  }

  /**
   * Reads the configuration of the user and of the system.
   * @throws ConnectionError `ssh-config` if a file cannot be read
   */
  static async load(files: Files, home: string): Promise<SshConfig> {
    return new SshConfig(await loadConfigFiles(files, home));
  }

  /** All names in `Host` lines that are not patterns: the hosts that the user can type after `ssh`. */
  hostNames(): string[] {
    const namesIn = ({ lines }: ConfigFile): string[] =>
      lines.flatMap(({ keyword, args, included }) =>
        keyword === "host"
          ? args.filter((pattern) => !/[*?!]/.test(pattern))
          : included.flatMap(namesIn)
      );
    return [...new Set(this.#files.flatMap(namesIn))];
  }

  /**
   * Evaluates the configuration for a host. As in OpenSSH, the first value of a directive counts.
   * @throws ConnectionError `ssh-config` if hakube cannot evaluate a relevant Match
   */
  settingsFor(query: ConfigQuery): HostSettings {
    const evaluation = new Evaluation(query);
    for (const file of this.#files) evaluation.read(file, true, true);
    if (evaluation.wantsFinalPass) {
      evaluation.startFinalPass();
      for (const file of this.#files) evaluation.read(file, true, true);
    }
    return evaluation.settings;
  }
}

/** Evaluates the files for one host. */
class Evaluation {
  readonly settings = new HostSettings();
  wantsFinalPass = false;
  readonly #query: ConfigQuery;
  /** The name that `Host` compares with. In the final pass it is the result of HostName. */
  #host: string;
  #isFinal = false;

  constructor(query: ConfigQuery) {
    this.#query = query;
    this.#host = query.host;
  }

  startFinalPass(): void {
    this.#host = resolveHostName(this.settings, this.#query.host).toLowerCase();
    this.#isFinal = true;
    // As in OpenSSH, the second pass uses the host name that the first one found, and keeps it.
    this.settings.setHostName(this.#host);
  }

  /**
   * @param applies whether the lines before the first Host or Match apply
   * @param canApply false if the file is included in a section that does not apply, so nothing in it does
   */
  read({ lines }: ConfigFile, applies: boolean, canApply: boolean): void {
    let isActive = applies;
    for (const [index, line] of lines.entries()) {
      if (line.keyword === "host") {
        isActive = canApply && matchesAny(line.args, this.#host);
      } else if (line.keyword === "match") {
        isActive = this.#matches(line, () => sectionLines(lines, index), canApply);
      } else if (line.keyword === "include") {
        for (const file of line.included) this.read(file, isActive, canApply && isActive);
      } else if (isActive) {
        this.settings.add(line);
      }
    }
  }

  #matches(line: LoadedLine, section: () => readonly LoadedLine[], canApply: boolean): boolean {
    const { user, defaultUser, localUser, host: originalHost } = this.#query;
    const subject: MatchSubject = {
      host: resolveHostName(this.settings, this.#host),
      originalHost,
      user: user ?? this.settings.first("user")?.args[0] ?? defaultUser,
      localUser,
      isFinal: this.#isFinal,
    };
    const { holds, wantsFinal } = evaluateMatch(line, subject);
    // As in OpenSSH, any such line requests the final pass, even one that can never apply.
    if (wantsFinal) this.wantsFinalPass = true;
    if (!canApply) return false;
    if (typeof holds === "boolean") return holds;
    // hakube ignores everything in this section.
    if (section().every(({ keyword }) => isIgnored(keyword))) return false;
    throw new ConnectionError(
      "ssh-config",
      `${line.place}: hakube cannot evaluate "Match ${line.args.join(" ")}" for ` +
        `"${originalHost}": "${holds.unsupported}" is not supported`,
      ["use --ssh-transport openssh, which uses your installed ssh"],
    );
  }
}

/** The lines of a Host or Match section. */
function sectionLines(lines: readonly LoadedLine[], index: number): readonly LoadedLine[] {
  let end = index + 1;
  while (end < lines.length && !["host", "match"].includes(lines[end]?.keyword ?? "")) end++;
  return lines.slice(index + 1, end);
}

/** The name or address to connect to. */
export function resolveHostName(settings: HostSettings, host: string): string {
  const hostName = settings.first("hostname")?.args[0];
  return hostName === undefined
    ? host
    : hostName.replace(/%([%h])/g, (_, token) => token === "h" ? host : "%");
}

/** The values that the criteria of a `Match` line are compared with. */
export interface MatchSubject {
  /** After applying HostName. */
  readonly host: string;
  /** As the user typed it. */
  readonly originalHost: string;
  readonly user: string;
  readonly localUser: string;
  /** Whether this is the second pass, which `Match final` requests. */
  readonly isFinal: boolean;
}

export interface MatchResult {
  /** `unsupported` is the criterion that decides, if only OpenSSH can evaluate it. */
  readonly holds: boolean | { readonly unsupported: string };
  readonly wantsFinal: boolean;
}

/**
 * Evaluates a `Match` line. As in OpenSSH all criteria must hold, and a command is only relevant if the criteria before
 * it hold.
 * @throws ConnectionError `ssh-config` if a criterion has no value
 */
function evaluateMatch({ args: written, place }: ConfigLine, subject: MatchSubject): MatchResult {
  const args = written.flatMap(splitCriterion);
  let holds: MatchResult["holds"] = true;
  let wantsFinal = false;
  for (let index = 0; index < args.length; index++) {
    const word = (args[index] ?? "").toLowerCase();
    const negated = word.startsWith("!");
    const criterion = negated ? word.slice(1) : word;
    if (criterion === "final") wantsFinal = true;
    let result = evaluateFlag(criterion, subject);
    if (result === undefined) {
      const value = args[++index];
      if (value === undefined) {
        throw new ConnectionError("ssh-config", `${place}: Match ${criterion} has no value`);
      }
      result = evaluateCriterion(criterion, value, subject);
    }
    if (result === undefined) {
      if (holds === true) holds = { unsupported: criterion };
    } else if (result === negated) {
      holds = false;
    }
  }
  return { holds, wantsFinal };
}

/** OpenSSH also accepts `host=NAME`, with or without spaces around `=`. */
function splitCriterion(word: string): string[] {
  const match = /^(!?(?:exec|(?:original)?host|(?:local)?user|localnetwork|tagged))?=(.*)$/i.exec(
    word,
  );
  return match?.slice(1).filter(Boolean) ?? [word];
}

function evaluateFlag(criterion: string, { isFinal }: MatchSubject): boolean | undefined {
  if (criterion === "all") return true;
  // hakube does not support CanonicalizeHostname, so the final pass is the only second pass.
  return criterion === "final" || criterion === "canonical" ? isFinal : undefined;
}

function evaluateCriterion(
  criterion: string,
  value: string,
  subject: MatchSubject,
): boolean | undefined {
  const patterns = value.split(",");
  switch (criterion) {
    case "host":
      return matchesAny(lowerCase(patterns), subject.host.toLowerCase());
    case "originalhost":
      return matchesAny(lowerCase(patterns), subject.originalHost.toLowerCase());
    case "user":
      return matchesAny(patterns, subject.user);
    case "localuser":
      return matchesAny(patterns, subject.localUser);
    default:
      return undefined;
  }
}

function lowerCase(patterns: readonly string[]): string[] {
  return patterns.map((pattern) => pattern.toLowerCase());
}
