/** The options of the commands that take nodes out of service in turn, and rehearse that first. */
import {
  type Command,
  InvalidArgumentError,
  Option,
  type OptionValues,
} from "@commander-js/extra-typings";
import type { RehearsalChoice } from "../operations/rehearsal/rehearsal_choice.ts";
import type { NodeChoice } from "../operations/rollout/choose_nodes.ts";
import type { Pace, WorkerLimit } from "../operations/rollout/pace.ts";
import type { GlobalOptions } from "./cli_context.ts";
import { drainTimeoutOption, parseCount } from "./options.ts";

/** The options that {@link withPace} adds. */
export type PaceFlags = {
  readonly maxUnavailable: WorkerLimit;
  readonly drainTimeout: number;
  readonly pause?: true | undefined;
  readonly skipCheck?: true | undefined;
};

/** The options that {@link withNodeChoice} adds. */
export type ChoiceFlags = Omit<NodeChoice, "names">;

/** Adds the options for the speed of a change. */
export function withPace<Args extends unknown[], Options extends OptionValues>(
  command: Command<Args, Options, GlobalOptions>,
): Command<Args, Options & PaceFlags, GlobalOptions> {
  command
    .option(
      "--max-unavailable <number>",
      "workers to change in parallel, such as 3 or 10%",
      parseWorkerLimit,
      1,
    )
    .addOption(drainTimeoutOption())
    .addOption(overrideBudgetsOption())
    .option("--pause", "after each drained node, ask before the next one")
    .option("--skip-check", "do not wait for the definition's applicationCheck");
  return command as unknown as Command<Args, Options & PaceFlags, GlobalOptions>;
}

/** Adds the names of nodes as the last argument, and the other ways to choose them. */
export function withNodeChoice<Options extends OptionValues>(
  command: Command<[string], Options, GlobalOptions>,
): Command<[string, string[]], Options & ChoiceFlags, GlobalOptions> {
  command
    .argument("[nodes...]", "names of nodes (default: all)")
    .addOption(
      new Option("--role <role>", "only the nodes with this role").choices(["master", "worker"]),
    )
    .option(
      "-l, --selector <labels>",
      "only the nodes with these labels, as in kubectl",
      (text: string, before?: string) => before === undefined ? text : `${before},${text}`,
    );
  return command as unknown as Command<[string, string[]], Options & ChoiceFlags, GlobalOptions>;
}

/** Turns the options into the request for an operation. */
export function paceOf({ maxUnavailable, drainTimeout, pause, skipCheck }: PaceFlags): Pace {
  return { maxUnavailable, drainSeconds: drainTimeout, pauses: pause, skipsCheck: skipCheck };
}

/** Like {@link paceOf}, with the choice of nodes. */
export function rolloutOf(
  names: readonly string[],
  flags: PaceFlags & ChoiceFlags,
): Pace & NodeChoice {
  return { ...paceOf(flags), names, role: flags.role, selector: flags.selector };
}

function parseWorkerLimit(text: string): WorkerLimit {
  if (!text.endsWith("%")) return parseCount(text);
  if (/^([1-9]\d?|100)%$/.test(text)) return { percent: Number.parseInt(text) };
  throw new InvalidArgumentError("Use a whole percentage from 1% to 100%.");
}

/** `--override-budgets` */
export function overrideBudgetsOption(): Option<"--override-budgets"> {
  return new Option(
    "--override-budgets",
    "delete pods despite the PodDisruptionBudgets that the plan says it cannot keep",
  );
}

/** `--allow-removed-apis` */
export function allowRemovedApisOption(): Option<"--allow-removed-apis"> {
  return new Option(
    "--allow-removed-apis",
    "upgrade even if the new Kubernetes removes an API that is in use",
  );
}

/** `--rehearse` */
export function rehearseOption(): Option<"--rehearse"> {
  return new Option(
    "--rehearse",
    "only let the programs of Kubernetes try the version and the settings, and change nothing",
  ).conflicts(["skipRehearsal", "skipUpgrade"]);
}

/** `--skip-rehearsal` */
export function skipRehearsalOption(): Option<"--skip-rehearsal"> {
  return new Option(
    "--skip-rehearsal",
    "do not let the programs of Kubernetes try their settings first",
  );
}

/** Turns the options into the request for an operation. */
export function rehearsalOf(
  flags: { readonly rehearse?: true | undefined; readonly skipRehearsal?: true | undefined },
): RehearsalChoice {
  if (flags.rehearse) return { rehearsal: "only" };
  return flags.skipRehearsal ? { rehearsal: "skip" } : {};
}
