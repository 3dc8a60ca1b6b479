import { parseProgram } from "../../../scripts/module_syntax.ts";
import type { SourceFile } from "../../../scripts/source_file.ts";
import { isName, isNode, type Node, nodesIn } from "../../../scripts/syntax_nodes.ts";

/** A place in the source code that creates an error. */
export interface ErrorPlace {
  readonly path: string;
  readonly line: number;
  /** The error's class. */
  readonly name: string;
  /** Patterns for all possible messages; undefined if the source code does not show them. */
  readonly messages: readonly RegExp[] | undefined;
  /** The text of each message, as far as the source code shows it. */
  readonly beginnings: readonly string[];
}

/** Marks parts of a message that are only known at run time. */
const anything = "\0";

/** How many letters must be known to identify a message: in total, and per unknown part. */
const minLetters = 6;
const minLettersPerUnknown = 3;

/** Finds all classes that extend `HakubeError`, directly or indirectly. */
export function errorClasses(sources: readonly SourceFile[]): string[] {
  const classes = sources.flatMap(({ path, text }) => [...nodesIn(parseProgram(path, text))])
    .filter(({ type }) => type === "ClassDeclaration");
  const known = ["HakubeError"];
  for (let size = 0; size < known.length;) {
    size = known.length;
    for (const { id, superClass } of classes) {
      if (!isName(id) || !isName(superClass)) continue;
      const name = String(id["name"]);
      if (known.includes(String(superClass["name"])) && !known.includes(name)) known.push(name);
    }
  }
  return known.slice(1);
}

/** Finds all places that create an error of these classes. */
export function errorPlaces(source: SourceFile, classes: readonly string[]): ErrorPlace[] {
  const nodes = [...nodesIn(parseProgram(source.path, source.text))];
  return nodes.flatMap((node): ErrorPlace[] => {
    const { callee } = node;
    if (node.type !== "NewExpression" || !isName(callee)) return [];
    const name = String(callee["name"]);
    if (!classes.includes(name)) return [];
    const args = node["arguments"] as Node[];
    const message = name === "ConnectionError" ? args[1] : args[0];
    const texts = possibleTexts(message, nodes);
    const isKnown = texts.every(isSpecific);
    return [{
      path: source.path,
      line: node.loc.start.line,
      name,
      messages: isKnown ? texts.map(messagePattern) : undefined,
      beginnings: texts,
    }];
  });
}

/** Whether enough of a message is known to identify it. */
function isSpecific(text: string): boolean {
  const letters = text.replaceAll(/[^\p{L}]/gu, "").length;
  const unknowns = text.split(anything).length - 1;
  return letters >= Math.max(minLetters, unknowns * minLettersPerUnknown);
}

function messagePattern(text: string): RegExp {
  const parts = text.split(anything).map((part) => part.replaceAll(/[\\^$.*+?()[\]{}|/]/g, "\\$&"));
  return new RegExp(`^${parts.join(".*")}$`, "su");
}

/** Returns the possible values of an expression, with {@link anything} for unknown parts. */
function possibleTexts(node: Node | undefined, nodes: readonly Node[]): string[] {
  switch (node?.type) {
    case "StringLiteral":
      return [String(node["value"])];
    case "TemplateLiteral":
      return [
        (node["quasis"] as Node[]).map(({ value }) => (value as { cooked: string }).cooked)
          .join(anything),
      ];
    case "ConditionalExpression":
      return [node["consequent"], node["alternate"]].flatMap((part) =>
        possibleTexts(part as Node, nodes)
      );
    case "BinaryExpression":
      return possibleTexts(node["left"] as Node, nodes).flatMap((left) =>
        possibleTexts(node["right"] as Node, nodes).map((right) => left + right)
      );
    case "Identifier":
      return variableTexts(node, nodes);
    default:
      return [anything];
  }
}

/** Returns the possible values of a variable. Its declaration is the last one with this name above its use. */
function variableTexts(variable: Node, nodes: readonly Node[]): string[] {
  const value = nodes.findLast(({ type, id, init, loc }) =>
    type === "VariableDeclarator" && isName(id) && id["name"] === variable["name"] &&
    isNode(init) &&
    loc.start.line <= variable.loc.start.line
  )?.["init"];
  return isNode(value) ? possibleTexts(value, nodes) : [anything];
}
