import { distance } from "fastest-levenshtein";
import { listAlternatives, quote, quoteAll } from "../text.ts";

const maxNameLength = 64;

/**
 * Finds the candidate that a misspelled name most likely stands for.
 * @returns undefined if more than a third of the letters differ from every candidate
 */
export function closestMatch(name: string, candidates: readonly string[]): string | undefined {
  if (name.length > maxNameLength) return undefined;
  let best: string | undefined;
  let bestDistance = Infinity;
  for (const candidate of candidates) {
    const difference = distance(name.toLowerCase(), candidate.toLowerCase());
    const allowed = Math.max(1, Math.floor(Math.max(name.length, candidate.length) / 3));
    if (difference <= allowed && difference < bestDistance) {
      best = candidate;
      bestDistance = difference;
    }
  }
  return best;
}

/** Finds candidates that have all words of a name, and others: `sshLoginUser` for `sshUser`. */
function longerNames(name: string, candidates: readonly string[]): string[] {
  const words = splitWords(name.slice(0, maxNameLength));
  return candidates.filter((candidate) => {
    let found = 0;
    for (const word of splitWords(candidate)) if (word === words[found]) found++;
    return found === words.length && found > 0;
  });
}

/** Returns the words of `sshLoginUser` or `etcd-disk`, in lower case. */
function splitWords(name: string): string[] {
  return (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g) ?? []).map((word) => word.toLowerCase());
}

/** More suggestions would not help to choose. */
const maxSuggestions = 3;

/** Finds the few candidates that a name may stand for, because it is misspelled or shortened. */
export function similarNames(name: string, candidates: readonly string[]): string[] {
  const candidate = closestMatch(name, candidates);
  if (candidate !== undefined) return [candidate];
  const longer = longerNames(name, candidates);
  return longer.length <= maxSuggestions ? longer : [];
}

/** Returns a hint for an unknown name: similar candidates, or all of them if none is similar. */
export function didYouMean(name: string, candidates: readonly string[]): string {
  const similar = similarNames(name, candidates);
  if (similar.length > 0) return `did you mean ${listAlternatives(similar.map(quote))}?`;
  return candidates.length === 0 ? "none are available" : `available: ${quoteAll(candidates)}`;
}
