import type { Finding } from "../finding.ts";
import type { SourceFile } from "../source_file.ts";

/**
 * Checks that the generated pages are up to date.
 * @param pages the expected pages
 */
export function referenceFindings(
  files: readonly SourceFile[],
  pages: readonly SourceFile[],
): Finding[] {
  const report = (path: string, line: number, message: string): Finding => ({
    path,
    line,
    rule: "reference",
    message,
  });
  const expected = new Map(pages.map(({ path, text }) => [path, text]));
  const obsolete = files.filter(({ path }) =>
    path.startsWith("docs/reference/") && !expected.has(path)
  );
  const outdated = pages.flatMap(({ path, text }) => {
    const actual = files.find((file) => file.path === path)?.text;
    if (actual === text) return [];
    if (actual === undefined) {
      return [report(path, 1, "is missing; run: deno task generate reference")];
    }
    return [
      report(
        path,
        firstDifference(actual, text),
        "is out of date; run: deno task generate reference",
      ),
    ];
  });
  return [
    ...outdated,
    ...obsolete.map(({ path }) => report(path, 1, "is no longer generated; delete it")),
  ];
}

function firstDifference(one: string, other: string): number {
  const others = other.split("\n");
  return one.split("\n").findIndex((line, index) => line !== others[index]) + 1;
}
