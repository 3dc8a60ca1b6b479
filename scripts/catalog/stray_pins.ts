import type { Finding } from "../finding.ts";
import { parseProgram } from "../module_syntax.ts";
import { isTest, type SourceFile } from "../source_file.ts";
import { isName, isNode, type Node, nodesIn, position } from "../syntax_nodes.ts";
import { computed, findPins, type FoundPin } from "./find_pins.ts";
import { catalogFolder } from "./read_catalog.ts";

/** What looks like a pin, but is never downloaded. */
const harmless = [
  /^https:\/\/(kubernetes|etcd)\.io\/docs\//,
  // These name a format.
  /^http:\/\/(json-schema\.org|www\.w3\.org)\//,
];

/** Files whose versions are hakube's own, or describe what its releases did. */
const ownVersions = /^src\/(version\.ts$|earlier\/)/;

type Located = FoundPin & { readonly line: number };

/** Finds versions, URLs, checksums and images that the program has outside the catalog, where nothing checks them. */
export function strayPins(files: readonly SourceFile[]): Finding[] {
  return files
    .filter(({ path }) => /^(src\/|templates\/|main\.ts$)/.test(path))
    .filter((file) => !isTest(file) && !file.path.startsWith(catalogFolder))
    .flatMap((file) => {
      const { path } = file;
      const pins = (path.endsWith(".ts") ? pinsOfModule(file) : pinsOfTemplate(file))
        .filter(({ text }) => !harmless.some((pattern) => pattern.test(text)))
        .filter(({ kind }) => !(ownVersions.test(path) && /version|checksum/.test(kind)));
      return pins.filter(({ line }, index) => pins[index - 1]?.line !== line).map((pin) => ({
        path,
        line: pin.line,
        rule: "pins",
        message: `move the ${pin.kind} ${pin.text} to ${catalogFolder}`,
      }));
    });
}

function pinsOfTemplate({ text }: SourceFile): Located[] {
  return text.split("\n").flatMap((line, index) =>
    findPins(line.replace(/(^|\s)(#( |$)|\/\/ |\/?\*+ (?=[A-Z])).*/, ""))
      .map((pin) => ({ ...pin, line: index + 1 }))
  );
}

function pinsOfModule({ path, text }: SourceFile): Located[] {
  const nodes = [...nodesIn(parseProgram(path, text))];
  const inside = (test: (node: Node) => boolean): Set<Node> =>
    new Set(nodes.filter(test).flatMap((node) => [...nodesIn(node)]));
  const [examples, limits] = [inside(isExample), inside(isLimit)];
  return nodes.filter((node) => !examples.has(node)).flatMap((node) => {
    const string = stringOf(node);
    // A sentence may mention a version.
    const allowsVersion = limits.has(node) || /\s/.test(string);
    return findPins(string).filter(({ kind }) => kind !== "version" || !allowsVersion)
      .map((pin) => ({ ...pin, ...position(node) }));
  });
}

function stringOf(node: Node): string {
  if (node.type === "StringLiteral") return String(node["value"]);
  if (node.type !== "TemplateLiteral") return "";
  const parts = node["quasis"] as { value: { cooked: string } }[];
  return parts.map(({ value }) => value.cooked).join(computed);
}

/** The reference and the error messages show these values. */
function isExample({ type, key }: Node): boolean {
  return type === "ObjectProperty" && /^(example|expected|meaning)$/.test(nameOf(key));
}

/** A version that others are compared with stays true. It is in a comparison, or has a name like `minKernel`. */
function isLimit({ type, id, callee, operator }: Node): boolean {
  if (type === "BinaryExpression") return operator === "===" || operator === "!==";
  if (type === "CallExpression") return nameOf(callee) === "compareVersions";
  return type === "VariableDeclarator" && /^(min|max|oldest|first)[A-Z]/.test(nameOf(id));
}

function nameOf(node: unknown): string {
  return isNode(node) && isName(node) ? String(node["name"]) : "";
}
