import {
  type Document,
  isAlias,
  isScalar,
  isSeq,
  type ParsedNode,
  type Scalar,
  type YAMLMap,
} from "yaml";
import { isObject } from "../json.ts";
import { maxAliasText, maxAliasValues, maxDepth } from "./limits.ts";
import { parseYamlSyntax, withLineFeeds, yamlCauses, type YamlOptions } from "./yaml_syntax.ts";

/** The documents that are not empty, or the end of a sentence about the text. It never quotes the text, which may be secret. */
export type YamlContent =
  | {
    readonly documents: readonly unknown[];
    /** The line in which each document starts. */
    readonly lines: readonly number[];
    readonly problem?: undefined;
    readonly kind?: undefined;
  }
  | {
    readonly documents?: undefined;
    readonly lines?: undefined;
    readonly problem: string;
    /** `strict`: the specification forbids it, but Go's library may accept it. */
    readonly kind: "invalid" | "duplicate-key" | "too-large" | "strict";
  };

/** Reads YAML into plain values. Code can recurse into them safely. */
export function readYaml(original: string, options: YamlOptions = {}): YamlContent {
  let text = withLineFeeds(original, options);
  // Go's library accepts any indentation inside of quotes and brackets. More of it changes no value, but each attempt
  // reads the whole text again.
  for (let attempts = Math.min(50, maxRepeatedText / text.length);; attempts--) {
    const { shortLine, ...content } = readOnce(text, options);
    if (shortLine === undefined || options.rules !== "kubernetes" || attempts < 1) return content;
    text = text.slice(0, shortLine) + " ".repeat(2 * maxDepth) + text.slice(shortLine);
  }
}

/** If a document has one of these twice, two Kubernetes objects have run into each other. */
const keysOfEveryObject = ["apiVersion", "kind", "metadata"];

/** In characters. */
const maxRepeatedText = 2 ** 20;

/** @returns also where a line starts that may only lack indentation */
function readOnce(
  text: string,
  options: YamlOptions,
): YamlContent & { readonly shortLine?: number | undefined } {
  const lineAt = lineCounter(text);
  const { documents: parsed, excess } = parseYamlSyntax(text, options);
  if (excess !== undefined) {
    const unit = excess.of === "tokens" ? "YAML tokens" : excess.of;
    return {
      problem: `has more than ${excess.limit} ${unit}`,
      kind: excess.of === "levels" ? "invalid" : "too-large",
    };
  }
  const values = new YamlValues((key, depth) =>
    options.allowsRepeatedKeys === true && !(depth === 1 && keysOfEveryObject.includes(key))
  );
  const documents: unknown[] = [];
  const lines: number[] = [];
  try {
    for (const document of parsed) {
      assertNoError(document, text);
      const value = values.ofDocument(document);
      if (value === null) continue;
      documents.push(value);
      lines.push(lineAt(document.contents?.range[0] ?? 0));
    }
    return { documents, lines };
  } catch (error) {
    if (!(error instanceof YamlProblem)) throw error;
    const problem = `is not valid YAML in line ${lineAt(error.offset)}: ${error.message}`;
    return { problem, kind: error.kind, shortLine: error.shortLine };
  }
}

/** Converts a document from `parseYamlSyntax()`. Of equal keys, the last one wins. */
export function documentValue(
  document: Document.Parsed | undefined,
): { readonly value?: unknown; readonly problem?: string } {
  try {
    return { value: document && new YamlValues(() => true).ofDocument(document) };
  } catch (error) {
    if (error instanceof YamlProblem) return { problem: error.message };
    throw error;
  }
}

class YamlProblem extends Error {
  constructor(
    readonly offset: number,
    cause: string,
    readonly kind: NonNullable<YamlContent["kind"]> = "invalid",
    readonly shortLine?: number,
  ) {
    super(cause);
  }
}

function assertNoError({ errors: [error] }: Document.Parsed, text: string): void {
  if (error === undefined) return;
  const { code, message, pos: [offset] } = error;
  if (code === "RESOURCE_EXHAUSTION") throw new YamlProblem(offset, tooDeep);
  const cause = yamlCauses[code] ?? "check the indentation and the quotes";
  // The error of a quote is at the end of the line before, and that of a bracket in the line itself.
  const start = /^Missing closing/.test(message)
    ? text.indexOf("\n", offset) + 1
    : /sufficiently indented/.test(message) && text.lastIndexOf("\n", offset - 1) + 1;
  const mayGoOn = start && /["'\]}]/.test(text.slice(start)) &&
    !/^(---|\.\.\.| {100})/.test(text.slice(start, start + 100));
  throw mayGoOn ? new YamlProblem(offset, cause, "strict", start) : new YamlProblem(offset, cause);
}

const tooDeep = `it has more than ${maxDepth} levels`;

/** The library's own conversion searches the document for each alias, which takes quadratic time. */
class YamlValues {
  /** An anchor has no value while it is being converted. */
  readonly #anchors = new Map<string, { value?: unknown }>();
  readonly #added = { values: 0, characters: 0 };

  constructor(readonly mayRepeat: (key: string, depth: number) => boolean) {}

  ofDocument({ contents }: Document.Parsed): unknown {
    this.#anchors.clear();
    return this.#convert(contents, 1);
  }

  #convert(node: ParsedNode | null, depth: number): unknown {
    if (node === null) return null;
    const [offset] = node.range;
    if (isAlias(node)) return this.#alias(node.source, depth, offset);
    if (depth > maxDepth && !isScalar(node)) throw new YamlProblem(offset, tooDeep);
    const anchored: { value?: unknown } = {};
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, anchored);
    return anchored.value = isScalar(node)
      ? scalarValue(node)
      : isSeq(node)
      ? node.items.map((item) => this.#convert(item, depth + 1))
      : this.#object(node, depth);
  }

  /** Own keys win over merged ones, and an earlier object over a later one: https://yaml.org/type/merge.html */
  #object({ items }: YAMLMap.Parsed, depth: number): object {
    const [own, merged] = [new Map<string, unknown>(), new Map<string, unknown>()];
    for (const { key, value } of items) {
      const [offset] = key.range;
      const [name, item] = [this.#convert(key, depth + 1), this.#convert(value, depth + 1)];
      if (isScalar(key) && key.type === "PLAIN" && key.source === "<<") {
        for (const object of [item].flat()) {
          if (!isObject(object)) throw new YamlProblem(offset, '"<<" can only merge objects');
          for (const entry of Object.entries(object)) {
            if (!merged.has(entry[0])) merged.set(...entry);
          }
        }
      } else if (typeof name === "object" && name !== null) {
        throw new YamlProblem(offset, 'put text that starts with "[" or "{" in quotes');
      } else if (own.has(String(name)) && !this.mayRepeat(String(name), depth)) {
        throw new YamlProblem(offset, "the object has this key twice", "duplicate-key");
      } else own.set(String(name), item);
    }
    return Object.fromEntries([...merged, ...own]);
  }

  #alias(name: string, depth: number, offset: number): unknown {
    const anchored = this.#anchors.get(name);
    if (anchored?.value !== undefined) {
      this.#count(anchored.value, depth, offset);
      return anchored.value;
    }
    const cause = anchored === undefined
      ? 'an alias has no anchor; put text that starts with "*" in quotes'
      : "an alias is inside its own anchor";
    throw new YamlProblem(offset, cause);
  }

  /** Counts what an alias adds, and stops at the first limit. */
  #count(value: unknown, depth: number, offset: number): void {
    if (typeof value === "string") this.#added.characters += value.length;
    if (++this.#added.values > maxAliasValues || this.#added.characters > maxAliasText) {
      throw new YamlProblem(offset, "its aliases repeat too much");
    }
    if (typeof value !== "object" || value === null) return;
    if (depth > maxDepth) throw new YamlProblem(offset, tooDeep);
    for (const item of Array.isArray(value) ? value : Object.entries(value).flat()) {
      this.#count(item, depth + 1, offset);
    }
  }
}

function scalarValue({ value, source, tag, range }: Scalar.Parsed): unknown {
  // `password: !x` is a tag without a value.
  if (tag?.startsWith("!") && source === "") {
    throw new YamlProblem(range[0], 'put text that starts with "!" in quotes');
  }
  // The library's pattern for numbers of YAML 1.1 also matches `e1`.
  return Number.isNaN(value) && !/^\.nan$/i.test(source) ? source : value ?? null;
}

/** @returns a function that finds the line of an offset. It must get the offsets in rising order */
function lineCounter(text: string): (offset: number) => number {
  let [line, next] = [1, text.indexOf("\n")];
  return (offset) => {
    for (; next >= 0 && next < offset; next = text.indexOf("\n", next + 1)) line++;
    return line;
  };
}
