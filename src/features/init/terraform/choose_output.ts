import { listNames, quote } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import type { Prompter } from "../../../ports.ts";

/** One way to read the outputs. */
export interface Reading<Value> {
  /** The name of the output. */
  readonly name: string;
  /** The addresses that it gives. */
  readonly addresses: readonly string[];
  readonly value: Value;
}

export interface ChoiceContext {
  /** The name of the file, for messages. */
  readonly source: string;
  /** undefined: do not ask. */
  readonly prompter: Pick<Prompter, "choose"> | undefined;
}

/**
 * Returns the only reading, or asks which one is right.
 * @param subject what the outputs could be, such as "the masters"
 * @param hint names the option that chooses
 * @throws UsageError when there are several and no terminal; InterruptedError
 */
export async function chooseReading<Value>(
  readings: readonly Reading<Value>[],
  subject: string,
  hint: string,
  { source, prompter }: ChoiceContext,
): Promise<Value | undefined> {
  if (readings.length <= 1) return readings[0]?.value;
  if (prompter === undefined) {
    const names = listNames(readings.map(({ name }) => quote(name)), 10);
    throw new UsageError(`several outputs in ${source} could be ${subject}: ${names}`, [hint]);
  }
  const choices = readings.map(({ name, addresses }) => ({
    value: name,
    name: `${name}: ${listNames(addresses, 3)}`,
  }));
  const answer = await prompter.choose(`Which output has ${subject}?`, choices);
  return readings.find(({ name }) => name === answer)?.value;
}
