import fc from "fast-check";
import { readInteger } from "../property/fixed_seed.ts";

/** The default number of runs per property. All properties together take only seconds. */
const defaultRuns = 100;

/**
 * Checks a property for many random inputs. `HAKUBE_FUZZ_RUNS` sets their number. `HAKUBE_FUZZ_SEED` repeats a run: a
 * failure prints its seed.
 * @param share the property's share of the runs; use less than 1 for a slow property
 */
export async function fuzz<Inputs extends [unknown, ...unknown[]]>(
  property: fc.IProperty<Inputs> | fc.IAsyncProperty<Inputs>,
  share = 1,
): Promise<void> {
  const totalRuns = readInteger("HAKUBE_FUZZ_RUNS") ?? defaultRuns;
  const numRuns = Math.max(1, Math.round(totalRuns * share));
  await fc.assert(property as fc.IAsyncProperty<Inputs>, { numRuns });
}
