import { resolve } from "node:path";
import { type FileReference, pathsOfKind } from "../../definition/file_references.ts";
import { maxFileSize } from "../../definition/limits.ts";
import type { LocalChart, ManifestDirectory } from "../../definition/definition_deps.ts";
import { HakubeError } from "../../errors.ts";
import type { Files } from "../../ports.ts";
import { decodeText } from "../../formats/decode_text.ts";
import { readLocalCharts } from "./local_charts.ts";
import { readChartContents } from "../../definition/addons/chart_contents.ts";
import { readManifestDirectories } from "./manifest_directories.ts";
import { isAgeFile } from "../secrets/encrypted_file.ts";

/** Reads the files that a definition names, so that its checks need no file system. */

export type ReadableFiles = Pick<Files, "read" | "stat" | "list">;

/** By their path, as the definition has it. */
export interface NamedFiles {
  readonly texts: Map<string, string | undefined>;
  readonly charts: Map<string, LocalChart>;
  readonly directories: Map<string, ManifestDirectory>;
}

/**
 * Reads the files that a definition names, except those with secrets.
 * @param copies stand in for the user's files
 */
export async function readNamedFiles(
  references: readonly FileReference[],
  directory: string,
  files: ReadableFiles,
  copies: NamedFiles | undefined,
): Promise<NamedFiles> {
  const paths = pathsOfKind(references, "text", "hook", "manifest", "setting", "certificates")
    .filter((one) => !copies?.texts.has(one));
  return {
    texts: new Map([...await readTexts(paths, directory, files), ...copies?.texts ?? []]),
    charts: copies?.charts ??
      await readLocalCharts(pathsOfKind(references, "chart"), directory, files),
    directories: copies?.directories ??
      await readManifestDirectories(pathsOfKind(references, "manifest"), directory, files),
  };
}

/** Adds the metadata of charts, and the secret files that this machine has. */
export async function readMoreOfAddons(
  references: readonly FileReference[],
  { texts, charts }: NamedFiles,
  directory: string,
  files: ReadableFiles,
): Promise<void> {
  for (const [reference, chart] of charts) {
    if (chart.files) {
      charts.set(reference, { ...chart, contents: await readChartContents(chart.files) });
    }
  }
  for (
    const reference of pathsOfKind(
      references.filter(({ path }) => path[0] === "addons" && path.at(-1) === "secretFile"),
      "secret",
    )
  ) {
    // Another user may own it.
    const found = await readTexts([reference], directory, files).catch((error: unknown) => {
      if (!(error instanceof HakubeError)) throw error;
    });
    if (!(found instanceof Map) || !found.has(reference)) continue;
    // The command that applies an age file checks it after the decryption.
    const text = found.get(reference);
    if (!isAgeFile(new TextEncoder().encode(text))) texts.set(reference, text);
  }
}

/** Returns the files that do not exist. Files in `~/` are not checked. */
export async function findMissingFiles(
  references: readonly string[],
  directory: string,
  files: ReadableFiles,
): Promise<Set<string>> {
  const missing = new Set<string>();
  for (const reference of references) {
    if (reference.startsWith("~/")) continue;
    if (await files.stat(resolve(directory, reference)) === undefined) missing.add(reference);
  }
  return missing;
}

/** Reads the files that a definition names. Missing ones are left out, and those that are too large have no text. */
async function readTexts(
  references: readonly string[],
  directory: string,
  files: ReadableFiles,
): Promise<Map<string, string | undefined>> {
  const texts = new Map<string, string | undefined>();
  for (const reference of new Set(references)) {
    const path = resolve(directory, reference);
    const kind = (await files.stat(path))?.kind;
    const bytes = kind === "file" || kind === "symlink"
      ? await files.read(path, maxFileSize)
      : undefined;
    if (bytes === undefined) continue;
    texts.set(reference, bytes.length > maxFileSize ? undefined : decodeText(bytes));
  }
  return texts;
}
