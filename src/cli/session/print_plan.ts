import type { RunnableScripts } from "../../assets/scripts/runnable_scripts.ts";
import { describeUndone } from "../../cluster/old_files/compare_copy.ts";
import type { UndoneChange } from "../../cluster/old_files/undone_changes.ts";
import { PreconditionError } from "../../errors.ts";
import type { JsonDocument } from "../../json_document.ts";
import type { CheckedPlan } from "../../operations/check_work.ts";
import { allScripts, type Stage } from "../../operations/plan.ts";
import { listScripts, scriptFields } from "../../operations/planned_scripts.ts";
import type { NodeGreeting } from "../../runs/launcher.ts";
import { safe, safeLines, type SafeText } from "../../safe_text.ts";
import { assetPaths, type ClusterSpec } from "../../spec/spec.ts";
import type { OperationOptions } from "../options.ts";
import {
  assetDifferences,
  diffText,
  type FileDifference,
  wordsOfScripts,
} from "../output/diff_view.ts";
import { withDefinition } from "../output/error_report.ts";
import { printPreflightReport } from "../output/preflight_view.ts";
import { limitLines } from "../output/table.ts";
import { printDocument, type Terminal } from "../output/terminal.ts";
import type { OutsideFile } from "../../workspace/inputs/approved_files.ts";
import { type ConfirmFlags, lacksConsent } from "./confirm.ts";
import type { PendingRender } from "./pending_render.ts";
import type { FailedLogin } from "../../operations/failed_logins.ts";
import { linesIf, listNames } from "../../text.ts";
import type { CommandContext } from "../cli_context.ts";
import type { PreflightReport } from "../../preflight/preflight_report.ts";

/** A plan, and what comes with it on this machine. */
export interface ShownPlan {
  readonly plan: CheckedPlan;
  readonly spec: ClusterSpec;
  /** From `clusterArguments`. */
  readonly definition: string;
  readonly render: PendingRender | undefined;
  readonly outsideFiles: readonly OutsideFile[];
  readonly scripts: Pick<RunnableScripts, "operationsDirectory">;
  readonly lastChange: NodeGreeting["lastChange"];
  readonly undone: readonly UndoneChange[];
}

/**
 * Prints what a plan will do, and the results of its preflight checks.
 * @throws PreconditionError if these have failed
 */
export function printPlan(
  shown: ShownPlan,
  options: OperationOptions & ConfirmFlags,
  context: CommandContext,
): void {
  const { terminal, questions } = context;
  const { json, quiet, verbose, dryRun } = options;
  const { document, stages, preflight, confirmation, failedLogins } = shown.plan;
  // Without a question, there is nothing to approve.
  if (confirmation.kind === "none" && !dryRun) return;
  const scripts = allScripts(stages);
  if (json) {
    const { lastChange } = shown;
    const undoes = shown.undone.map(({ by, at, parts }) => ({ by, at, parts }));
    const added = {
      ...(scripts.length > 0 && { scripts: scripts.map(scriptFields) }),
      ...(lastChange && { lastChange }),
      ...undoes.length > 0 && { undoes },
      ...failedLogins.length > 0 && { failedLogins: failedLogins.map(loginFields) },
    };
    printDocument<JsonDocument>(terminal, { ...document, ...added });
  }
  const endsHere = dryRun || stages.length > 0 && lacksConsent(confirmation, options, context);
  const isHidden = json || quiet && !endsHere;
  const tell = (text: SafeText): void => isHidden ? questions.explain(text) : terminal.err(text);
  tell(planText(shown, verbose ?? false));
  // Programs rely on the plan being the last document of `upgrade --dry-run`, so only a failure may follow it.
  const endsWithPlan = json && document.kind === "UpgradePlan" && preflight?.passed;
  if (preflight !== undefined && !endsWithPlan) {
    const detail = quiet ? "errors" : verbose ? "all" : "concerns";
    printPreflightReport(preflight, shown, terminal, json ? "json" : detail);
    assertPassed(preflight);
  }
  if (shown.render) tell(renderText(shown.render, shown, verbose ?? false, terminal));
}

function assertPassed(preflight: PreflightReport): void {
  if (preflight.passed) return;
  const failed = preflight.findings.filter(({ severity }) => severity === "error");
  const ids = [...new Set(failed.map(({ id }) => id))];
  throw new PreconditionError(`preflight checks failed: ${ids.join(", ")}`, [
    "nothing was changed; fix the problems, then run the same command again",
    `to continue anyway: --ignore-preflight ${ids.join(",")}`,
  ]);
}

function planText(shown: ShownPlan, listsAll: boolean): SafeText {
  const { plan, spec, definition, outsideFiles } = shown;
  return safeLines([
    ...describeStages(plan, spec.definition.clusterName, listsAll),
    ...withDefinition(failedLoginLines(plan.failedLogins), definition),
    ...scriptLines(shown),
    ...lastChangeLines(shown),
    ...undoneLines(shown),
    ...withDefinition(plan.hints ?? [], definition),
    ...outsideFiles.map(({ line }) => `not in the definition's directory: ${line}`),
  ]);
}

/** Nodes with the same problem have the same hints, so only the first one shows them. */
function failedLoginLines(logins: readonly FailedLogin[]): string[] {
  const stop = Math.min(...logins.map(({ lastStage = Infinity }) => lastStage));
  return [
    ...[...Map.groupBy(logins, ({ error }) => error.failure).values()].flatMap((alike) => [
      ...alike.map(({ node, isLeftOut, error }) =>
        `${node} ${isLeftOut ? "is left out" : "runs no script"}: ${error.message}`
      ),
      ...(alike.find(({ isLeftOut, error }) => isLeftOut || error.failure === "removed")?.error
        .hints ?? []).map((hint) => `  hint: ${hint}`),
    ]),
    ...linesIf([stop < Infinity, `So the change stops in stage ${stop}.`], [
      logins.some(({ isLeftOut }) => isLeftOut),
      "The command will end with exit code 5. Run it again when hakube can log in there.",
    ]),
  ];
}

function loginFields({ node, error: { failure, message }, isLeftOut }: FailedLogin): object {
  return { node, failure, message, isLeftOut };
}

/** Someone who sees a colleague's name here can ask for newer files, before the plan undoes that colleague's work. */
function lastChangeLines({ plan, lastChange }: ShownPlan): string[] {
  if (lastChange === null || plan.stages.length === 0) return [];
  const { startedBy, startedAt } = lastChange;
  const time = `on ${startedAt.slice(0, 10)} at ${startedAt.slice(11, 16)} UTC`;
  return [`The last change of this cluster was made by ${startedBy}, ${time}.`];
}

/** Only with `--allow-old-files` does a command get this far. */
function undoneLines({ undone }: ShownPlan): string[] {
  return undone.map((change) => `${describeUndone(change)}, and this plan undoes that`);
}

function scriptLines({ plan, scripts }: ShownPlan): string[] {
  const lines = listScripts(allScripts(plan.stages));
  const place = scripts.operationsDirectory ?? "the binary of hakube";
  return lines.length === 0 ? [] : [`These scripts in ${place} can run as root:`, ...lines];
}

/** Lists the stages of a plan in the order in which they run. */
function describeStages(
  { heading, stages, notes = [], failedLogins }: CheckedPlan,
  clusterName: string,
  listsAll: boolean,
): string[] {
  const numbered = (stage: Stage, index: number): string[] => {
    const leftOut = failedLogins.filter(({ missedStages }) => missedStages.includes(index + 1));
    const details = describeDetails(stage, leftOut.map(({ node }) => node), listsAll);
    return [
      `  ${index + 1}. ${stage.title}${details.length === 0 ? "" : ":"}`,
      ...details.map((line) => `   ${line}`),
    ];
  };
  return [
    heading ?? `"${clusterName}" changes in this order:`,
    ...stages.flatMap(numbered),
    ...notes,
  ];
}

/**
 * A node that is left out gets a mark on its own lines. If the stage shows none, one more line names the node.
 * @param leftOut names of the nodes that miss this stage
 */
function describeDetails(stage: Stage, leftOut: readonly string[], listsAll: boolean): string[] {
  const lines = limitLines(
    listsAll && stage.allDetails || stage.details,
    listsAll || stage.listsAll ? Infinity : undefined,
  );
  const owners = lines.map((line) => /^ *([\w.-]+)(?::| \(|$)/.exec(line)?.[1] ?? "");
  const unnamed = leftOut.filter((node) => !owners.includes(node));
  return [
    ...lines.map((line, index) =>
      leftOut.includes(owners[index] ?? "") ? `${line} (left out)` : line
    ),
    ...linesIf([unnamed.length > 0, `  left out: ${listNames(unnamed, 20)}`]),
  ];
}

/** The changed lines would push the plan off the screen, so by default only the files are named. */
function renderText(
  { changes, warnings }: PendingRender,
  { spec, plan }: ShownPlan,
  listsAll: boolean,
  { color }: Terminal,
): SafeText {
  const files = assetDifferences(changes.filter(({ path }) => path !== assetPaths.manifest));
  const heading = plan.onlyRehearses
    ? "hakube renders the definition only in memory"
    : "hakube first renders the assets from the definition";
  const details = listsAll
    ? diffText(files, { color, each: false, ownWords: wordsOfScripts(spec) })
    : safeLines([
      ...limitLines(summarizeFiles(files)),
      ...linesIf([
        files.some(({ patch }) => patch !== undefined),
        "To see the changed lines, add --verbose.",
      ]),
    ]);
  return safe`${heading}${files.length === 0 ? "." : ":"}\n${details}${
    safeLines(warnings.map((warning) => `warning: ${warning}`))
  }`;
}

/** Files that change in the same way share a line. Each replaced secret and each deleted file is named. */
function summarizeFiles(files: readonly FileDifference[]): string[] {
  const groups = Map.groupBy(files, ({ change, patch, text, isSecret }) => {
    if (isSecret) return text;
    if (change === "new") return "would be created";
    return patch === undefined ? text : "would change";
  });
  return [...groups].map(([common, group]) => {
    const namesAll = group.some(({ change, isSecret }) =>
      change === "deleted" || isSecret && change === "content"
    );
    const paths = listNames(group.map(({ path }) => path), namesAll ? Infinity : 3);
    return `${paths}: ${group.length === 1 ? group[0]?.text : common}`;
  });
}
