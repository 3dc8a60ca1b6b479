import {
  Command,
  type CommandUnknownOpts,
  InvalidArgumentError,
  Option,
  type OptionValues,
} from "@commander-js/extra-typings";
import { dirname, join } from "node:path";
import type { GlobalOptions, ParentCommand, Program } from "./cli_context.ts";
import { commandLineError } from "./output/command_hints.ts";

/**
 * The directory of a definition. All paths in the definition are relative to it.
 * @param path a file, or `-` for standard input, which counts as a file in the current directory, like the
 * path that a shell gives to a pipe
 */
export function definitionDirectory(path: string): string {
  return /^(?:-|\/dev\/stdin|\/(?:dev|proc\/self)\/fd\/\d+)$/.test(path) ? "." : dirname(path);
}

/** A directory that is next to the definition by default, like all paths in the definition. */
export function defaultDirectory(definition: string, name: string): string {
  return join(definitionDirectory(definition), name);
}

/** `cluster_directories.ts` moves the default of this option next to the definition. */
export function assetsDirectoryOption(): Option<"--assets-dir <directory>", undefined, string> {
  return new Option("--assets-dir <directory>", "directory with the cluster's keys and scripts")
    .default<string>("assets", "assets, next to the definition");
}

/** Adds a command with a definition as its first argument. */
export function clusterCommand(
  parent: Program | ParentCommand,
  name: string,
  { group = "Options:", definition = "cluster definition, or - for standard input" } = {},
): Command<[string], Omit<ClusterFlags, keyof GlobalOptions>, GlobalOptions> {
  return (parent as Program).command(name).argument("<definition>", definition).optionsGroup(group)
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

/** Adds the options for encrypted secrets to each command that needs them, so that a new command cannot lack them. */
export function addSecretsOptions(parent: CommandUnknownOpts): void {
  for (const command of parent.commands) {
    addSecretsOptions(command);
    const has = (option: string): boolean => command.options.some(({ long }) => long === option);
    if (!has("--assets-dir") || command.name() === "init") continue;
    if (!has("--identity-file")) {
      command.option(
        "--identity-file <file>",
        "your private key from age-keygen, to decrypt secrets",
      );
    }
    // Nothing about recipients may stop a restore.
    if (command.name() !== "render" && (!has("--log-dir") || parent.name() === "etcd")) continue;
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
  definition?: string,
): Command<[string], OperationFlags, GlobalOptions> {
  const command = clusterCommand(parent, name, {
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
      "how long to try to reconnect to a node",
      parseCount,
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

/** The option `--allow-old-secrets`. */
export function allowOldSecretsOption(): Option<"--allow-old-secrets"> {
  return new Option(
    "--allow-old-secrets",
    "install your keys and passwords, even if the cluster has replaced them with newer ones",
  );
}

/** The option `--allow-old-files`. */
export function allowOldFilesOption(): Option<"--allow-old-files"> {
  return new Option(
    "--allow-old-files",
    "use your files, even if that undoes a newer change of the cluster",
  );
}

/** The option `--render`. */
export function renderOption(): Option<"--render"> {
  return new Option(
    "--render",
    "if the definition has changed, render it first, even without a terminal",
  );
}

/** The option `--allow-outside-files`, for a command with `--render`. */
export function allowOutsideFilesOption(): Option<"--allow-outside-files"> {
  return new Option(
    "--allow-outside-files",
    "when rendering, allow hooks and secrets that are not in the definition's directory",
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
