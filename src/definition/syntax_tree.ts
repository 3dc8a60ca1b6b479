import type { Node } from "jsonc-parser";
import type { Problem } from "../errors.ts";
import { maxProblems, type Position } from "./finding.ts";
import { type JsonPath, toPointer } from "./json_path.ts";
import { formatLimit, maxFileSize } from "./limits.ts";
import { maxDepth, maxTokens } from "../formats/limits.ts";
import { quote } from "../text.ts";

/** The syntax tree of a definition. JSON and YAML have the same one. */
export interface SyntaxTree {
  /** undefined if nothing could be parsed. */
  readonly root: TreeNode | undefined;
  /** Only the first {@link maxProblems} have a message. */
  readonly errors: readonly SyntaxError[];
}

/** A problem that was found while parsing. */
export interface SyntaxError {
  readonly rule: string;
  readonly offset: number;
  readonly message: string;
  readonly hint?: string | undefined;
}

/** A node of the JSON parser, with what only YAML has. */
export interface TreeNode extends Node {
  readonly children?: TreeNode[];
  /** The text of a value without quotes. */
  readonly source?: string | undefined;
  /** The value, or one inside it, has an anchor. */
  readonly hasAnchor?: boolean;
}

/** The text is not parsed, and may not have been read to its end. */
export const tooLarge: SyntaxError = {
  rule: "too-large",
  offset: 0,
  message: `the definition is larger than ${formatLimit(maxFileSize)}`,
};

/** The text is not parsed, because that could exhaust the memory. */
export function tooManyTokens(offset: number): SyntaxTree {
  const message = `the definition has more than ${maxTokens} tokens`;
  return { root: undefined, errors: [{ rule: "too-large", offset, message }] };
}

/** The text is not parsed, because that could exhaust the stack. */
export function tooDeep(offset: number): SyntaxTree {
  const message = `objects and lists are nested more than ${maxDepth} levels deep`;
  return { root: undefined, errors: [{ rule: "too-deep", offset, message }] };
}

/** Finds the offset of a value or its key, or of the closest parent if it does not exist. */
export function findOffset(
  root: Node | undefined,
  parts: readonly string[],
  at: "value" | "key",
): number {
  let node = root;
  let keyOffset: number | undefined;
  for (const [index, part] of parts.entries()) {
    const child = node?.type === "array" ? node.children?.[Number(part)] : findProperty(node, part);
    const isLast = index === parts.length - 1;
    if (child === undefined) return node?.offset ?? keyOffset ?? 0;
    if (child.type === "property") {
      keyOffset = child.offset;
      if (isLast && at === "key") return keyOffset;
      node = child.children?.[1];
    } else {
      keyOffset = undefined;
      node = child;
    }
  }
  return node?.offset ?? keyOffset ?? 0;
}

/** Finds the node of a value; undefined if the text does not have it. */
export function findNode(root: TreeNode | undefined, path: JsonPath): TreeNode | undefined {
  return path.reduce(
    (node, part) =>
      node?.type === "array"
        ? node.children?.[Number(part)]
        : findProperty(node, String(part))?.children?.[1],
    root,
  );
}

/** Finds the last property with this name, because its value wins. */
function findProperty(node: TreeNode | undefined, name: string): TreeNode | undefined {
  return node?.children?.findLast((child) => child.children?.[0]?.value === name);
}

/** The value of a syntax tree, and the problems with its keys and numbers. */
export interface TreeValue {
  readonly value: unknown;
  /** At most {@link maxProblems}. */
  readonly problems: readonly Problem[];
  /** The number of problems that are not in the list. */
  readonly omitted: number;
}

/**
 * Converts a syntax tree to a value. Reports duplicate keys (the last one wins), numbers that would lose
 * digits, and the key `__proto__`, which is dropped.
 */
export function readTree(
  root: Node | undefined,
  positionAt: (offset: number) => Position,
): TreeValue {
  const reader = new TreeReader(positionAt);
  const value = root === undefined ? undefined : reader.read(root, []);
  return { value, problems: reader.problems, omitted: reader.omitted };
}

class TreeReader {
  readonly problems: Problem[] = [];
  omitted = 0;

  constructor(private readonly positionAt: (offset: number) => Position) {}

  read(node: Node, path: JsonPath): unknown {
    if (node.type === "object") return this.readObject(node, path);
    if (node.type === "array") {
      return (node.children ?? []).map((child, index) => this.read(child, [...path, index]));
    }
    if (typeof node.value === "number" && !isExact(node.value)) {
      this.report("number-range", node, path, "this number is too large");
    }
    return node.value;
  }

  private readObject(node: Node, path: JsonPath): unknown {
    const object: Record<string, unknown> = {};
    const offsets = new Map<string, number>();
    for (const property of node.children ?? []) {
      const [key, valueNode] = property.children ?? [];
      if (key === undefined) continue;
      const name = String(key.value);
      const keyPath = [...path, name];
      const earlier = offsets.get(name);
      if (earlier !== undefined) {
        const { line } = this.positionAt(earlier);
        const message = `duplicate key ${quote(name)} (first on line ${line})`;
        this.report("duplicate-key", key, keyPath, message);
      } else offsets.set(name, key.offset);
      if (name === "__proto__") {
        this.report("unknown-key", key, keyPath, `unknown key ${quote(name)}`);
      } else if (valueNode !== undefined) object[name] = this.read(valueNode, keyPath);
    }
    return object;
  }

  private report(rule: string, node: Node, path: JsonPath, message: string): void {
    if (this.problems.length >= maxProblems) {
      this.omitted++;
      return;
    }
    const position = this.positionAt(node.offset);
    this.problems.push({ severity: "error", rule, ...position, path: toPointer(path), message });
  }
}

/** Returns false for numbers that JavaScript cannot represent exactly. */
function isExact(value: number): boolean {
  return Number.isFinite(value) && (!Number.isInteger(value) || Number.isSafeInteger(value));
}
