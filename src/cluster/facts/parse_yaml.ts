import { readYaml } from "../../formats/read_yaml.ts";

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

/** The node may be compromised, and must not keep hakube busy. A manifest of kubeadm has about 1,500. */
const maxTokens = 20_000;

function parseOnce(text: string): unknown {
  const { documents = [] } = readYaml(text, { tokens: maxTokens });
  return documents.length === 1 ? documents[0] : undefined;
}
