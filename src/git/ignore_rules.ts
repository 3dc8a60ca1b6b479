import ignore from "ignore";

/**
 * The rules of one file, such as a `.gitignore`.
 * @param names of a path below the directory of that file, whose parents Git does not ignore
 * @returns whether they ignore the path; undefined if none of them matches it
 */
export type IgnoreRules = (names: readonly string[], isDirectory: boolean) => boolean | undefined;

/** No path is longer. */
const maxLineLength = 4096;

/** Parses the format of gitignore(5). */
export function parseIgnoreRules(text: string): IgnoreRules {
  const options = { ignorecase: false, allowRelativePaths: true };
  const rules = ignore(options).add(
    text.split(/\r?\n/).filter((line) => line.length <= maxLineLength),
  );
  return (names, isDirectory) => {
    // The library would also judge the parents, although the rules of another file may have brought them back.
    const keepParents = names.slice(1).map((_, depth) => `!/${"*/".repeat(depth + 1)}`);
    const { ignored, unignored } = ignore(options).add(rules).add(keepParents).test(
      names.join("/") + (isDirectory ? "/" : ""),
    );
    return ignored || unignored ? ignored : undefined;
  };
}

/** Parses the attribute `filter` in the format of gitattributes(5), which has the same patterns. Git LFS hides nothing. */
export function parseFilterRules(text: string): IgnoreRules {
  const lines = text.split("\n").flatMap((line) => {
    const [, quoted, plain, attributes = ""] = /^\s*(?:"([^"]*)"|([^\s#]\S*))(.*)/.exec(line) ?? [];
    const filter = attributes.split(/\s/).findLast((one) => /^[-!]?filter(=|$)/.test(one));
    return filter === undefined
      ? []
      : [`${/^filter=(?!lfs$)./.test(filter) ? "" : "!"}${quoted ?? plain}`];
  });
  return parseIgnoreRules(lines.join("\n"));
}
