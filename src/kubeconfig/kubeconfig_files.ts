import { Buffer } from "node:buffer";
import { dirname } from "node:path";
import type { KubeconfigDocument } from "../assets/kubeconfig.ts";
import { quote } from "../text.ts";
import { UsageError } from "../errors.ts";
import type { Files } from "../ports.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { kubeconfigLimits } from "./kubeconfig_limits.ts";
import { mergeKubeconfig } from "./merge_kubeconfig.ts";
import {
  invalidKubeconfig,
  type ParsedKubeconfig,
  parseKubeconfig,
  tooLarge,
} from "./parse_kubeconfig.ts";

/** The file to which `kubectl config` adds entries, then the other files that kubectl reads. */
export type KubeconfigPaths = readonly [string, ...string[]];

/**
 * https://github.com/kubernetes/client-go/blob/v0.34.0/tools/clientcmd/config.go (GetDefaultFilename)
 * @param variable the value of KUBECONFIG
 * @returns undefined if it names no file
 */
export async function listedKubeconfigs(
  variable: string,
  files: Pick<Files, "realPath">,
): Promise<KubeconfigPaths | undefined> {
  const listed = [...new Set(variable.split(":"))].filter((path) =>
    !["", "/dev/null"].includes(path)
  );
  const existing: string[] = [];
  for (const path of listed) if (await files.realPath(path) !== undefined) existing.push(path);
  const [first = listed.at(-1), ...others] = existing;
  return first === undefined ? undefined : [first, ...others];
}

export interface MergeResult {
  readonly path: string;
  /** A copy of the file as it was, unless it was empty. */
  readonly backup: string | undefined;
  /** Whether other users could read it, before hakube changed its mode to 600. */
  readonly wasShared: boolean;
}

/**
 * Adds a kubeconfig to the first file, and makes it the current context, as kind, k3d and doctl do.
 * @param force replace a cluster of the same name, even if its address and its CA are different
 * @throws UsageError when a file is not a kubeconfig, or another program is changing it
 */
export async function mergeIntoFile(
  [path, ...otherPaths]: KubeconfigPaths,
  added: KubeconfigDocument,
  force: boolean,
  files: Files,
): Promise<MergeResult> {
  await files.makeDirectory(dirname(path), 0o700);
  // kubectl uses the same lock.
  const lock = `${path}.lock`;
  if (!await files.createNew(lock, new Uint8Array(), 0o600)) {
    throw new UsageError(`another program is changing ${quote(path)}`, [
      `try again; if no other program uses the file, remove its lock: rm ${quoteForShell(lock)}`,
    ]);
  }
  try {
    const target = await readKubeconfig(path, files);
    const others = await Promise.all(otherPaths.map((other) => readKubeconfig(other, files)));
    const bytes = encodeLike(target.bytes, mergeKubeconfig([target, ...others], added, force));
    const backup = target.bytes.length === 0 ? undefined : `${path}.hakube-backup`;
    if (backup !== undefined) await files.writeAtomically(backup, target.bytes, 0o600);
    const wasShared = (target.mode & 0o044) !== 0;
    if (wasShared) await files.setMode(await files.realPath(path) ?? path, 0o600);
    await files.rewrite(path, bytes, 0o600);
    return { path, backup, wasShared };
  } finally {
    await files.remove(lock);
  }
}

async function readKubeconfig(
  path: string,
  files: Files,
): Promise<ParsedKubeconfig & { readonly bytes: Uint8Array; readonly mode: number }> {
  const isLink = (await files.stat(path))?.kind === "symlink";
  const real = isLink ? await files.realPath(path) : path;
  const { kind = "file", size = 0, mode = 0o600 } = (real && await files.stat(real)) || {};
  if (kind !== "file") throw invalidKubeconfig(path, "it is not a regular file");
  const { mebibytes } = kubeconfigLimits;
  if (size > mebibytes * 2 ** 20) throw tooLarge(path, `${mebibytes} MiB`);
  const bytes = await files.read(path) ?? new Uint8Array();
  return { ...parseKubeconfig(decode(bytes, path), path), bytes, mode };
}

/** kubectl also reads UTF-16 with a byte order mark, as `>` in Windows PowerShell writes it. */
function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

function decode(bytes: Uint8Array, path: string): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw invalidKubeconfig(path, "its encoding is neither UTF-8 nor UTF-16");
  }
}

/** Encodes a text like the old content of its file. */
function encodeLike(old: Uint8Array, text: string): Uint8Array {
  const encoding = encodingOf(old);
  if (encoding === "utf-8") {
    return new TextEncoder().encode(old[0] === 0xef ? `\ufeff${text}` : text);
  }
  const bytes = Buffer.from(`\ufeff${text}`, "utf16le");
  return new Uint8Array(encoding === "utf-16be" ? bytes.swap16() : bytes);
}
