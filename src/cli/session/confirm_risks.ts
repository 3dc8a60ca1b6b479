import { InterruptedError, PreconditionError, UsageError } from "../../errors.ts";
import type { Risk } from "../../operations/risk.ts";
import type { Prompter } from "../../ports.ts";
import { listNames } from "../../text.ts";

/** The options that agree to risks. */
export interface RiskFlags {
  readonly overrideBudgets?: true | undefined;
  readonly allowRemovedApis?: true | undefined;
  readonly discardNewerData?: true | undefined;
}

type Flags = RiskFlags & { readonly yes?: true | undefined; readonly dryRun?: true | undefined };

const agreements: Readonly<
  Record<Risk["kind"], { readonly flag: keyof RiskFlags; readonly option: string }>
> = {
  "budgets": { flag: "overrideBudgets", option: "--override-budgets" },
  "removed-apis": { flag: "allowRemovedApis", option: "--allow-removed-apis" },
  "newer-data": { flag: "discardNewerData", option: "--discard-newer-data" },
};

const maxNames = 20;

/**
 * Gets the user's consent to each risk of a plan: from its option, or with a question of its own. `--yes` and a dry run
 * ask nothing, so they need the options.
 * @throws UsageError if an option has to replace a question; PreconditionError if a risk is unknown; InterruptedError
 *   if the answer is no
 */
export async function confirmRisks(
  risks: readonly Risk[],
  flags: Flags,
  prompter: Pick<Prompter, "interactive" | "confirm">,
): Promise<void> {
  const open = risks.filter(({ kind }) => !flags[agreements[kind].flag]);
  const unknown = open.find(({ question }) => question === undefined);
  if (unknown !== undefined) throw new PreconditionError(describe(unknown), hintsOf([unknown]));
  const [first] = open;
  if (first === undefined) return;
  if (!prompter.interactive || flags.yes || flags.dryRun) {
    throw new UsageError(`not confirmed: ${open.map(describe).join("; and ")}`, hintsOf(open));
  }
  for (const risk of open) {
    const text = describe(risk);
    const question = `${text.charAt(0).toUpperCase()}${text.slice(1)}. ${risk.question}`;
    if (!await prompter.confirm(question, false)) {
      throw new InterruptedError("nothing was changed", risk.hints);
    }
  }
}

function describe({ problem, names }: Risk): string {
  return names.length === 0 ? problem : `${problem}: ${listNames(names, maxNames)}`;
}

function hintsOf(risks: readonly Risk[]): string[] {
  const options = new Set(risks.map(({ kind }) => agreements[kind].option));
  return [
    ...risks.flatMap(({ hints }) => hints),
    `nothing was changed; to continue anyway, add ${[...options].join(" ")}`,
  ];
}
