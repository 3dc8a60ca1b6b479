import { EventEmitter } from "node:events";
import {
  Command,
  type CommandUnknownOpts,
  InvalidArgumentError,
  Option,
  type OptionValues,
} from "@commander-js/extra-typings";
import { UsageError } from "../errors.ts";
import { durationIn, durationPattern, type TimeUnit } from "../formats/duration.ts";
import { changesKeys, type Needs, needs } from "../workspace/needs.ts";
import { hidePrivateKey } from "../workspace/secrets/hidden_keys.ts";
import type { GlobalOptions, ParentCommand, Program } from "./cli_context.ts";
import { commandLineError } from "./output/command_hints.ts";

/** `cluster_directories.ts` moves the default of this option next to the definition. */
export function assetsDirectoryOption(): Option<"--assets-dir <directory>", undefined, string> {
  return new Option("--assets-dir <directory>", "directory with the cluster's keys and scripts")
    .default<string>("assets", "assets, next to the definition");
}

const declaredNeeds = new WeakMap<object, Needs>();

/** Says what a command needs of the user's files. */
export function withNeeds<Declared extends object>(command: Declared, needed: Needs): Declared {
  declaredNeeds.set(command, needed);
  return command;
}

/** Returns what a command has declared. */
export function needsOf(command: CommandUnknownOpts): Needs {
  return declaredNeeds.get(command) ?? needs.nothing;
}

/** Adds a command with a definition as its first argument. */
export function clusterCommand(
  parent: Program | ParentCommand,
  name: string,
  needed: Needs,
  { group = "Options:", definition = "cluster definition, or - for standard input" } = {},
): Command<[string], Omit<ClusterFlags, keyof GlobalOptions>, GlobalOptions> {
  return withNeeds((parent as Program).command(name), needed).argument("<definition>", definition)
    .optionsGroup(group)
    .addOption(assetsDirectoryOption())
    .option("--allow-two-masters", "allow two masters (less reliable than one)");
}

/**
 * Options whose default can come from an environment variable. Options that skip a question or a check are not among
 * them: they must be a decision for one command.
 */
export const configurableOptions: readonly string[] = [
  "--file",
  "--assets-dir",
  "--identity-file",
  "--log-dir",
  "--no-input",
  "--concurrency",
  "--reconnect-timeout",
  "--ssh-transport",
  "--ssh-login-key",
  "--ssh-password-file",
  "--sudo-password-file",
];

/** Returns the variable for an option: HAKUBE_LOG_DIR for `--log-dir`. */
export function variableFor(option: string): string {
  return `HAKUBE_${option.slice(2).toUpperCase().replaceAll("-", "_")}`;
}

/** A command whose {@link configurableOptions} can be set with environment variables, and whose errors have hints. */
export class ConfigurableCommand extends Command {
  override createCommand(name?: string): ConfigurableCommand {
    return new ConfigurableCommand(name);
  }

  override addOption: Command["addOption"] = (option) => {
    const { long = "" } = option;
    return super.addOption(
      configurableOptions.includes(long) ? option.env(variableFor(long)) : option,
    );
  };

  /** commander reads the variables by itself, and passes their values on as events. */
  emit(event: string, ...values: unknown[]): boolean {
    const hidden = values.map((value) => typeof value === "string" ? hidePrivateKey(value) : value);
    return EventEmitter.prototype.emit.call(this, event, ...hidden);
  }

  override error: Command["error"] = (text) => {
    throw commandLineError(text, this);
  };
}

/** Reports whether arguments of this command can be those of another program, as in `hakube ssh NODE ls -l`. */
export function runsProgram({ registeredArguments }: CommandUnknownOpts): boolean {
  return registeredArguments.some((argument) => argument.name() === "command");
}

/** Adds `--file` to each command that reads a cluster definition. Its value replaces the first argument. */
export function addFileOptions({ commands }: CommandUnknownOpts): void {
  for (const command of commands) {
    addFileOptions(command);
    if (command.registeredArguments[0]?.name() !== "definition") continue;
    // `logs -f` means --follow, as in kubectl. In `ssh NODE tail -f FILE`, it belongs to the other program.
    const isFree = command.options.every(({ short }) => short !== "-f") && !runsProgram(command);
    command.option(`${isFree ? "-f, " : ""}--file <definition>`, "cluster definition");
  }
}

/** Adds the options that follow from what each command needs, so that a new command cannot lack them. */
export function addNeededOptions(parent: CommandUnknownOpts): void {
  for (const command of parent.commands) {
    addNeededOptions(command);
    const needed = needsOf(command);
    if (needed.offersRender) {
      command.option(
        "--render",
        "if the definition has changed, render it first, even without a terminal",
      )
        .option("--allow-outside-files", "allow files that are not in the definition's directory");
    }
    if (needed.runsBootScripts) command.addOption(oldFilesOption());
    // Some commands describe this option in their own words, because it also decrypts a snapshot.
    if (
      needed.keys !== "unused" && !command.options.some(({ long }) => long === "--identity-file")
    ) {
      command.option(
        "--identity-file <file>",
        "your private key from age-keygen, to decrypt secrets",
      );
    }
    if (!changesKeys(needed)) continue;
    command.option(
      "--approve-recipient <key>",
      "confirm that this new public key in recipients may decrypt the cluster's secrets (repeatable)",
      (value: string, before: string[] = []) => [...before, value],
    );
  }
}

/** Who connects to the nodes: hakube's built-in SSH client (`ssh2`), or the installed `ssh`. */
export type SshTransport = "ssh2" | "openssh";

/** The options of all commands that read a definition. */
export type ClusterFlags = GlobalOptions & {
  readonly assetsDir: string;
  readonly allowTwoMasters?: true | undefined;
};

/** The options of commands that log in to nodes. */
export type LoginFlags = {
  readonly acceptNewHostKeys?: true | undefined;
  readonly sshLoginKey?: string | undefined;
  readonly sshPasswordFile?: string | undefined;
  readonly sudoPasswordFile?: string | undefined;
  readonly sshTransport: SshTransport;
};

/** Adds {@link LoginFlags} to a command. */
export function withLoginOptions<
  Args extends unknown[],
  Options extends OptionValues,
  Global extends OptionValues,
>(command: Command<Args, Options, Global>): Command<Args, Options & LoginFlags, Global> {
  const transport = new Option("--ssh-transport <name>", "built-in SSH client, or your ssh program")
    .choices(["ssh2", "openssh"]).default("ssh2");
  command
    .optionsGroup("SSH options:")
    .option("--accept-new-host-keys", "trust unknown host keys without asking")
    .option("--ssh-login-key <file>", "private SSH key for all nodes, instead of sshLoginKey")
    .option("--ssh-password-file <file>", "file with the SSH password, if a key is not enough")
    .option("--sudo-password-file <file>", "file with the password for sudo, if it is different")
    .addOption(transport)
    .optionsGroup("Options:");
  return command as unknown as Command<Args, Options & LoginFlags, Global>;
}

/** The options of commands that run scripts on nodes. */
export type OperationFlags = LoginFlags & Omit<ClusterFlags, keyof GlobalOptions> & {
  readonly logDir: string;
  readonly yes?: true | undefined;
  readonly dryRun?: true | undefined;
  readonly concurrency: number;
  /** In minutes. */
  readonly reconnectTimeout: number;
};

export type OperationOptions = OperationFlags & GlobalOptions;

/** Adds a command with a definition and {@link OperationFlags}. @param definition describes the argument */
export function operationCommand(
  parent: Program | ParentCommand,
  name: string,
  needed: Needs,
  definition?: string,
): Command<[string], OperationFlags, GlobalOptions> {
  const command = clusterCommand(parent, name, needed, {
    group: "Run options:",
    ...(definition && { definition }),
  })
    .addOption(
      new Option("--log-dir <directory>", "directory for the logs of the nodes")
        .default("logs", "logs, next to the definition"),
    )
    .option("-y, --yes", "do not ask for confirmation")
    .option("--dry-run", "show what would happen, and exit")
    .option("--allow-edited", "run scripts that were edited by hand")
    .option("--concurrency <number>", "number of parallel connections and uploads", parseCount, 50)
    .option(
      "--reconnect-timeout <minutes>",
      "how long to try to reconnect to a node: minutes, or a duration such as 2h",
      durationParser("m", 10_000, "s"),
      30,
    );
  return withLoginOptions(command);
}

/** Parses an option's value that is a whole number from 1 to 10,000. */
export function parseCount(text: string): number {
  const number = Number(text);
  if (/^\d+$/.test(text) && number >= 1 && number <= 10_000) return number;
  throw new InvalidArgumentError("Use a whole number from 1 to 10000.");
}

/**
 * Makes the parser of an option whose value is a duration, or a bare number of `unit`. It returns a number of `unit`.
 * @param max in that unit
 * @param step the value must be a whole number of these
 */
export function durationParser(unit: TimeUnit, max: number, step = unit): (text: string) => number {
  return (text) => {
    const duration = /^\d+$/.test(text) ? `${Number(text)}${unit}` : text;
    const [steps, value] = [durationIn(step, duration), durationIn(unit, duration)];
    const isWhole = Math.abs(steps - Math.round(steps)) < 1e-6 && Math.round(steps) >= 1;
    if (durationPattern.test(duration) && isWhole && value <= max) {
      return durationIn(unit, `${Math.round(steps)}${step}`);
    }
    throw new InvalidArgumentError(
      `Use a duration from 1${step} to ${max}${unit}, in steps of 1${step}.`,
    );
  };
}

/** Parses `--ttl`. @returns hours @throws UsageError */
export function parseTtl(text: string): number {
  if (durationPattern.test(text) && durationIn("s", text) >= 60) return durationIn("h", text);
  throw new UsageError(`--ttl "${text}" is not a valid duration`, [
    "use a minute or more, for example 90m, 1h30m or 30d",
  ]);
}

/** The option `--drain-timeout`. */
export function drainTimeoutOption(): Option<
  "--drain-timeout <seconds>",
  undefined,
  number,
  number
> {
  const description = "time limit for draining a node: seconds, or a duration such as 10m";
  return new Option("--drain-timeout <seconds>", description)
    .argParser(durationParser("s", 10_000)).default(300);
}

/** The option `--allow-old-secrets`. */
export function allowOldSecretsOption(): Option<"--allow-old-secrets"> {
  return new Option(
    "--allow-old-secrets",
    "install your keys and passwords, even if the cluster has replaced them with newer ones",
  );
}

/** The option `--open-firewall`. */
export function openFirewallOption(): Option<"--open-firewall"> {
  return new Option(
    "--open-firewall",
    "add missing rules to ufw or firewalld on the nodes; every later apply does so too",
  );
}

/** The option `--ignore-preflight`. */
export function ignorePreflightOption(): Option<"--ignore-preflight <checks>"> {
  return new Option(
    "--ignore-preflight <checks>",
    "preflight checks to ignore, separated by commas",
  );
}

/** For the commands that act on values of the definition. */
export function oldFilesOption(): Option<"--allow-old-files"> {
  return new Option(
    "--allow-old-files",
    "use your files, even if that undoes a newer change of the cluster",
  );
}
