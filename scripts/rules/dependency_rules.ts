import { findNodeAtLocation, parseTree } from "jsonc-parser";
import type { Finding } from "../finding.ts";
import type { SourceFile } from "../source_file.ts";

/** The page that explains each dependency. */
const explanations = "docs/development/dependencies.md";

/** Checks that every dependency in `deno.json` has an exact version and an explanation. */
export function dependencyFindings(files: readonly SourceFile[]): Finding[] {
  const config = files.find(({ path }) => path === "deno.json")?.text ?? "{}";
  const text = files.find(({ path }) => path === explanations)?.text ?? "";
  const tree = parseTree(config);
  const imports = tree === undefined ? undefined : findNodeAtLocation(tree, ["imports"]);
  return (imports?.children ?? []).flatMap(({ offset, children = [] }) => {
    const [name, target] = children.map(({ value }) => String(value));
    const line = config.slice(0, offset).split("\n").length;
    const report = (message: string): Finding => ({
      path: "deno.json",
      line,
      rule: "dependencies",
      message: `${name} ${message}`,
    });
    return [
      ...(/@\d+\.\d+\.\d+(-[\w.]+)?$/.test(target ?? "") ? [] : [report("needs an exact version")]),
      ...(isExplained(text, name ?? "") ? [] : [report(`is not explained in ${explanations}`)]),
    ];
  });
}

/** Explanations are in a table with two columns. */
function isExplained(text: string, name: string): boolean {
  return text.split("\n").some((line) => {
    const cells = line.split("|").slice(1, -1);
    return cells.length === 2 && cells[0]?.includes(`\`${name}\``) && cells[1]?.trim() !== "";
  });
}
