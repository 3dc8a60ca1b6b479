/**
 * This folder changes values in the YAML or JSON text of a user. Everything else stays, byte for byte. A library that
 * writes the whole document again would change quotes, and with them the meaning of words such as `yes`.
 */

import { withLineFeeds } from "../yaml_syntax.ts";
import { deletionsOfJsonEntry } from "./remove_json_entry.ts";
import type { WrittenEntry, WrittenValue } from "./written_value.ts";

type Path = readonly (string | number)[];

/** Replaces the text between two offsets. */
export type TextEdit = readonly [start: number, end: number, content: string];

/** How new values are written in a kind of file. */
export interface ValueStyle {
  /** YAML without indentation. */
  readonly yaml: (value: unknown) => string;
  /** JSON, which is valid between YAML's brackets too. @param unit of the file's indentation; empty if it has none */
  readonly json: (value: unknown, indent: string, unit: string) => string;
}

/**
 * Finds the edits for changes of one text, and applies them together. A path that the text does not spell out, such as
 * one behind an alias, gets no edits. An edit below an anchor changes its aliases too, so callers check the result.
 */
export class TextEditor {
  readonly #original: string;
  /** Has the same offsets, and each of its line ends has a line feed. */
  readonly #text: string;
  readonly #root: WrittenValue;
  readonly #style: ValueStyle;
  readonly #unit: string;

  constructor(text: string, root: WrittenValue, style: ValueStyle) {
    this.#original = text;
    this.#text = withLineFeeds(text, {});
    this.#root = root;
    this.#style = style;
    this.#unit = /^(?: +|\t+)(?=[^\s#/*])/m.exec(text)?.[0] ?? "";
  }

  /** Whether the text spells out the value at a path. */
  has(path: Path): boolean {
    return this.#find(path) !== undefined;
  }

  /** Replaces a value, or adds it as the last key or item. The empty path fills an empty document. */
  set(path: Path, value: unknown): TextEdit[] {
    const [name, old, parent] = [path.at(-1), this.#find(path), this.#find(path.slice(0, -1))];
    if (name === undefined) {
      const { start, end } = this.#root;
      return [[start, end, `${this.#before(start) && "\n"}${this.#yaml(value, "")}\n`]];
    }
    if (old && parent) return this.#replace(old, value, parent.value);
    if (parent?.value.kind !== "block" && parent?.value.kind !== "brackets") return [];
    return this.insert(path.slice(0, -1), typeof name === "number" ? [value] : { [name]: value });
  }

  /**
   * Adds items to a list, or keys to an object. They replace a value without entries, such as null.
   * @param position how many entries stay before them; by default, all
   */
  insert(path: Path, added: object, position = Infinity): TextEdit[] {
    const [owner, parent] = [this.#find(path), this.#find(path.slice(0, -1))];
    if (owner === undefined || parent === undefined) return [];
    const { kind, start, entries } = owner.value;
    const previous = entries[Math.min(position, entries.length) - 1];
    if (kind === "block") {
      // A comment stays in its line, and one above the first entry stays with that entry.
      const at = this.#lineEnd(previous?.value.end ?? owner.key?.end ?? start);
      const indent = this.#indent(start);
      return [[at, at, `\n${indent}${this.#yaml(added, indent)}`]];
    }
    const neighbor = previous ?? entries[0];
    if (neighbor) return this.#insertInBrackets(added, neighbor, previous ? undefined : start + 1);
    if (kind !== "brackets" || parent.value.kind === "block") {
      return this.#replace(owner, added, parent.value);
    }
    return [[start + 1, start + 1, this.#json(added, owner).slice(1, -1)]];
  }

  /** Gives a key another name. */
  rename(path: Path, name: string): TextEdit[] {
    const entry = this.#find(path);
    return entry?.key ? [[entry.start, entry.key.end, JSON.stringify(name)]] : [];
  }

  /** Removes a key of JSON, with the comments directly above it and after it in its line. */
  remove(path: Path): TextEdit[] {
    const [entry, parent] = [this.#find(path), this.#find(path.slice(0, -1))];
    return entry && parent
      ? deletionsOfJsonEntry(this.#text, parent.value, entry).map((
        [start, end],
      ) => [start, end, ""])
      : [];
  }

  /** The text with these edits, and with its own line ends. Edits at the same place keep their order. */
  apply(edits: readonly TextEdit[]): string {
    const lineEnd = /\r\n|\r|\n/.exec(this.#original)?.[0] ?? "\n";
    let [result, at] = ["", 0];
    for (const [start, end, content] of edits.toSorted(([one], [other]) => one - other)) {
      result += this.#original.slice(at, start) + content.replaceAll("\n", lineEnd);
      // Two neighbors that are removed may both delete the comma between them.
      at = Math.max(at, end);
    }
    return result + this.#original.slice(at);
  }

  /** Of equal keys, the last one counts. */
  #find(path: Path): WrittenEntry | undefined {
    return path.reduce<WrittenEntry | undefined>(
      (parent, name) =>
        typeof name === "number"
          ? parent?.value.entries[name]
          : parent?.value.entries.findLast(({ key }) => key?.name === name),
      { start: this.#root.start, value: this.#root },
    );
  }

  #replace(entry: WrittenEntry, value: unknown, parent: WrittenValue): TextEdit[] {
    const { start, end } = entry.value;
    const inPlace = (text: string): TextEdit[] => [[start, end, start === end ? ` ${text}` : text]];
    if (typeof value !== "object" || value === null) return inPlace(this.#scalar(value, entry));
    if (parent.kind !== "block") return inPlace(this.#json(value, entry));
    if (!entry.key) return inPlace(this.#yaml(value, " ".repeat(this.#before(start).length)));
    const lines = this.#yaml({ key: value }, this.#indent(entry.start)).slice("key:".length);
    if (!lines.startsWith("\n")) return inPlace(lines.trim());
    // The new lines come below the key, and a comment after the old value stays in its line.
    const from = this.#text.slice(0, start).trimEnd().length;
    return [[from, end, ""], [this.#lineEnd(end), this.#lineEnd(end), lines]];
  }

  /** A string keeps the quotes of the one that it replaces, if it can. */
  #scalar(value: unknown, { value: { kind, start } }: WrittenEntry): string {
    const quote = this.#text.charAt(start);
    const isSimple = typeof value === "string" && !/[\n',[\]{}]/.test(value);
    if (kind !== "string" || quote === '"' || !isSimple) return JSON.stringify(value);
    return quote === "'" ? `'${value}'` : this.#yaml(value, "");
  }

  /**
   * The new entries get their own lines if their neighbor has one, or if they are long.
   * @param opening the offset after the opening bracket, if they come before the neighbor
   */
  #insertInBrackets(
    added: object,
    neighbor: WrittenEntry,
    opening: number | undefined,
  ): TextEdit[] {
    const { start, value: { end } } = neighbor;
    const hasOwnLine = this.#before(start).trim() === "";
    const indent = this.#indent(start) + (hasOwnLine ? "" : this.#unit || "  ");
    const isQuoted = this.#text.charAt(start) === '"';
    const entries = Object.entries(added).map(([key, value]) =>
      (Array.isArray(added) ? "" : `${isQuoted ? JSON.stringify(key) : key}: `) +
      this.#style.json(value, indent, this.#unit)
    );
    const isInline = !hasOwnLine && !this.#style.json(added, indent, this.#unit).includes("\n");
    const gap = isInline ? " " : `\n${indent}`;
    const text = entries.join(`,${gap}`);
    if (opening !== undefined) {
      return [isInline ? [start, start, `${text}, `] : [opening, opening, `${gap}${text},`]];
    }
    // A comment stays in the line that it is about.
    const at = this.#lineEnd(end);
    const [rest, comma] = /^(,?)[ \t]*(?:(?:#|\/\/).*)?$/.exec(this.#text.slice(end, at)) ?? [];
    if (isInline || rest === undefined) return [[end, end, `,${gap}${text}`]];
    return [[end, end, comma ? "" : ","], [at, at, `${gap}${text}${comma}`]];
  }

  #yaml(value: unknown, indent: string): string {
    return this.#style.yaml(value).trimEnd().replaceAll(/\n(?=.)/g, `\n${indent}`);
  }

  /** Has several lines only if the entry starts its own line. */
  #json(value: unknown, { start }: WrittenEntry): string {
    const json = this.#style.json(value, this.#indent(start), this.#unit);
    return /^[ \t]+$/.test(this.#before(start)) ? json : json.replaceAll(/\n\s*/g, " ");
  }

  /** The indentation of the line at an offset. The dash of a list counts as a space. */
  #indent(offset: number): string {
    return /^(?:[ \t]|- )*/.exec(this.#before(offset))?.[0].replaceAll("-", " ") ?? "";
  }

  /** The text of a line before an offset. */
  #before(offset: number): string {
    const lineStart = this.#text.slice(0, offset).lastIndexOf("\n") + 1;
    return this.#text.slice(lineStart, offset).replace("\ufeff", "");
  }

  #lineEnd(offset: number): number {
    return offset + this.#text.slice(offset).search(/\r?\n|$/);
  }
}
