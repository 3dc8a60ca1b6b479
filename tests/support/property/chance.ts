/** A random number generator with a seed. The same seed gives the same numbers. */
export class Chance {
  #state: number;

  /** @param seed a whole number */
  constructor(readonly seed: number) {
    this.#state = seed >>> 0;
  }

  /** @returns a number from 0 to below 1. The algorithm is mulberry32: small, and good enough for this. */
  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let mixed = this.#state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }

  /** @returns a number from `low` to below `high` */
  between(low: number, high: number): number {
    return low + this.next() * (high - low);
  }

  /** Picks this many items, each at most once. */
  choose<Item>(items: readonly Item[], count: number): Item[] {
    const remaining = [...items];
    const chosen: Item[] = [];
    while (chosen.length < count && remaining.length > 0) {
      chosen.push(...remaining.splice(Math.floor(this.next() * remaining.length), 1));
    }
    return chosen;
  }
}
