import * as fc from "fast-check";

/**
 * Tests get fast-check only from this file, so that a commit has the same result for everyone. All properties take
 * their inputs from one seed. `HAKUBE_FUZZ_SEED` sets another one, as the nightly run does.
 */
fc.configureGlobal({ seed: readInteger("HAKUBE_FUZZ_SEED") ?? 1 });
export { fc };

/** Reads an integer from an environment variable. @throws Error when the value is not an integer */
export function readInteger(variable: string): number | undefined {
  const text = Deno.env.get(variable);
  if (text === undefined || text === "") return undefined;
  if (!/^-?\d{1,10}$/.test(text)) throw new Error(`${variable} is not an integer: ${text}`);
  return Number(text);
}
