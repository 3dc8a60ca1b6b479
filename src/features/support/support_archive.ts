/**
 * This folder collects the evidence for a bug report into one file. Whatever cannot be read is noted and skipped, because
 * people need the file when things are broken. Documents give only what is known to be harmless. Logs are free text,
 * so all text also passes one mask on its way into the file.
 */

import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { pack } from "tar-stream";
import { HakubeError } from "../../errors.ts";
import { cleanLine } from "../../safe_text.ts";
import type { ArchiveMask } from "./archive_mask.ts";

/** A file for the archive, before its secrets are removed. */
export interface Evidence {
  /** Never from a node. */
  readonly path: string;
  readonly about: string;
  /** Text, or a value that is written as JSON. */
  readonly content: string | object;
  /** A longer text loses its start. */
  readonly maxBytes?: number;
  /** Whether the text has lost its start already. */
  readonly isShortened?: boolean;
}

/** Something that the archive should have, and why it does not. */
export interface Gap {
  readonly what: string;
  readonly reason: string;
}

/** A file in the archive. */
export interface ArchivedFile {
  readonly path: string;
  readonly about: string;
  readonly bytes: number;
  readonly isShortened: boolean;
}

/** The finished archive, and what it says about itself. */
export interface PackedArchive {
  readonly bytes: Uint8Array;
  readonly files: ArchivedFile[];
  readonly missing: Gap[];
}

/** A report about the largest cluster is smaller. */
const maxDocumentBytes = 2 * 2 ** 20;

/** A reason can quote a node. */
const maxReasonLength = 500;

/** Keeps evidence in memory until all secrets are known. A password may be typed after the first log has arrived. */
export class SupportArchive {
  readonly #evidence: Evidence[] = [];
  readonly #gaps: Gap[] = [];

  add(evidence: Evidence): void {
    this.#evidence.push(evidence);
  }

  addGap(what: string, reason: string): void {
    this.#gaps.push({ what, reason });
  }

  /** Notes a failure as a gap. That includes a bug in hakube, which may be the one that the user wants to report. */
  async attempt<Result>(what: string, work: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await work();
    } catch (error) {
      this.addGap(what, error instanceof HakubeError ? error.message : describeBug(error));
      return undefined;
    }
  }

  /**
   * @param name of the directory in the archive
   * @param heading the first lines of its `README.txt`
   */
  async pack(
    name: string,
    heading: readonly string[],
    mask: ArchiveMask,
    now: Date,
  ): Promise<PackedArchive> {
    const tar = pack();
    const chunks = Array.fromAsync(tar as AsyncIterable<Uint8Array>);
    const write = (path: string, bytes: Buffer): unknown =>
      tar.entry({ name: `${name}/${path}`, mode: 0o600, mtime: now }, bytes);
    const files = this.#evidence.toSorted((one, other) => one.path < other.path ? -1 : 1)
      .map((evidence): ArchivedFile => {
        const { path, about, content, maxBytes = maxDocumentBytes } = evidence;
        const whole = Buffer.from(maskedText(content, mask));
        const kept = whole.subarray(-maxBytes);
        write(path, kept);
        const isShortened = evidence.isShortened === true || kept.length < whole.length;
        return { path, about, bytes: kept.length, isShortened };
      });
    const missing = this.#gaps.map(({ what, reason }) => ({
      what,
      reason: cleanLine(mask.hide(reason)).slice(0, maxReasonLength),
    })).toSorted((one, other) => one.what.localeCompare(other.what, "en"));
    write("README.txt", Buffer.from(readme(heading, files, missing)));
    tar.finalize();
    return { bytes: gzipSync(Buffer.concat(await chunks)), files, missing };
  }
}

/** Other properties of an error may hold a secret. */
function describeBug(error: unknown): string {
  return `a bug in hakube: ${error instanceof Error ? error.stack ?? error.message : error}`;
}

/** Each text in a document is masked by itself, so the result is still valid JSON. */
function maskedText(content: Evidence["content"], mask: ArchiveMask): string {
  if (typeof content === "string") return mask.hide(content);
  const hide = (_key: string, value: unknown): unknown =>
    typeof value === "string" ? mask.hide(value) : value;
  return `${JSON.stringify(content, hide, 2)}\n`;
}

function readme(
  heading: readonly string[],
  files: readonly ArchivedFile[],
  missing: readonly Gap[],
): string {
  return [
    ...heading,
    "",
    "Of the definition, the archive has only values of harmless types, such as numbers, versions, names and addresses.",
    "Other values are [left out], and so are the commands, arguments and variables of containers in logs.",
    "Keys that hakube does not know are numbered, as in [key 1].",
    "Logs are free text. In them, [secret] stands for a secret that hakube knows, or for a text that looks like one.",
    "hakube has not collected keys, kubeconfigs, snapshots, hooks and their output, the audit log or logs of applications.",
    "Everything below nodes/ is what that node has said.",
    "",
    "Contents:",
    ...files.map(({ path, about, isShortened }) =>
      `  ${path}: ${about}${isShortened ? " (only the end)" : ""}`
    ),
    "",
    missing.length === 0 ? "Nothing is missing." : "Missing:",
    ...missing.map(({ what, reason }) => `  ${what}: ${reason}`),
    "",
  ].join("\n");
}
