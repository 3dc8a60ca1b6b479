/**
 * Calls `work` for every item, in order, at most `limit` at a time. After a failure it starts nothing new, but waits
 * for the calls in progress: once the promise settles nothing is running, so the caller can release a lock.
 * @returns the results in the order of the items
 * @throws the first failure
 */
export async function mapLimit<Item, Result>(
  items: readonly Item[],
  limit: number,
  work: (item: Item, index: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = new Array(items.length);
  const queue = items.entries();
  const failures: unknown[] = [];
  const worker = async () => {
    for (const [index, item] of queue) {
      try {
        results[index] = await work(item, index);
      } catch (error) {
        failures.push(error);
      }
      if (failures.length > 0) return;
    }
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
  if (failures.length > 0) throw failures[0];
  return results;
}

/** Runs `work` when it is its turn. */
export type Semaphore = <Result>(work: () => Promise<Result>) => Promise<Result>;

/**
 * Limits how many pieces of work run at the same time. The others wait in order.
 * @param limit at least 1
 */
export function semaphore(limit: number): Semaphore {
  let free = limit;
  const waiting: (() => void)[] = [];
  return async (work) => {
    if (free > 0) free--;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free++;
      else next();
    }
  };
}

/** Like `Promise.all`, but nothing still runs when it fails. @throws the first error in the order of the list */
export async function allFinished(work: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(work);
  for (const one of work) await one;
}
