import fc from "fast-check";

/** If `HAKUBE_FUZZ_SEED` is set, all properties get their inputs from this seed. The tasks load this file before the tests. */

const seed = readInteger("HAKUBE_FUZZ_SEED");
if (seed !== undefined) fc.configureGlobal({ seed });

/** Reads an integer from an environment variable. @throws Error when the value is not an integer */
export function readInteger(variable: string): number | undefined {
  const text = Deno.env.get(variable);
  if (text === undefined || text === "") return undefined;
  if (!/^-?\d{1,10}$/.test(text)) throw new Error(`${variable} is not an integer: ${text}`);
  return Number(text);
}
