import { parse } from "yaml";

/** Several checks read the same documents, and parsing them takes a fifth of the time of `status`. */
const recent = new Map<string, unknown>();

/** Enough for the documents of all masters. */
const maxRecent = 64;

/** Parses a document from a node. @returns undefined when it is missing or not valid */
export function parseYaml(text: string): unknown {
  if (!recent.has(text)) {
    if (recent.size === maxRecent) recent.clear();
    recent.set(text, parseOnce(text));
  }
  return structuredClone(recent.get(text));
}

function parseOnce(text: string): unknown {
  if (text.trim() === "") return undefined;
  try {
    // The node may be compromised. The limit prevents a short text from expanding to a huge value.
    return parse(text, { maxAliasCount: 10, logLevel: "silent" }) ?? undefined;
  } catch {
    return undefined;
  }
}
