import { posix } from "node:path";

/**
 * Reads a `.helmignore`, so that files which its author keeps out of the chart stay out of the assets too. See
 * `pkg/ignore` in github.com/helm/helm. Unlike in Git, a rule with `!` leaves out everything that it does not match.
 * @returns whether a path in the chart is left out
 */
export function helmIgnore(text: string): (path: string, isDirectory: boolean) => boolean {
  const rules = rulesIn(text).map((line) => {
    const pattern = line.replace(/^!/, "").replace(/\/$/, "");
    return {
      isNegated: line.startsWith("!"),
      needsDirectory: line.endsWith("/"),
      isPath: pattern.includes("/"),
      parts: pattern.replace(/^\//, "").split("/").map(parseGlob),
    };
  });
  return (path, isDirectory) =>
    path !== ".helmignore" && rules.some(({ isNegated, needsDirectory, isPath, parts }) => {
      const names = isPath ? path.split("/") : [posix.basename(path)];
      const isMatch = (isDirectory || !needsDirectory) && names.length === parts.length &&
        parts.every((glob, index) => matches(glob, [...names[index] ?? ""]));
      return isMatch !== isNegated;
    });
}

/** Finds a rule for which Helm refuses the whole chart: one with `**`, or with a bracket that is not closed. */
export function findInvalidRule(text: string): string | undefined {
  return rulesIn(text).find((rule) =>
    rule.includes("**") || /\[[^\]]*$|\\$/.test(rule.replaceAll(/\\./gs, "x").slice(-500))
  );
}

function rulesIn(text: string): string[] {
  return text.split("\n").map((line) => line.trim()).filter((line) => /^[^#]/.test(line));
}

/** A star, or a test for one character. */
type GlobToken = "*" | ((character: string) => boolean);

/** The syntax is that of Go's `filepath.Match`. */
function parseGlob(glob: string): GlobToken[] {
  return Array.from(glob.matchAll(/\[\^?(?:\\.|[^\]\\[])+\]|\\?./gsu), ([token]): GlobToken => {
    if (token === "*") return "*";
    if (token === "?") return () => true;
    if (token.length > 2 && token.startsWith("[")) return characterClass(token.slice(1, -1));
    return (character) => character === token.replace(/^\\(?=.)/, "");
  });
}

function characterClass(text: string): (character: string) => boolean {
  const ranges = [...text.replace(/^\^/, "").matchAll(/\\?(.)(?:-\\?(.))?/gsu)];
  return (character) =>
    ranges.some(([, low = "", high = low]) => low <= character && character <= high) !==
      text.startsWith("^");
}

/** After a mismatch, only the last star takes more characters. A regular expression would try all of them, for hours. */
function matches(glob: readonly GlobToken[], name: readonly string[]): boolean {
  let [next, star, afterStar] = [0, -1, 0];
  for (let at = 0; at < name.length;) {
    const token = glob[next];
    if (token === "*") [star, afterStar] = [next++, at];
    else if (token?.(name[at] ?? "")) [next, at] = [next + 1, at + 1];
    else if (star < 0) return false;
    else [next, at] = [star + 1, ++afterStar];
  }
  return glob.slice(next).every((token) => token === "*");
}
