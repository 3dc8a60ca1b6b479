import { parse } from "@babel/parser";
import type { SourceFile } from "./source_file.ts";
import { isName, isNode, type Node, nodesIn, position } from "./syntax_nodes.ts";

/** An import or re-export. */
export interface ImportSyntax {
  /** undefined if it is computed at run time. */
  readonly specifier: string | undefined;
  /** The values that it takes, without types. `*` stands for the whole module. */
  readonly values: readonly string[];
  readonly line: number;
}

/** A global name that a module uses: `Deno`, `Math.random`, `new Date`. */
export interface NameSyntax {
  readonly name: string;
  readonly line: number;
}

/** A function, method or arrow function. */
export interface FunctionSyntax {
  readonly name: string;
  readonly line: number;
  /** Number of lines, including the first and last one. */
  readonly lines: number;
}

export interface ExportedFunction {
  readonly name: string;
  readonly line: number;
  readonly documented: boolean;
}

/** The parts of a module that the rules check. */
export interface ModuleSyntax {
  /** All imports and re-exports, including types and dynamic imports. */
  readonly imports: readonly ImportSyntax[];
  readonly names: readonly NameSyntax[];
  readonly functions: readonly FunctionSyntax[];
  readonly exportedFunctions: readonly ExportedFunction[];
  /** The line of `export default`. */
  readonly defaultExport: number | undefined;
  /** The line of the first `export ... from`. */
  readonly reExport: number | undefined;
}

/**
 * Parses a module. Regular expressions would also find imports in comments and strings.
 * @throws Error if it is not valid TypeScript
 */
export function parseModule(file: SourceFile): ModuleSyntax {
  const syntax = parsed.get(file) ?? readModule(file);
  parsed.set(file, syntax);
  return syntax;
}

/** Several rules ask about each file. */
const parsed = new WeakMap<SourceFile, ModuleSyntax>();

function readModule({ path, text }: SourceFile): ModuleSyntax {
  const program = parseProgram(path, text);
  const body = program["body"] as Node[];
  const nodes = nodesIn(program);
  const declared = declaredNames(nodes);
  return {
    imports: nodes.flatMap(importsOf),
    names: nodes.flatMap(namesOf).filter(({ name }) => !declared.has(firstName(name))),
    functions: nodes.flatMap(functionsOf),
    exportedFunctions: body.flatMap(exportedFunctionsOf),
    defaultExport: lineOf(body.find(({ type }) => type === "ExportDefaultDeclaration")),
    reExport: lineOf(body.find(isReExport)),
  };
}

/** Returns the syntax tree of a module. @throws Error if it is not valid TypeScript */
export function parseProgram(path: string, text: string): Node {
  try {
    const { program } = parse(text, { sourceType: "module", plugins: ["typescript"] });
    return program as unknown as Node;
  } catch (error) {
    throw new Error(`${path}: ${error instanceof Error ? error.message : error}`, { cause: error });
  }
}

function lineOf(node: Node | undefined): number | undefined {
  return node?.loc.start.line;
}

function isReExport(node: Node): boolean {
  return node.type === "ExportAllDeclaration" ||
    (node.type === "ExportNamedDeclaration" && isNode(node["source"]));
}

const importTypes = [
  "ImportDeclaration",
  "ExportNamedDeclaration",
  "ExportAllDeclaration",
  "ImportExpression",
  "TSImportType",
];

function importsOf(node: Node): ImportSyntax[] {
  const { source } = node;
  if (!importTypes.includes(node.type) || !isNode(source)) return [];
  const value = source["value"];
  const specifier = typeof value === "string" ? value : undefined;
  return [{ specifier, values: importedValues(node), ...position(node) }];
}

function importedValues(node: Node): string[] {
  if (node.type === "TSImportType" || node["importKind"] === "type") return [];
  if (node.type !== "ImportDeclaration") return ["*"];
  return (node["specifiers"] as Node[]).filter(({ importKind }) => importKind !== "type")
    .map(({ imported }) => isName(imported) ? String(imported["name"]) : "*");
}

function namesOf(node: Node): NameSyntax[] {
  if (node.type === "Identifier") return [{ name: String(node["name"]), ...position(node) }];
  if (node.type === "MemberExpression" && isName(node["object"]) && isName(node["property"])) {
    const name = `${node["object"]["name"]}.${node["property"]["name"]}`;
    return node["computed"] === true ? [] : [{ name, ...position(node) }];
  }
  const isNow = node.type === "NewExpression" && isName(node["callee"]) &&
    Array.isArray(node["arguments"]) && node["arguments"].length === 0;
  return isNow ? [{ name: `new ${(node["callee"] as Node)["name"]}`, ...position(node) }] : [];
}

function firstName(name: string): string {
  return name.replace(/^new /, "").split(".")[0] ?? name;
}

/** Returns all names that the module declares itself, in any scope. */
function declaredNames(nodes: readonly Node[]): Set<string> {
  const declarations = nodes.flatMap((node) => {
    if (node.type.startsWith("Import") && isNode(node["local"])) return [node["local"]];
    if (Array.isArray(node["params"])) return node["params"].filter(isNode);
    if (node.type === "ObjectPattern") return (node["properties"] as Node[]).map(boundTo);
    return isNode(node["id"]) ? [node["id"]] : [];
  });
  return new Set(declarations.filter(isName).map((node) => String(node["name"])));
}

/** Returns `name` in `{ key: name = value }`. */
function boundTo({ value }: Node): unknown {
  return isNode(value) && value.type === "AssignmentPattern" ? value["left"] : value;
}

function functionsOf(node: Node): FunctionSyntax[] {
  if (!isNode(node["body"]) || !Array.isArray(node["params"])) return [];
  const name = [node["id"], node["key"]].find(isName)?.["name"] ?? "a function";
  const lines = node.loc.end.line - node.loc.start.line + 1;
  return [{ name: String(name), lines, ...position(node) }];
}

function exportedFunctionsOf(statement: Node): ExportedFunction[] {
  const { declaration } = statement;
  if (statement.type !== "ExportNamedDeclaration" || !isNode(declaration)) return [];
  const documented = hasDocComment(statement);
  if (declaration.type === "FunctionDeclaration" && isName(declaration["id"])) {
    return [{ name: String(declaration["id"]["name"]), documented, ...position(statement) }];
  }
  if (declaration.type !== "VariableDeclaration") return [];
  const declarators = (declaration["declarations"] as Node[]).filter(({ init }) =>
    isNode(init) && ["ArrowFunctionExpression", "FunctionExpression"].includes(init.type)
  );
  return declarators.map(({ id }) => {
    const name = isName(id) ? String(id["name"]) : "a function";
    return { name, documented, ...position(statement) };
  });
}

function hasDocComment(statement: Node): boolean {
  const comments = (statement["leadingComments"] ?? []) as { type: string; value: string }[];
  const last = comments.findLast(({ value }) => !value.trim().startsWith("deno-lint-ignore"));
  return last?.type === "CommentBlock" && /^\*\s*\S[^]*\w/.test(last.value);
}
