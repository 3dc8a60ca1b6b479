import { dirname, join } from "node:path";
import { UsageError } from "../errors.ts";
import type { Ports } from "../ports.ts";

/** Reads standard input to its end. It may stop as soon as it has more than `maxBytes`. */
export type ReadInput = (maxBytes?: number) => Promise<Uint8Array>;

/** What is needed to open the user's files. */
export interface WorkspaceContext {
  readonly ports: Ports;
  readonly readInput: ReadInput;
  /** Reads an environment variable. */
  readonly environment: (name: string) => string | undefined;
  /** The file with the user's age identity. Known once the command line is parsed. */
  readonly identityFile?: () => string | undefined;
}

/** Returns the user's home directory. @throws UsageError when HOME is not set */
export function homeDirectory(context: Pick<WorkspaceContext, "environment">): string {
  const home = context.environment("HOME");
  if (home) return home;
  throw new UsageError("HOME is not set, so hakube cannot find your home directory", ["set HOME"]);
}

/**
 * The directory of a definition. All paths in the definition are relative to it.
 * @param path a file, or `-` for standard input, which counts as a file in the current directory, like the
 * path that a shell gives to a pipe
 */
export function definitionDirectory(path: string): string {
  return isPipe(path) ? "." : dirname(path);
}

/** Whether this is `-`, or the path that a shell gives to a pipe. */
export function isPipe(path: string): boolean {
  return /^(?:-|\/dev\/stdin|\/(?:dev|proc\/self)\/fd\/\d+)$/.test(path);
}

/** A directory that is next to the definition by default, like all paths in the definition. */
export function defaultDirectory(definition: string, name: string): string {
  return join(definitionDirectory(definition), name);
}

/** What to call a definition in messages. @param path a file, or `-` for standard input */
export function definitionName(path: string): string {
  return path === "-" ? "standard input" : path;
}
