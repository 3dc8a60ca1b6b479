import { type Document, isScalar, Lexer, LineCounter, parseAllDocuments, visit } from "yaml";
import { maxDepth, maxTokens } from "./limits.ts";

/** The documents that are not empty, or the end of a sentence about the text. It never quotes the text, which may be secret. */
export type YamlContent =
  | { readonly documents: readonly unknown[]; readonly problem?: undefined }
  | { readonly documents?: undefined; readonly problem: string };

/**
 * Reads YAML that other people or a node have written. The time grows only with the length of the text, and code can
 * recurse into the result safely.
 */
export function readYaml(text: string, tokens = maxTokens): YamlContent {
  if (!new Lexer().lex(text).drop(tokens).next().done) {
    return { problem: `has more than ${tokens} YAML tokens` };
  }
  const lineCounter = new LineCounter();
  const parsed = parseAllDocuments(text, {
    lineCounter,
    logLevel: "silent",
    prettyErrors: false,
    resolveKnownTags: false,
    // The parser would compare each key with all others.
    uniqueKeys: false,
  });
  try {
    const [offset] = parsed.flatMap((one) => one.errors[0]?.pos[0] ?? repeatedKeys(one));
    if (offset !== undefined) {
      return { problem: `is not valid YAML in line ${lineCounter.linePos(offset).line}` };
    }
    const documents = parsed.map((one): unknown => one.toJS()).filter((one) => one !== null);
    return documents.some((one) => isDeeperThan(maxDepth, one))
      ? { problem: `has more than ${maxDepth} levels, or an alias in its own anchor` }
      : { documents };
  } catch {
    return { problem: "has an alias without an anchor, or too many aliases" };
  }
}

/** @returns their offsets */
function repeatedKeys(document: Document.Parsed): number[] {
  const offsets: number[] = [];
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const key of items.map(({ key }) => key).filter(isScalar)) {
        if (seen.has(key.value)) offsets.push(key.range?.[0] ?? 0);
        seen.add(key.value);
      }
    },
  });
  return offsets;
}

function isDeeperThan(levels: number, value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((one) => isDeeperThan(levels - 1, one));
}
