/**
 * This folder has the steps that many commands share: they load a definition and its assets, log in to the nodes, show
 * a plan and ask.
 */

import { unfinishedRecoveryError } from "../../assets/assets_state.ts";
import { hasUntrustedCAs } from "../../assets/cluster_record.ts";
import { expiringCertificates } from "../../assets/expiring_certificates.ts";
import {
  findLastChange,
  type LiveCluster,
  type LoadedCluster,
} from "../../cluster/live_cluster.ts";
import { assertClusterExists } from "../../cluster/no_cluster.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import type { CheckedPlan } from "../../operations/check_work.ts";
import { allScripts, askInTerminal, type Operation } from "../../operations/plan.ts";
import { linesIf } from "../../text.ts";
import { carryOut } from "../../operations/carry_out.ts";
import { safe, safeLines } from "../../safe_text.ts";
import { findOutsideFiles } from "../../workspace/inputs/approved_files.ts";
import type { CommandContext } from "../cli_context.ts";
import type { OperationOptions } from "../options.ts";
import {
  clusterArguments,
  exitCodeOfOutcomes,
  reportProblems,
  withDefinition,
} from "../output/error_report.ts";
import { warn } from "../output/terminal.ts";
import { InterruptHandler } from "../progress/interrupt_handler.ts";
import { PlanView } from "../progress/plan_view.ts";
import { chooseScripts } from "./choose_scripts.ts";
import { type ConfirmFlags, confirmPlan } from "./confirm.ts";
import { confirmRisks, type RiskFlags } from "./confirm_risks.ts";
import { OneChange } from "./one_change.ts";
import { type ClusterLogin, openCluster } from "./open_cluster.ts";
import { confirmPulledSecrets } from "./outside_files.ts";
import { loadOrRender, type PendingFlags } from "./pending_render.ts";
import { type PrepareLogin, shareLogins } from "./prepare_login.ts";
import { printPlan, type ShownPlan } from "./print_plan.ts";
import { installedOldReleases, withoutOldReleases } from "./release_warnings.ts";
import { approveRecipients, type RecipientFlags, showRecipients } from "./approve_recipients.ts";
import { exitCodes } from "../../errors.ts";

/** The options of commands that change machines. Each command has only some of them. */
export type PlanOptions =
  & OperationOptions
  & ConfirmFlags
  & PendingFlags
  & RecipientFlags
  & RiskFlags
  & {
    readonly allowEdited?: true | undefined;
    readonly allowOldSecrets?: true | undefined;
    readonly allowOldFiles?: true | undefined;
  };

/** What only some commands need. */
export interface PlanExtras {
  /** If the command has logged in before. */
  readonly logins?: PrepareLogin;
}

/**
 * Does everything around an operation: load once, log in once, run all checks, show the plan, ask once, run exactly its
 * stages, and print one summary. A dry run ends before the question.
 * @param path of the definition
 * @returns the exit code
 */
export async function runPlan(
  path: string,
  operation: Operation,
  options: PlanOptions,
  context: CommandContext,
  { logins }: PlanExtras = {},
): Promise<number> {
  const { ports, terminal } = context;
  const definition = clusterArguments(path, options.assetsDir);
  const { render, outsideFiles: outside, ...loaded } = await load(path, options, context);
  const { spec } = loaded;
  assertNoRecovery(loaded, operation);
  const scripts = await chooseScripts(loaded, operation, options, context);
  const nodes = await operation.prepare(loaded, ports);
  if (!options.json && !options.quiet) {
    // A render has printed them already.
    if (render === undefined) reportProblems(path, withoutOldReleases(loaded.warnings), terminal);
    if (!operation.renewsCertificates) await warnAboutExpiry(definition, loaded, context);
  }

  await using resources = new AsyncDisposableStack();
  const names = namesOf([...new Set([...spec.definition.masters, ...nodes])]);
  // Disposed first, because closing connections can take a while.
  using view = new PlanView(names, definition, options, context);
  const interrupts = new InterruptHandler(context, view, definition);
  logins ??= await shareLogins(options, context, view.around(ports.prompter));
  const login = { path, operation, options, scripts, logins, view, interrupts, resources };
  const cluster = await openCluster(loaded, nodes, login, context);
  if (!context.needs().worksWithoutCluster) assertHasCluster(cluster, context);

  const change = resources.use(new OneChange(cluster, login, context));
  const { plan, undone } = await change.plan();
  const outsideFiles = plan.stages.length > 0 ? outside : [];
  const shown = { plan, spec, definition, render, outsideFiles, scripts };
  printPlan({ ...shown, undone, lastChange: findLastChange(cluster) }, options, context);
  if (!options.json && !options.quiet) warnAboutReleases(path, plan, loaded, context);
  await showRecipients(spec.definition.recipients, definition, context);
  const code = plan.failedLogins.some(({ isLeftOut }) => isLeftOut) ? exitCodes.connection : 0;
  if (ports.prompter.interactive && !options.yes) change.releaseForQuestion();
  await confirmRisks(plan.risks ?? [], options, ports.prompter);
  if (options.dryRun) return code;
  await approve(shown, options, context);
  await change.lock(plan);
  if (plan.onlyRehearses) return await watch(plan, change, login, context);
  await render?.write();
  await context.secrets.seal();
  await plan.correctRecord?.();
  await change.record(plan);
  return plan.stages.length === 0 ? code : await watch(plan, change, login, context);
}

/** Warns if hakube cannot be sure that the cluster exists. */
function assertHasCluster({ spec, assets, runs }: LiveCluster, { terminal }: CommandContext): void {
  const doubt = assertClusterExists(spec.definition, assets.clusterRecord, runs.nodes);
  if (doubt !== undefined) warn(terminal, doubt);
}

/** A restore gives new certificates to all masters at once, so it does not depend on the CAs that they trust. */
function assertNoRecovery({ assets }: LoadedCluster, operation: Operation): void {
  const { installsKeys, rescues, knowsRecovery } = operation;
  if (hasUntrustedCAs(assets.clusterRecord) && installsKeys && !rescues && !knowsRecovery) {
    throw unfinishedRecoveryError(assets.directory);
  }
}

/** One answer approves the plan, its render and its new recipients. */
async function approve(
  { plan, spec, render }: Pick<ShownPlan, "plan" | "spec" | "render">,
  options: PlanOptions,
  context: CommandContext,
): Promise<void> {
  const { clusterName, recipients } = spec.definition;
  // Without stages, no script runs, and the operation's question would name a risk that does not exist.
  const isOnlyRender = plan.stages.length === 0 && options.edit === undefined;
  const confirmation = isOnlyRender ? askInTerminal("Render the assets?") : plan.confirmation;
  const wasAsked = (plan.stages.length > 0 || render !== undefined) &&
    await confirmPlan(confirmation, clusterName, options, context);
  if (!plan.onlyRehearses) await approveRecipients(recipients, options, wasAsked, context);
}

async function load(path: string, options: PlanOptions, context: CommandContext) {
  const loaded = await loadOrRender(path, options, context);
  const { runsBootScripts, offersRender } = context.needs();
  if (offersRender && loaded.render === undefined) {
    await confirmPulledSecrets(loaded, options.allowOutsideFiles ?? false, context);
  }
  const outsideFiles = runsBootScripts ? await findOutsideFiles(loaded, context) : [];
  return {
    ...loaded,
    outsideFiles,
    pendingFiles: loaded.render?.changes.map(({ path }) => path) ?? [],
  };
}

/** Shows the progress of the stages, handles Ctrl-C, and prints the summary. @returns the exit code */
async function watch(
  plan: CheckedPlan,
  change: OneChange,
  { path, options, view, interrupts }: ClusterLogin,
  { terminal, ports }: CommandContext,
): Promise<number> {
  const [{ stages }, { cluster }] = [plan, change];
  interrupts.listen(cluster.runs);
  const wasAsked = ports.prompter.interactive && !options.yes;
  const { outcomes, results, finished, error } = await carryOut(plan, cluster, view, !wasAsked)
    .finally(() => interrupts.ignore());
  view.pause();
  if (outcomes.length > 0) view.summarize(outcomes, results);
  const retry = stages[finished]?.retry?.concat(", and then ") ?? "";
  const stage = `stage ${finished + 1} of ${stages.length}`;
  const lines = finished === stages.length ? plan.nextSteps?.() ?? [] : linesIf([
    stages.length > 1 && outcomes.length > 0,
    `Stopped in ${stage}. To continue, run ${retry}the same command again.`,
  ]);
  if (lines.length > 0 && !options.json && !options.quiet) {
    const definition = clusterArguments(path, options.assetsDir);
    terminal.err(safeLines(["", ...withDefinition(lines, definition)]));
  }
  const code = exitCodeOfOutcomes(outcomes);
  // Whatever else has gone wrong, the user must not just try again beside a colleague.
  if (change.lostLock !== undefined && (error !== undefined || code !== 0)) throw change.lostLock;
  if (error !== undefined) throw error;
  return code;
}

/** Warns about old releases, if the plan installs one. */
function warnAboutReleases(
  path: string,
  { stages }: CheckedPlan,
  { assets, warnings }: LoadedCluster,
  { terminal, needs }: CommandContext,
): void {
  const isNewCluster = assets.clusterRecord === undefined && needs().runsBootScripts;
  const scripts = isNewCluster ? "all" : allScripts(stages).map(({ name }) => name);
  reportProblems(path, installedOldReleases(warnings, scripts), terminal);
}

/** Warns about certificates in the assets that expire soon, and says how to renew them. */
async function warnAboutExpiry(
  definition: string,
  { spec, assets }: LoadedCluster,
  { ports: { clock }, terminal }: CommandContext,
): Promise<void> {
  const expiring = await expiringCertificates(spec, assets, clock.now());
  for (const { path, daysLeft } of expiring) {
    warn(terminal, `${path} ${daysLeft < 0 ? "has expired" : `expires in ${daysLeft} days`}`);
  }
  if (expiring.length === 0) return;
  const command = assets.clusterRecord === undefined ? "render" : "certs renew";
  const [hint = ""] = withDefinition([`hakube ${command} DEFINITION`], definition);
  terminal.err(safe`  hint: to renew all certificates except the CAs: ${hint}\n`);
}
