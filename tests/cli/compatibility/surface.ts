/**
 * What a release offers to programs: facts about each item. For example, the item `option install --yes` has the fact
 * `short -y`.
 */
export type Surface = ReadonlyMap<string, readonly string[]>;

/** An item with some of its facts. */
export type Entry = readonly [item: string, ...facts: string[]];

/** Collects the facts of each item. */
export function createSurface(entries: Iterable<Entry>): Surface {
  const surface = new Map<string, string[]>();
  for (const [item, ...facts] of entries) {
    surface.set(item, [...new Set([...surface.get(item) ?? [], ...facts])]);
  }
  return surface;
}

const separator = " | ";

/** Formats a snapshot: one line per item, sorted. */
export function formatSurface(surface: Surface): string {
  return [...surface].map(([item, facts]) => `${[item, ...facts].join(separator)}\n`).sort().join(
    "",
  );
}

/** Parses the result of {@link formatSurface}. */
export function parseSurface(text: string): Surface {
  return createSurface(
    text.trimEnd().split("\n").map((line) => {
      const [item = "", ...facts] = line.split(separator);
      return [item, ...facts];
    }),
  );
}

/** Facts that a program has to cope with. A later release may drop them but not add them; for all others it is the reverse. */
const demand = /^(?:requires|can be) /;

/** Lists the changes that can break a program that was written for a release, one line each. */
export function findBreaks(released: Surface, current: Surface): string[] {
  return [...released].flatMap(([item, before]) => {
    // Each command also accepts the options of `hakube` itself.
    const now = current.get(item) ?? current.get(item.replace(/^option .* (?=-)/, "option "));
    if (now === undefined) return [`${item}: is missing`];
    const lost = before.filter((fact) => !demand.test(fact) && !isOffered(fact, now));
    const added = now.filter((fact) => demand.test(fact) && !before.includes(fact));
    return [
      ...lost.map((fact) => `${item}: lost "${fact}"`),
      ...added.map((fact) => `${item}: now ${fact}`),
    ];
  });
}

function isOffered(fact: string, facts: readonly string[]): boolean {
  return facts.includes(fact) || (fact.startsWith('accepts "') && facts.includes("accepts string"));
}
