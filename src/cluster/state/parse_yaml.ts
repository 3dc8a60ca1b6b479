import { parse } from "yaml";

/** Parses a document from a node. @returns undefined when it is missing or not valid */
export function parseYaml(text: string): unknown {
  if (text.trim() === "") return undefined;
  try {
    // The node may be compromised. The limit prevents a short text from expanding to a huge value.
    return parse(text, { maxAliasCount: 10, logLevel: "silent" }) ?? undefined;
  } catch {
    return undefined;
  }
}
