import { assertClusterName } from "../../cluster/preconditions.ts";
import type { Confirmation } from "../../operations/plan.ts";
import { quote, quoteAll } from "../../text.ts";
import { InterruptedError, UsageError } from "../../errors.ts";
import type { Prompter } from "../../ports.ts";
import type { CommandContext } from "../cli_context.ts";

/**
 * Makes the user confirm a dangerous command with the name of the cluster, with `--confirm` or at the terminal.
 * @param consequence a clause such as `this resets "prod" to the state in the snapshot`
 * @throws UsageError when `--confirm` is missing or wrong; InterruptedError when the user types another name
 */
export async function confirmName(
  clusterName: string,
  confirm: string | undefined,
  { consequence, prompter }: {
    readonly consequence: string;
    readonly prompter: Pick<Prompter, "interactive" | "text">;
  },
): Promise<void> {
  if (confirm !== undefined) return assertClusterName(clusterName, confirm);
  if (!prompter.interactive) {
    throw new UsageError(`not confirmed: ${consequence}`, [
      `to confirm, add --confirm ${clusterName}`,
    ]);
  }
  const typed = await prompter.text(
    `Warning: ${consequence}. Type the name of the cluster to continue:`,
  );
  if (typed.trim() !== clusterName) throw new InterruptedError("nothing was changed");
}

/**
 * Makes the user confirm that masters which hakube cannot stop will not continue the old cluster.
 * @param lost the value of `--lost`
 * @throws UsageError when `--lost` does not name all of them; InterruptedError when the answer is no
 */
export async function confirmLost(
  unreachable: readonly string[],
  lost: string | undefined,
  prompter: Pick<Prompter, "interactive" | "confirm">,
): Promise<void> {
  const named = lost?.split(",") ?? [];
  const missing = unreachable.filter((name) => !named.includes(name));
  if (missing.length === 0) return;
  const names = quoteAll(missing);
  if (!prompter.interactive) {
    throw new UsageError(
      `not confirmed: ${names} did not answer; a master that returns with its old data could run the old cluster next to the new one`,
      [
        `switch them off or wipe them, then add --lost ${unreachable.join(",")}`,
      ],
    );
  }
  const question =
    `Are ${names} switched off or wiped? If they return with their old data, there are two clusters.`;
  if (!await prompter.confirm(question)) throw new InterruptedError("nothing was changed");
}

/** The options that answer questions. */
export interface ConfirmFlags {
  readonly yes?: true | undefined;
  readonly confirm?: string | undefined;
  readonly lost?: string | undefined;
}

/**
 * Gets the user's consent to a plan. Without a terminal, that is `--yes`, or `--confirm` where the name is needed.
 * @returns whether a person has answered a plain question
 * @throws InterruptedError when the answer is no; UsageError when an option has to replace a question
 */
export async function confirmPlan(
  confirmation: Confirmation,
  clusterName: string,
  flags: ConfirmFlags,
  context: CommandContext,
): Promise<boolean> {
  const [{ yes, confirm, lost }, { prompter }] = [flags, context.ports];
  if (confirmation.kind === "name") {
    await confirmLost(confirmation.lost ?? [], lost, prompter);
    await confirmName(clusterName, confirm, { ...confirmation, prompter });
    return false;
  }
  if (confirmation.kind === "none" || yes) return false;
  if (prompter.interactive) {
    if (await prompter.confirm(confirmation.question)) return true;
    throw new InterruptedError("nothing was changed");
  }
  if (!lacksConsent(confirmation, flags, context)) return false;
  throw new UsageError(`not confirmed: hakube cannot ask ${quote(confirmation.question)}`, [
    "nothing was changed; to agree to this plan, add --yes",
    "or run the command in a terminal, without --no-input",
  ]);
}

/** Whether {@link confirmPlan} will refuse, because it needs an answer that neither a person nor an option can give. */
export function lacksConsent(
  confirmation: Confirmation,
  { yes, confirm }: ConfirmFlags,
  { ports: { prompter }, questions }: CommandContext,
): boolean {
  if (confirmation.kind === "none" || prompter.interactive) return false;
  if (confirmation.kind === "name") return confirm === undefined;
  return !yes && (!confirmation.isOptional || questions.areExpected);
}
