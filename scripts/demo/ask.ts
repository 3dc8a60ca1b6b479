import { createInterface } from "node:readline/promises";
import process from "node:process";

/** The user said no. */
export class NotConfirmedError extends Error {
  override readonly name = "NotConfirmedError";
}

/**
 * Asks for confirmation if there is a terminal. Without one, running the demo is the answer: it has nothing to delete.
 * @param assumeYes do not ask, because of `--yes`
 * @throws NotConfirmedError if the answer is no
 */
export async function confirm(question: string, assumeYes: boolean): Promise<void> {
  if (assumeYes || !Deno.stdin.isTerminal() || !Deno.stderr.isTerminal()) return;
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  const closed = Promise.withResolvers<string>();
  // Ctrl-C and Ctrl-D mean no.
  lines.once("SIGINT", () => lines.close());
  lines.once("close", () => closed.resolve("no"));
  const answer = await Promise.race([lines.question(`  ${question} [Y/n] `), closed.promise]);
  lines.close();
  if (!/^(y(es)?)?$/i.test(answer.trim())) throw new NotConfirmedError("Nothing was changed.");
}
