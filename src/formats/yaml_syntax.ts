import { Composer, type Document, type ErrorCode, Lexer, Parser, type Tags } from "yaml";
import { maxDepth, maxDocuments, maxTokens } from "./limits.ts";

/** How to read a text. Each limit has a default. */
export interface YamlOptions {
  /** Kubernetes and Helm read YAML 1.1 with Go's library, in which `no` is false. Default: YAML 1.2. */
  readonly rules?: "yaml-1.2" | "kubernetes";
  /** Of equal keys, the last one wins, as in kubectl and Helm. The sign of a lost `---` is still a problem. */
  readonly allowsRepeatedKeys?: boolean;
  /** In the whole text. One document never has more than {@link maxTokens}. */
  readonly tokens?: number;
  readonly documents?: number;
}

/** The first limit that a text exceeds. */
export interface YamlExcess {
  readonly of: "tokens" | "levels" | "documents";
  readonly limit: number;
  readonly offset: number;
}

/** Each document is parsed when the caller takes it, so that a large manifest need not be in memory as a whole. */
export type YamlSyntax =
  | { readonly documents: IteratorObject<Document.Parsed>; readonly excess?: undefined }
  | { readonly documents?: undefined; readonly excess: YamlExcess };

/** Parses YAML for a caller that needs positions or comments. It reports neither duplicate keys nor wrong aliases. */
export function parseYamlSyntax(text: string, options: YamlOptions = {}): YamlSyntax {
  const source = withLineFeeds(text, options);
  const excess = findExcess(source, options);
  if (excess !== undefined) return { excess };
  const composer = new Composer({
    ...options.rules === "kubernetes" ? kubernetesSchema : { schema: "core" },
    resolveKnownTags: false,
    // The parser would compare each key with all others.
    uniqueKeys: false,
    logLevel: "silent",
  });
  return { documents: Iterator.from(composer.compose(new Parser().parse(source))) };
}

/** Replaces the line ends that the parser does not know. The offsets stay the same. */
export function withLineFeeds(text: string, { rules }: YamlOptions): string {
  return text.replace(rules === "kubernetes" ? /\r(?!\n)|[\x85\u2028\u2029]/g : /\r(?!\n)/g, "\n");
}

const kubernetesSchema = {
  schema: "yaml-1.1",
  // Dates, and numbers such as 1:30, are text for Kubernetes.
  customTags: (tags: Tags): Tags =>
    tags.filter((tag) =>
      typeof tag === "string" ||
      (tag.format !== "TIME" && !/:(timestamp|binary|omap|pairs|set)$/.test(tag.tag))
    ),
} as const;

/** Common errors in plain words. The parser's own messages use the terms of the specification, and quote the text. */
export const yamlCauses: Partial<Readonly<Record<ErrorCode, string>>> = {
  BAD_DQ_ESCAPE: "in double quotes, a backslash must be written twice",
  BAD_INDENT: "wrong indentation, or a missing closing bracket",
  BAD_SCALAR_START: "text that starts with this character must be in quotes",
  BLOCK_AS_IMPLICIT_KEY: 'unexpected ":" (check the indentation, or put the text in quotes)',
  BLOCK_IN_FLOW: "inside brackets, lists and objects need brackets too",
  MISSING_CHAR: 'missing closing quote, closing bracket, or ":" after a key',
  MULTILINE_IMPLICIT_KEY: 'expected "key: value", with a space after the colon',
  TAB_AS_INDENT: "indent with spaces, not tabs",
  TAG_RESOLVE_FAILED: "this YAML tag is not supported",
  UNEXPECTED_TOKEN: "unexpected text (check the indentation and the quotes)",
};

/** Document, flow error and scalar. */
const lexerMarks = ["\x02", "\x18", "\x1f"];

/** Finds what would exhaust the memory of the parser, or keep it busy for long. */
function findExcess(
  text: string,
  { tokens = maxTokens, documents = maxDocuments }: YamlOptions,
): YamlExcess | undefined {
  const seen = { tokens: 0, inDocument: 0, documents: 0, brackets: 0, dashes: 0 };
  let offset = 0;
  for (const token of new Lexer().lex(text)) {
    if (token === "[" || token === "{") seen.brackets++;
    else if (token === "]" || token === "}") seen.brackets = Math.max(0, seen.brackets - 1);
    // A line such as `- - - a` has a list in a list in a list.
    else if (token === "-" || token === "?") seen.dashes++;
    else if (token.endsWith("\n")) seen.dashes = 0;
    if (seen.brackets + seen.dashes > maxDepth) return { of: "levels", limit: maxDepth, offset };
    if (++seen.tokens > tokens) return { of: "tokens", limit: tokens, offset };
    if (++seen.inDocument > maxTokens) return { of: "tokens", limit: maxTokens, offset };
    if (token === "---" || token === "...") {
      if (++seen.documents > documents) return { of: "documents", limit: documents, offset };
      seen.inDocument = 0;
    }
    // The lexer adds marks, which are not in the text.
    if (!lexerMarks.includes(token)) offset += token.length;
  }
  return undefined;
}

/** Go's YAML library removes underscores, and then also accepts what Go accepts, such as `0X1F`. */
export function isNumberInGo(text: string): boolean {
  return /^[-+.\d]/.test(text) &&
    /^[-+]?(0x[\da-f]+|0b[01]+|0o[0-7]+|(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?)$/i.test(
      text.replaceAll("_", ""),
    );
}
