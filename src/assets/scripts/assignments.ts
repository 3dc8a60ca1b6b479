import { quoteForShell } from "../../quote_for_shell.ts";
import type { ShellValue, ValueGroup } from "../../spec/value_group.ts";

const maxColumns = 118;

/** Writes groups of variables as bash, with an empty line before each comment. */
export function groupsText(groups: readonly ValueGroup[], withComments = true): string {
  return groups.map(({ comment, values, isReadonly }, index) => {
    const all = Object.entries(values).map(([name, value]) => assignment(name, value));
    return [
      ...(withComments && index > 0 && comment.length > 0 ? [""] : []),
      ...(withComments ? comment.map((line) => `# ${line}`) : []),
      ...(isReadonly ? [`readonly ${all.join(" ")}`] : all),
    ].map((line) => `${line}\n`).join("");
  }).join("");
}

/** Writes a variable as bash. A long array gets several lines. */
export function assignment(name: string, value: ShellValue): string {
  if (typeof value === "string") return `${name}=${quoteForShell(value)}`;
  if (!("get" in value)) return array(name, value.map(quoteElement));
  const entries = [...value].map(([key, one]) => `[${quoteForShell(key)}]=${quoteForShell(one)}`);
  return array(`declare -A ${name}`, entries);
}

/** Without quotes, a comma would look like the end of the element. */
function quoteElement(word: string): string {
  const quoted = quoteForShell(word);
  return quoted === word && word.includes(",") ? `'${word}'` : quoted;
}

function array(name: string, words: readonly string[]): string {
  const short = `${name}=(${words.join(" ")})`;
  if (short.length <= maxColumns) return short;
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length >= maxColumns) lines.push(`  ${word}`);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return [`${name}=(`, ...lines, ")"].join("\n");
}
