import { Buffer } from "node:buffer";
import { stripComments } from "jsonc-parser";
import { UsageError } from "../../errors.ts";
import { measureJson, parseJson } from "../../formats/read_json.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { limitError, type OutputFormat } from "./input_limits.ts";

interface InputPorts {
  readonly files: Pick<Files, "stat" | "readChunks">;
  /** Reads standard input, and can stop when it has more than this number of bytes. */
  readonly readInput: (maxBytes: number) => Promise<Uint8Array>;
}

/**
 * Reads a file, or standard input for `-`. A pipe has no size, so this counts while it reads.
 * @param source name of the file, for error messages
 * @throws UsageError
 */
export async function readToolOutput(
  path: string,
  source: string,
  { command, maxMebibytes }: OutputFormat,
  { files, readInput }: InputPorts,
): Promise<Uint8Array> {
  if (path !== "-" && await files.stat(path) === undefined) {
    throw new UsageError(`file not found: "${path}"`, [
      `to create it: ${command} >${quoteForShell(path)}`,
    ]);
  }
  const maxBytes = maxMebibytes * 1024 * 1024;
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of path === "-" ? [await readInput(maxBytes)] : files.readChunks(path)) {
    size += chunk.length;
    if (size > maxBytes) throw limitError(source, `${maxMebibytes} MiB`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Looking for comments is slow, and users do not write them into a larger file. */
const maxEditedLength = 1024 * 1024;

/** The value of a text, or why it has none. */
type Parsed = { readonly value: unknown; readonly reason: string | undefined };

/**
 * Parses the output of a program. It can have comments.
 * @param source name of the file, for error messages
 * @throws UsageError above the limits
 */
export function parseToolOutput(text: string, source: string, format: OutputFormat): Parsed {
  const json = text.length <= maxEditedLength ? stripComments(text, " ").trim() : text.trim();
  const { excess, isComplete } = measureJson(json, format.maxValues);
  if (excess !== undefined) throw limitError(source, excess);
  const value = isComplete ? parseJson(json) : undefined;
  return { value, reason: value === undefined ? whyInvalid(json, isComplete) : undefined };
}

/** Never quotes the text, because it can contain passwords. */
function whyInvalid(text: string, isComplete: boolean): string {
  if (text === "") return "it is empty";
  if (text.includes("\0")) return "it is not UTF-8, or UTF-16 with a byte order mark";
  if (!text.startsWith("{")) {
    return /^\{\r?$/m.test(text) ? "it has other text before the JSON" : "it is not JSON";
  }
  if (!isComplete) return "the JSON is incomplete";
  if (/,\s*[\]}]/.test(text)) return "it has a comma before a closing bracket";
  return /^\}\r?\n\s{0,9}\S/m.test(text)
    ? "it has other text after the JSON"
    : "the JSON is invalid";
}
