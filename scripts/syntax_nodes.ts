/** A node of a syntax tree, with the properties that the rules use. */
export interface Node {
  readonly type: string;
  readonly loc: {
    readonly start: { readonly line: number };
    readonly end: { readonly line: number };
  };
  readonly [key: string]: unknown;
}

/** Whether a value in a syntax tree is a node. */
export function isNode(value: unknown): value is Node {
  return typeof value === "object" && value !== null && "type" in value && "loc" in value &&
    typeof value.type === "string";
}

/** Whether a value is an identifier. */
export function isName(value: unknown): value is Node {
  return isNode(value) && value.type === "Identifier";
}

/** Returns the line of a node, as a property for a finding. */
export function position(node: Node): { line: number } {
  return { line: node.loc.start.line };
}

/**
 * Returns a node and all its descendants in source order. It omits the names of keys and members, because `b` in `a.b`
 * and `{ b: a }` does not refer to a variable.
 */
export function nodesIn(node: Node, found: Node[] = []): Node[] {
  found.push(node);
  for (const key in node) {
    const value = node[key];
    if (typeof value !== "object" || isKeyOnly(node, key, value)) continue;
    for (const child of Array.isArray(value) ? value : [value]) {
      if (isNode(child) && !child.type.startsWith("Comment")) nodesIn(child, found);
    }
  }
  return found;
}

function isKeyOnly(node: Node, key: string, value: unknown): boolean {
  if (!isName(value)) return false;
  if (key === "property" || key === "key") return node["computed"] !== true;
  return key === "imported" || key === "exported" ||
    (key === "right" && node.type === "TSQualifiedName");
}
