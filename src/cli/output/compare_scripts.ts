import { diffArrays, type StructuredPatch, structuredPatch, type StructuredPatchHunk } from "diff";

/** Lines of context around a change. */
const context = 3;

/** Up to this number of changed lines, comparing two whole scripts is quick. */
const fewChanges = 200;

/** How many pairs of lines one command compares in large changes. A node can send any text. */
const maxComparisons = 2_000_000;

export interface ScriptPatch extends StructuredPatch {
  /** hakube gave up on a part, and shows all its lines as replaced. The patch is still correct. */
  readonly isRough: boolean;
}

/** The lines of a diff, each with its sign and its line feed. */
interface Edits {
  readonly lines: readonly string[];
  readonly isRough: boolean;
}

/** Compares the scripts of one command. A large change that they share, such as a new hook, is compared once. */
export class ScriptComparer {
  readonly #known = new Map<string, Edits>();
  #comparisonsLeft: number;

  constructor(comparisons: number = maxComparisons) {
    this.#comparisonsLeft = comparisons;
  }

  compare(path: string, before: string, after: string): ScriptPatch {
    const [oldFileName, newFileName] = [`a/${path}`, `b/${path}`];
    const options = { context, maxEditLength: fewChanges };
    const patch = structuredPatch(
      oldFileName,
      newFileName,
      before,
      after,
      undefined,
      undefined,
      options,
    );
    if (patch !== undefined) return { ...patch, isRough: false };
    const parts = splitAtUniqueLines(linesOf(before), linesOf(after))
      .map(([removed, added]) => this.#edits(removed, added));
    return {
      ...{ oldFileName, newFileName, oldHeader: undefined, newHeader: undefined },
      hunks: hunksOf(parts.flatMap(({ lines }) => lines)),
      isRough: parts.some(({ isRough }) => isRough),
    };
  }

  #edits(before: string[], after: string[]): Edits {
    const [old, current] = [before.join(""), after.join("")];
    if (old === current) return { lines: signed(" ", before), isRough: false };
    const key = `${old.length} ${old}${current}`;
    const edits = this.#known.get(key) ?? this.#search(before, after);
    this.#known.set(key, edits);
    return edits;
  }

  #search(before: string[], after: string[]): Edits {
    const [old, current] = [sharedLines(before, after), sharedLines(after, before)];
    const changes = diffArrays(old, current, {
      // The library cannot be stopped, but it ends soon if all lines match.
      comparator: (one, other) => --this.#comparisonsLeft < 0 || one === other,
      maxEditLength: 2 * Math.sqrt(Math.max(0, this.#comparisonsLeft)),
    });
    const isRough = old.length > 0 && (changes === undefined || this.#comparisonsLeft < 0);
    const kept = (isRough ? [] : changes ?? [])
      .flatMap(({ added, removed, value }) => added || removed ? [] : value);
    return { lines: editsAround(kept, before, after), isRough };
  }
}

/** Other lines cannot stay, so the search need not look at them. */
function sharedLines(lines: readonly string[], others: readonly string[]): string[] {
  const known = new Set(others);
  return lines.filter((line) => known.has(line));
}

/** @param kept lines that both texts have, in this order */
function editsAround(kept: readonly string[], before: string[], after: string[]): string[] {
  let [old, current] = [0, 0];
  const edits = kept.flatMap((line) => {
    const removed = before.slice(old, before.indexOf(line, old));
    const added = after.slice(current, after.indexOf(line, current));
    old += removed.length + 1;
    current += added.length + 1;
    return [...signed("-", removed), ...signed("+", added), ` ${line}`];
  });
  return [...edits, ...signed("-", before.slice(old)), ...signed("+", after.slice(current))];
}

function linesOf(text: string): string[] {
  return text.match(/[^\n]*\n|[^\n]+/g) ?? [];
}

function signed(sign: string, lines: readonly string[]): string[] {
  return lines.map((line) => sign + line);
}

/** A line that both texts have exactly once. */
interface Match {
  readonly before: number;
  readonly after: number;
  readonly previous: Match | undefined;
}

/** Cuts both texts into pairs of parts, as `git diff --patience` does. This separates a hook from a node's own lines. */
function splitAtUniqueLines(before: string[], after: string[]): [string[], string[]][] {
  const inAfter = uniqueLines(after);
  /** At index N, the end of the best N + 1 matches that have the same order in both texts. */
  const ends: Match[] = [];
  for (const [line, index] of uniqueLines(before)) {
    const other = inAfter.get(line);
    if (other === undefined) continue;
    let [low, high] = [0, ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((ends[middle]?.after ?? 0) < other) low = middle + 1;
      else high = middle;
    }
    ends[low] = { before: index, after: other, previous: ends[low - 1] };
  }
  const parts: [string[], string[]][] = [];
  let end = { before: before.length, after: after.length };
  for (let match = ends.at(-1); match !== undefined; end = match, match = match.previous) {
    const line = before.slice(match.before, match.before + 1);
    parts.push([
      before.slice(match.before + 1, end.before),
      after.slice(match.after + 1, end.after),
    ]);
    parts.push([line, line]);
  }
  parts.push([before.slice(0, end.before), after.slice(0, end.after)]);
  return parts.reverse();
}

/** Returns the lines that occur once, with their index, in their order. */
function uniqueLines(lines: readonly string[]): Map<string, number> {
  const indexes = new Map<string, number>();
  for (const [index, line] of lines.entries()) indexes.set(line, indexes.has(line) ? -1 : index);
  return new Map(indexes.entries().filter(([, index]) => index >= 0));
}

/** Keeps the changed lines of a diff, and their context. */
function hunksOf(lines: readonly string[]): StructuredPatchHunk[] {
  const isShown = new Uint8Array(lines.length);
  for (const [index, line] of lines.entries()) {
    if (line[0] !== " ") isShown.fill(1, Math.max(0, index - context), index + context + 1);
  }
  const hunks: StructuredPatchHunk[] = [];
  let [oldStart, newStart] = [1, 1];
  for (const [index, line] of lines.entries()) {
    const [inOld, inNew] = [Number(line[0] !== "+"), Number(line[0] !== "-")];
    if (isShown[index] && !isShown[index - 1]) {
      hunks.push({ oldStart, oldLines: 0, newStart, newLines: 0, lines: [] });
    }
    const hunk = hunks.at(-1);
    if (isShown[index] && hunk !== undefined) {
      hunk.oldLines += inOld;
      hunk.newLines += inNew;
      if (line.endsWith("\n")) hunk.lines.push(line.slice(0, -1));
      else hunk.lines.push(line, "\\ No newline at end of file");
    }
    oldStart += inOld;
    newStart += inNew;
  }
  return hunks;
}
