import { matchesWildcards, wildcardToken } from "../formats/wildcards.ts";

/** Whether a text matches an OpenSSH pattern (ssh_config(5), PATTERNS): `*` matches any characters, `?` matches one. */
export function matchesPattern(pattern: string, text: string): boolean {
  // Each of hundreds of nodes is compared with each line of known_hosts, and few lines have wildcards.
  if (!/[*?]/.test(pattern)) return pattern === text;
  return matchesWildcards([...pattern].map(wildcardToken), text);
}

/** Whether one of the patterns matches, and none of those with a leading `!`. */
export function matchesAny(patterns: readonly string[], text: string): boolean {
  let found = false;
  for (const pattern of patterns) {
    const negated = pattern.startsWith("!");
    if (!matchesPattern(negated ? pattern.slice(1) : pattern, text)) continue;
    if (negated) return false;
    found = true;
  }
  return found;
}
