import {
  type Alias,
  isAlias,
  isScalar,
  isSeq,
  type Pair,
  type ParsedNode,
  type Scalar,
} from "yaml";
import { formatLimit, maxFileSize } from "./limits.ts";
import { maxAliasValues, maxDepth } from "../formats/limits.ts";
import { quote } from "../text.ts";
import { closestMatch } from "./suggest.ts";
import { type SyntaxError, type SyntaxTree, tooDeep, type TreeNode } from "./syntax_tree.ts";

/** Converts the nodes of the YAML parser to those of the JSON parser, and reports what JSON cannot express. */
export function convertYaml(contents: ParsedNode): SyntaxTree {
  const converter = new Converter();
  const root = converter.convert(contents, 1);
  return converter.rejected ?? { root, errors: converter.errors };
}

type ParsedPair = Pair<ParsedNode, ParsedNode | null>;

/** An alias shares the nodes below its anchor, so problems in them have the position where they are written. */
class Converter {
  readonly errors: SyntaxError[] = [];
  /** Set at the first limit that is exceeded. */
  rejected: SyntaxTree | undefined;
  /** The value is undefined while it is being converted. */
  readonly #anchors = new Map<string, TreeNode | undefined>();
  #anchorCount = 0;
  readonly #added = { values: 0, characters: 0 };

  convert(node: ParsedNode, depth: number): TreeNode {
    if (isAlias(node)) return this.#alias(node, depth) ?? nullAt(node.range[0]);
    const { anchor } = node;
    const anchorsBefore = this.#anchorCount;
    this.#define(anchor, undefined);
    const converted = this.#value(node, depth);
    // An anchor of the same name inside the value comes later in the text, so it stays.
    if (this.#anchors.get(anchor ?? "") === undefined) this.#define(anchor, converted);
    if (anchor !== undefined && converted.source === "") {
      this.#report(converted.offset, `the anchor ${quote(`&${anchor}`)} has no value`, quotesHint);
    }
    return this.#anchorCount > anchorsBefore ? { ...converted, hasAnchor: true } : converted;
  }

  #define(anchor: string | undefined, value: TreeNode | undefined): void {
    if (anchor === undefined) return;
    this.#anchors.set(anchor, value);
    this.#anchorCount++;
  }

  #value(node: Exclude<ParsedNode, Alias.Parsed>, depth: number): TreeNode {
    const [offset, end] = node.range;
    const place = { offset, length: end - offset };
    if (isScalar(node)) {
      const isQuoted = node.type !== "PLAIN" || node.tag === "tag:yaml.org,2002:str";
      const source = isQuoted ? undefined : node.source;
      return { type: "string", ...place, value: this.#scalar(node), source };
    }
    if (depth > maxDepth) this.rejected ??= tooDeep(offset);
    if (this.rejected !== undefined) return nullAt(offset);
    if (isSeq(node)) {
      const children = node.items.map((item) => this.convert(item, depth + 1));
      return { type: "array", ...place, children };
    }
    return { type: "object", ...place, children: this.#properties(node.items, depth) };
  }

  #alias({ source: name, range: [offset] }: Alias.Parsed, depth: number): TreeNode | undefined {
    const target = this.#anchors.get(name);
    if (target !== undefined) {
      this.#count(target, depth, offset);
      return this.rejected === undefined ? { ...target, offset } : undefined;
    }
    const alias = `the alias ${quote(`*${name}`)}`;
    if (this.#anchors.has(name)) {
      this.#report(offset, `${alias} is inside its own anchor`, "move the shared part out of it");
      return undefined;
    }
    // Suggestions take time.
    const similar = this.errors.length < 10 && closestMatch(name, [...this.#anchors.keys()]);
    const hint = similar ? `did you mean ${quote(`*${similar}`)}?` : quotesHint;
    this.#report(offset, `${alias} has no anchor above it`, hint);
    return undefined;
  }

  /** Counts what an alias adds, and stops at the first limit. */
  #count(node: TreeNode, depth: number, offset: number): void {
    if (this.rejected !== undefined) return;
    const isProperty = node.type === "property";
    if (!isProperty) this.#added.values++;
    if (typeof node.value === "string") this.#added.characters += node.value.length;
    const excess = this.#added.values > maxAliasValues
      ? `${maxAliasValues} keys and values`
      : this.#added.characters > maxFileSize && `${formatLimit(maxFileSize)} of text`;
    if (excess) {
      const message = `aliases add more than ${excess} to the definition`;
      this.rejected = { root: undefined, errors: [{ rule: "too-large", offset, message }] };
    } else if (depth > maxDepth && node.children && !isProperty) this.rejected = tooDeep(offset);
    for (const child of node.children ?? []) {
      this.#count(child, depth + (isProperty ? 0 : 1), offset);
    }
  }

  /** YAML reads `010` and `0x10` as numbers, and other programs read them differently. */
  #scalar({ type, value, source, range }: Scalar.Parsed): unknown {
    if (typeof value !== "number" || type !== "PLAIN" || jsonNumber.test(source)) return value;
    const mode = /^0[0-7]{3}$/.test(source)
      ? `; as the mode of a file, it is ${parseInt(source, 8)}`
      : "";
    const [hint, result] = Number.isFinite(value)
      ? [`write ${value}, or ${quote(source)} in quotes${mode}`, value]
      : [`write ${quote(source)} in quotes`, source];
    this.#report(range[0], `${source} is not a decimal number`, hint);
    return result;
  }

  /** Own keys win over merged ones, and an earlier object over a later one: https://yaml.org/type/merge.html */
  #properties(pairs: readonly ParsedPair[], depth: number): TreeNode[] {
    const own: TreeNode[] = [];
    let shared: TreeNode[] | undefined;
    for (const pair of pairs) {
      const { key } = pair;
      if (!isScalar(key) || key.type !== "PLAIN" || key.source !== "<<") {
        own.push(...this.#property(pair, depth));
      } else if (shared === undefined) shared = this.#merged(pair, depth);
      else this.#report(key.range[0], 'duplicate key "<<"', "write a list: <<: [*one, *other]");
    }
    if (shared === undefined) return own;
    const nameOf = (property: TreeNode): unknown => property.children?.[0]?.value;
    const names = new Set(own.map(nameOf));
    const merged = shared.flatMap(({ children = [] }) => {
      const added = children.filter((property) => !names.has(nameOf(property)));
      for (const property of added) names.add(nameOf(property));
      return added;
    });
    return [...merged, ...own];
  }

  /** Returns the objects that `<<` names. */
  #merged({ key, value }: ParsedPair, depth: number): TreeNode[] {
    const reported = this.errors.length;
    const node = value === null ? nullAt(key.range[0]) : this.convert(value, depth + 1);
    const objects = node.type === "array" ? node.children ?? [] : [node];
    const other = objects.find(({ type }) => type !== "object");
    if (other === undefined) return objects;
    if (this.errors.length === reported) {
      this.#report(node.offset, '"<<" can only merge objects', "name an object: <<: *name");
    }
    return [];
  }

  #property({ key, value }: ParsedPair, depth: number): TreeNode[] {
    const offset = key.range[0];
    const { children, value: text, source, length } = this.convert(key, depth + 1);
    if (children !== undefined) {
      this.#report(
        offset,
        "a key must be a string",
        'put text that starts with "[" or "{" in quotes',
      );
      return [];
    }
    const name = typeof text === "string" ? text : source ?? String(text);
    const keyNode: TreeNode = { type: "string", offset, length, value: name };
    const valueNode = value === null
      ? nullAt(offset)
      : isAlias(value)
      ? this.#alias(value, depth + 1)
      : this.convert(value, depth + 1);
    // An alias without an anchor is already reported.
    if (valueNode === undefined) return [];
    return [{ type: "property", offset, length, children: [keyNode, valueNode] }];
  }

  #report(offset: number, message: string, hint: string): void {
    this.errors.push({ rule: "syntax", offset, message, hint });
  }
}

function nullAt(offset: number): TreeNode {
  return { type: "null", offset, length: 0, value: null };
}

const quotesHint = 'if this is text that starts with "&" or "*", put it in quotes';
const jsonNumber = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/;
