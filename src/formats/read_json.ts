import { createScanner, type Node, type ParseError, parseTree } from "jsonc-parser";
import { closeBrace, closeBracket, endOfFile, openBrace, openBracket } from "./jsonc_tokens.ts";
import { maxDepth, maxJsonLevels, maxJsonValues, maxTokens } from "./limits.ts";

/** Parses JSON that a program has written. @returns undefined when it is not valid, or above the limits */
export function parseJson(content: Uint8Array | string): unknown {
  const text = typeof content === "string" ? content : new TextDecoder().decode(content);
  try {
    const isSafe = text.length <= maxJsonLevels || measureJson(text).excess === undefined;
    return isSafe ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

export interface JsonShape {
  /** The first limit that the text exceeds, such as `100 levels`. */
  readonly excess?: string;
  /** Where each outermost object or list ends. */
  readonly ends: readonly number[];
  /** Whether all brackets are closed. */
  readonly isComplete: boolean;
}

/** Counts before anything is parsed. */
export function measureJson(json: string, maxValues = maxJsonValues): JsonShape {
  const ends: number[] = [];
  const tooLarge = (excess: string): JsonShape => ({ excess, ends, isComplete: false });
  let [level, values] = [0, 0];
  const structure = /["[\]{},]/g;
  while (level >= 0 && structure.test(json)) {
    const character = json[structure.lastIndex - 1];
    if (character === '"') structure.lastIndex = endOfString(json, structure.lastIndex);
    else if (character === "]" || character === "}") {
      if (--level === 0) ends.push(structure.lastIndex);
    } else {
      if (character !== "," && ++level > maxJsonLevels) return tooLarge(`${maxJsonLevels} levels`);
      if (++values > maxValues) return tooLarge(`${maxValues} values`);
    }
  }
  return { ends, isComplete: level <= 0 };
}

/**
 * Cuts a list of the Kubernetes API into the JSON of its objects, so that the limits apply to each one alone. Their
 * `managedFields` are emptied, because whoever may write an object can nest these as deeply as they like.
 * @returns undefined if the list is not complete
 */
export function splitApiList(json: string): string[] | undefined {
  const [listLevel, itemLevel, fieldsLevel] = [2, 3, 5];
  const items: string[] = [];
  const structure = /["[\]{}]/g;
  const follows = (key: string): boolean => json.endsWith(`"${key}":[`, structure.lastIndex);
  let [level, isInList, isInFields, item, from] = [0, false, false, "", 0];
  while (structure.test(json)) {
    const end = structure.lastIndex;
    const character = json[end - 1];
    if (character === '"') structure.lastIndex = endOfString(json, end);
    else if (character === "[" || character === "{") {
      if (++level === listLevel) isInList = follows("items");
      else if (level === itemLevel) [item, from] = ["", end - 1];
      else if (level === fieldsLevel && follows("managedFields")) {
        [item, isInFields] = [item + json.slice(from, end), true];
      }
    } else {
      if (level === listLevel && isInList) return items;
      if (level === itemLevel && isInList) items.push(item + json.slice(from, end));
      if (level-- === fieldsLevel && isInFields) [from, isInFields] = [end - 1, false];
    }
  }
  return undefined;
}

/** @returns the position after the closing quote */
function endOfString(json: string, start: number): number {
  for (let end = json.indexOf('"', start); end >= 0; end = json.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (json[end - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return end + 1;
  }
  return json.length;
}

/** The first limit that JSON with comments exceeds. */
export interface JsonExcess {
  readonly of: "tokens" | "levels";
  readonly offset: number;
}

export interface JsonSyntax {
  /** undefined if nothing could be parsed. */
  readonly root: Node | undefined;
  readonly errors: readonly ParseError[];
}

/** Parses JSON that a person has written, with comments and trailing commas. Above the limits, it has no root. */
export function parseJsonSyntax(text: string): JsonSyntax {
  const errors: ParseError[] = [];
  if (findJsonExcess(text) !== undefined) return { root: undefined, errors };
  return { root: parseTree(text, errors, { allowTrailingComma: true }), errors };
}

/** Finds what would exhaust the stack or the memory of {@link parseJsonSyntax}. */
export function findJsonExcess(text: string): JsonExcess | undefined {
  const scanner = createScanner(text, true);
  let depth = 0;
  for (let tokens = 0; tokens < maxTokens; tokens++) {
    const token: number = scanner.scan();
    if (token === endOfFile) return undefined;
    if (token === openBrace || token === openBracket) depth++;
    else if (token === closeBrace || token === closeBracket) depth = Math.max(0, depth - 1);
    if (depth > maxDepth) return { of: "levels", offset: scanner.getTokenOffset() };
  }
  return { of: "tokens", offset: scanner.getTokenOffset() };
}
