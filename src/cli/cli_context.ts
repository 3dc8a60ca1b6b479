import type { Command } from "@commander-js/extra-typings";
import type { Screen } from "../ports.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import type { WorkspaceContext } from "../workspace/context.ts";
import type { Needs } from "../workspace/needs.ts";
import type { SealedSecrets } from "../workspace/secrets/command_secrets.ts";
import type { Terminal } from "./output/terminal.ts";
import type { SafeText } from "../safe_text.ts";

/** Everything outside the process that the command line needs. `main.ts` builds it; tests pass their own. */
export interface CliContext extends WorkspaceContext {
  /** Opens the terminal once it is known whether colors are wanted. */
  readonly openTerminal: (noColor: boolean) => Terminal;
  readonly screen: Screen;
  /** `user@host` of the person who runs hakube. */
  readonly startedBy: () => string;
  /** Calls the handler for each signal that would end the process. @returns a function that removes the handler */
  readonly onInterrupt: (handler: (signal: EndingSignal) => void) => () => void;
  /** Exits immediately. */
  readonly exit: (code: number) => void;
}

/** What a command runs with. */
export interface CommandContext extends CliContext {
  readonly terminal: Terminal;
  readonly questions: {
    /** Whether the user counts on a question, so that not even a first installation starts unasked. */
    readonly areExpected: boolean;
    /** Shows this text only to the person who gets the next question. */
    explain(text: SafeText): void;
  };
  readonly secrets: SealedSecrets;
  /** What the command has declared. Known once the command line is parsed. */
  readonly needs: () => Needs;
  /** The command as typed, for messages that repeat it. */
  readonly commandLine: string;
  /** Known once the command line is parsed. */
  readonly directories: () => ClusterDirectories;
  /** Prints something below the summary or the error. Of several calls with one subject, the last counts. */
  readonly atEnd: (subject: string, print: () => void) => void;
  /** For results that are neither an error nor a success. */
  readonly setExitCode: (code: number) => void;
}

/** The directories of a cluster that have no option. */
export interface ClusterDirectories {
  readonly definition: string;
  readonly snapshots: string;
  /** The path of the definition itself, if the command has read it from a file. */
  readonly definitionFile?: string | undefined;
}

/** Ctrl-C, a request to exit, and a closed terminal. */
export const endingSignals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export type EndingSignal = (typeof endingSignals)[number];

/** Options that every command has. */
export type GlobalOptions = {
  /** `--json`, or `--output` with a format. */
  readonly json?: true | undefined;
  /** A format, or the file that the command writes. */
  readonly output?: string | undefined;
  readonly quiet?: true | undefined;
  readonly verbose?: true | undefined;
  /** false: `--no-color`. */
  readonly color: boolean;
  /** false: `--no-input`. */
  readonly input: boolean;
  /** Overrides `--no-input`. Without both, hakube asks in a terminal too. */
  readonly interactive?: true | undefined;
};

/** The program that commands are added to. */
export type Program = Command<[], GlobalOptions>;

/** A command with subcommands, for example `etcd`. */
export type ParentCommand = Command<[], Record<never, never>, GlobalOptions>;

/** The command as you would type it in a shell. @param args without the program's name */
export function commandLine(args: readonly string[]): string {
  return ["hakube", ...args.map(quoteForShell)].join(" ");
}
