import { spaceHint } from "../odd_characters.ts";

/** Matches the variable at the start of `$HOME/x`, `${HOME}/x` and `%USERPROFILE%\x`. */
export const leadingVariable = /^(?:\$\w+|\$\{\w+\}|%\w+%)(?=[/\\])/;

/** Returns the hint for a path in the definition that cannot be read. */
export function pathHint(reference: string): string {
  const sign = reference.startsWith("~") ? "~" : leadingVariable.exec(reference)?.[0];
  if (sign !== undefined) {
    return `write the full path: ${sign} is not expanded here, so that everyone renders the same assets`;
  }
  if (reference.includes("\\")) return 'separate directories with "/", not with a backslash';
  return spaceHint(reference) ?? "paths are relative to the directory of the definition";
}
