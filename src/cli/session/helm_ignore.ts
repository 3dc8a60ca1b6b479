import { posix } from "node:path";

/**
 * Reads a `.helmignore` (https://helm.sh/docs/chart_template_guide/helm_ignore_file/), so that files which its author
 * keeps out of the chart stay out of the assets too. Helm reads it again on the master, also the rules with `!` or `[`.
 * @returns whether a path in the chart is left out
 */
export function helmIgnore(text: string): (path: string, isDirectory: boolean) => boolean {
  const rules = text.split("\n").map((line) => line.trim()).filter((line) => /^[^#!]/.test(line));
  return (path, isDirectory) =>
    path !== ".helmignore" && rules.some((rule) => {
      if (rule.endsWith("/") && !isDirectory) return false;
      const pattern = rule.replace(/\/$/, "");
      const name = pattern.includes("/") ? path : posix.basename(path);
      return globPattern(pattern.replace(/^\//, "")).test(name);
    });
}

function globPattern(glob: string): RegExp {
  const literal = glob.replaceAll(/[.+^$(){}|\\[\]]/g, "\\$&");
  return new RegExp(`^${literal.replaceAll("?", "[^/]").replaceAll(/\*+/g, "[^/]*")}$`);
}
