import { resolve } from "node:path";
import { definitionDirectory, isPipe } from "../context.ts";
import { decodeText } from "../../formats/decode_text.ts";
import { hintsForMode, UsageError } from "../../errors.ts";
import type { Files } from "../../ports.ts";
import { expandHome } from "../../ssh/expand_value.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { hiddenKey } from "./hidden_keys.ts";

/**
 * Reads a file with a secret.
 * @param name the option or key with the file's path, for messages
 * @param maxSize in bytes
 * @throws UsageError when the file is missing or too large, or when other users can read it
 */
export async function readSecretFile(
  files: Files,
  path: string,
  name: string,
  maxSize: number,
): Promise<Uint8Array> {
  const invalid = (problem: string, ...hints: string[]): UsageError =>
    new UsageError(`${name}: "${path}" ${problem}`, hints);
  const info = await files.stat(path);
  if (info === undefined) throw invalid("does not exist", "check the path");
  if (info.kind !== "file") {
    throw invalid("is not a regular file", "name the file itself, not a link to it");
  }
  files.noteSecret?.(path);
  if ((info.mode & 0o077) !== 0) {
    const mode = info.mode.toString(8).padStart(4, "0");
    throw invalid(
      `can be read or changed by other users (mode ${mode})`,
      `chmod 600 ${quoteForShell(path)}`,
      ...hintsForMode(info.mode),
    );
  }
  const bytes = info.size > maxSize ? undefined : await files.read(path);
  if (bytes === undefined) {
    throw invalid(
      `is larger than ${maxSize} bytes`,
      "check that it is the right file",
    );
  }
  return bytes;
}

/**
 * Like {@link readSecretFile}, for a path on the command line. The user has chosen it, so it may be a link, a pipe, or `-`
 * for standard input.
 */
export async function readSecretOption(
  files: Files,
  path: string,
  option: string,
  maxSize: number,
): Promise<Uint8Array> {
  if (path.endsWith(hiddenKey)) {
    throw new UsageError(`${option} is a private key, but must be the path of its file`, [
      `to keep the key off the disk, use a pipe: ${option} <(printenv VARIABLE)`,
    ]);
  }
  const real = isPipe(path) ? path : await files.realPath(path) ?? path;
  if (!isPipe(path) && (await files.stat(real))?.kind !== "other") {
    return await readSecretFile(
      files,
      (await files.stat(path))?.kind === "symlink" ? real : path,
      option,
      maxSize,
    );
  }
  const bytes = await files.read(path, maxSize) ?? new Uint8Array();
  if (bytes.length <= maxSize) return bytes;
  throw new UsageError(`${option}: "${path}" is larger than ${maxSize} bytes`, [
    "check that it is the right file",
  ]);
}

/**
 * Resolves a path in a definition. It is relative to the definition, or starts with `~/`.
 * @param definition path of the definition; `-` stands for the working directory
 */
export function relativeToDefinition(definition: string, reference: string, home: string): string {
  return resolve(definitionDirectory(definition), expandHome(reference, home));
}

/** In bytes. sudo and PAM accept less. */
export const maxPasswordSize = 1024;

/**
 * Reads a password from a file.
 * @param option the option with the file's path, for messages
 * @throws UsageError when the file is not valid, or when other users can read it
 */
export async function readPasswordFile(
  files: Files,
  path: string,
  option: string,
): Promise<string> {
  return parsePassword(await readSecretOption(files, path, option, maxPasswordSize), path, option);
}

/** Like {@link readPasswordFile}, for a file that is read already. */
export function parsePassword(bytes: Uint8Array, path: string, option: string): string {
  const password = decodeText(bytes).replace(/\r?\n$/, "");
  // deno-lint-ignore no-control-regex -- users cannot type these at a prompt
  if (password === "" || /[\x00-\x1f\x7f]/.test(password)) {
    throw new UsageError(`${option}: "${path}" must contain one line with the password`, [
      "remove empty lines, comments and control characters",
    ]);
  }
  return password;
}
