import { fc, readInteger } from "./fast_check.ts";

/** The default number of runs per property. All properties together take only seconds. */
const defaultRuns = 100;

/**
 * Checks a property for many generated inputs. `HAKUBE_FUZZ_RUNS` sets their number. `HAKUBE_FUZZ_SEED` repeats a run: a
 * failure prints its seed.
 * @param share the property's share of the runs; use less than 1 for a slow property
 * @param examples inputs that are tried with every seed
 */
export async function fuzz<Inputs extends [unknown, ...unknown[]]>(
  property: fc.Property<Inputs>,
  share = 1,
  examples: Inputs[] = [],
): Promise<void> {
  const totalRuns = readInteger("HAKUBE_FUZZ_RUNS") ?? defaultRuns;
  const numRuns = Math.max(1, Math.round(totalRuns * share));
  await fc.assert(property, { numRuns: numRuns + examples.length, examples });
}
