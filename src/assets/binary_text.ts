import { Buffer } from "node:buffer";
import { sha256 } from "./digest.ts";
import { unpackTgz } from "../formats/read_archive.ts";

/**
 * Describes a binary file of an add-on, so that a diff can show what changes in it. An archive becomes the text of its
 * files, and anything else one line with its checksum.
 * @param encoded as the assets have it, in base64
 */
export async function binaryText(encoded: Uint8Array | undefined): Promise<string> {
  if (encoded === undefined) return "";
  const bytes = Buffer.from(Buffer.from(encoded).toString(), "base64");
  // If the archive is damaged, Helm says why on the master.
  return summary(bytes) + await archiveText(bytes).catch(() => "");
}

function summary(bytes: Uint8Array): string {
  return `binary, ${bytes.length} bytes, SHA-256 ${sha256(bytes)}\n`;
}

async function archiveText(bytes: Uint8Array): Promise<string> {
  const texts: string[] = [];
  for (const { header, bytes: content } of await unpackTgz(bytes)) {
    if (header.type !== "file") continue;
    const text = content.includes(0) ? summary(content) : content.toString();
    // Each line has the name of its file, because a diff shows only a few lines around a change.
    const lines = text.replace(/\n$/, "").split("\n").map((line) => `${header.name}: ${line}\n`);
    texts.push(lines.join(""));
  }
  return texts.join("");
}
