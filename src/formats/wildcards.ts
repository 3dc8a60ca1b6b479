/** A part of a pattern: a star, which takes any number of characters, or a test for exactly one. */
export type WildcardToken = "*" | ((character: string) => boolean);

/**
 * Whether a pattern matches a whole text. After a mismatch, only the last star takes one more character. So the time is
 * at most the pattern's length times the text's, where a regular expression with many stars could need hours.
 */
export function matchesWildcards(pattern: readonly WildcardToken[], text: string): boolean {
  const characters = [...text];
  let inPattern = 0;
  let inText = 0;
  let afterStar: { readonly inPattern: number; inText: number } | undefined;
  while (inText < characters.length) {
    const token = pattern[inPattern];
    if (token === "*") {
      inPattern++;
      afterStar = { inPattern, inText };
    } else if (token?.(characters[inText] ?? "")) {
      inPattern++;
      inText++;
    } else if (afterStar !== undefined) {
      afterStar.inText++;
      ({ inPattern, inText } = afterStar);
    } else {
      return false;
    }
  }
  return pattern.slice(inPattern).every((token) => token === "*");
}

/** Reads one character of a pattern: `*`, `?` for any character, or one that stands for itself. */
export function wildcardToken(symbol: string): WildcardToken {
  if (symbol === "*") return "*";
  return (character) => symbol === "?" || symbol === character;
}
