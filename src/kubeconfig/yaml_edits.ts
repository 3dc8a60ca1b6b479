import {
  isMap,
  isPair,
  isScalar,
  isSeq,
  type ParsedNode,
  stringify,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { kubeconfigFormat } from "../assets/kubeconfig.ts";

type Collection = YAMLMap.Parsed | YAMLSeq.Parsed;

type Item = Collection["items"][number];

/**
 * Changes parts of a YAML or JSON text. Everything else stays, byte for byte. A library that writes the whole
 * document again would change quotes, and with them the meaning of words such as `yes`.
 */
export class YamlEdits {
  readonly #text: string;
  readonly #lineEnd: string;
  readonly #edits: { readonly from: number; readonly to: number; readonly text: string }[] = [];

  constructor(text: string) {
    this.#text = text;
    this.#lineEnd = /\r\n|\r|\n/.exec(text)?.[0] ?? "\n";
  }

  /** Replaces an item of a list, or a pair of a map. @param value for a pair: an object with one key */
  replace(parent: Collection, item: Item, value: object): void {
    const from = startOf(item);
    const text = parent.flow
      ? this.#json(value, from, isPair(item))
      : this.#yaml(value, this.#before(from).length);
    this.#add(from, this.#endOf(item), text);
  }

  /** Adds an item to a list that is not empty, or the keys of an object to a map. */
  append(parent: Collection, value: object): void {
    const [start] = parent.range;
    const last = parent.items.at(-1);
    if (last === undefined) return this.#add(start + 1, start + 1, this.#json(value, start, true));
    const end = this.#endOf(last);
    if (parent.flow) {
      const indent = this.#indentOf(startOf(last));
      const text = this.#json(value, startOf(last), isMap(parent));
      return this.#add(end, end, `,${indent && `\n${indent}`}${text}`);
    }
    const column = this.#before(start).search(/\S|$/);
    const text = this.#yaml(isSeq(parent) ? [value] : value, column);
    // A comment stays in its line.
    const at = end + this.#text.slice(end).search(/[\r\n]|$/);
    this.#add(at, at, `\n${" ".repeat(column)}${text}`);
  }

  /** Writes the content of an empty document. @param empty its null, unless it has only comments */
  fill(empty: ParsedNode | null | undefined, value: object): void {
    const [from, to] = empty?.range ?? [this.#text.length, this.#text.length];
    this.#add(from, to, `${this.#before(from) && "\n"}${this.#yaml(value, 0)}\n`);
  }

  /** The text with all changes. Changes at the same place appear in the order in which they were made. */
  apply(): string {
    let [result, at] = ["", 0];
    for (const { from, to, text } of this.#edits.toSorted((a, b) => a.from - b.from)) {
      result += this.#text.slice(at, from) + text;
      at = to;
    }
    return result + this.#text.slice(at);
  }

  #add(from: number, to: number, text: string): void {
    this.#edits.push({ from, to, text: text.replaceAll("\n", this.#lineEnd) });
  }

  #yaml(value: object, column: number): string {
    const text = stringify(value, {
      ...kubeconfigFormat,
      aliasDuplicateObjects: false,
      blockQuote: false,
    });
    return text.trimEnd().replaceAll("\n", `\n${" ".repeat(column)}`);
  }

  /** JSON is valid between YAML's brackets too. It gets the layout of its neighbor. */
  #json(value: object, neighbor: number, withoutBraces: boolean): string {
    const indent = this.#indentOf(neighbor);
    const unit = indent && (/^[ \t]+/m.exec(this.#text)?.[0] ?? "");
    const format = (part: unknown) => JSON.stringify(part, null, unit);
    const parts = withoutBraces
      ? Object.entries(value).map(([key, part]) => `${format(key)}: ${format(part)}`)
      : [format(value)];
    return parts.join(indent ? ",\n" : ", ").replaceAll("\n", `\n${indent}`);
  }

  /** Empty unless the offset is the start of an indented line. */
  #indentOf(offset: number): string {
    return this.#before(offset).trim() === "" ? this.#before(offset) : "";
  }

  /** The part of a line before an offset. */
  #before(offset: number): string {
    const text = this.#text.slice(0, offset);
    return text.slice(Math.max(text.lastIndexOf("\n"), text.lastIndexOf("\r")) + 1);
  }

  /** The end of the last value in an item, without comments and the end of the line. */
  #endOf(item: Item): number {
    if (isPair(item)) return this.#endOf(item.value ?? item.key);
    const last = (isMap(item) || isSeq(item)) && !item.flow ? item.items.at(-1) : undefined;
    if (last !== undefined) return this.#endOf(last);
    const [start, end] = item.range;
    if (start === end) return this.#text.slice(0, end).trimEnd().length;
    const lineEnd = /\r?\n$|\r$/.exec(this.#text.slice(Math.max(0, end - 2), end))?.[0] ?? "";
    return end - (isScalar(item) ? lineEnd.length : 0);
  }
}

function startOf(item: Item): number {
  return (isPair(item) ? item.key : item).range[0];
}
