import { cleanLine, safeDocument } from "../../src/safe_text.ts";
import { NotConfirmedError } from "./ask.ts";
import { findObstacle, findShortages, type MachineFacts, type Obstacle } from "./choose_way.ts";
import { createCluster, listNodes } from "./cluster.ts";
import { type DemoOptions, demoUsage, parseDemoOptions } from "./demo_options.ts";
import { diskDirectory, readState, writeState } from "./demo_state.ts";
import { readMachineFacts } from "./machine_facts.ts";
import {
  chooseState,
  confirmBuild,
  type DemoPlan,
  downloadOrCompile,
  installPackages,
  NotPossibleError,
  remainingBuild,
  startMirror,
} from "./prepare.ts";
import { Progress } from "./progress.ts";
import { renderSample } from "./render_only.ts";
import { InterruptedError, interruptPrograms, ProgramError } from "./run_program.ts";
import { denoDirectories, taskCommand } from "./task_command.ts";
import { introduction, nextSteps, notPossible, resumeHint, sampleOnly } from "./texts.ts";

/**
 * `deno task demo [OPTION...]`: creates a cluster on this machine. If that is
 * not possible, it shows what hakube would run. A second run continues where the first one stopped.
 */

const demoCommand = taskCommand(denoDirectories(), "demo");
const removeCommand = taskCommand(denoDirectories(), "demo:down");
const progress = new Progress();

/** @returns the exit code */
async function runDemo(options: DemoOptions): Promise<number> {
  const facts = await readMachineFacts(diskDirectory());
  const obstacle = findObstacle(facts);
  if (obstacle !== undefined) return await showSample(obstacle);
  progress.printLines(introduction(options));
  const plan = await loadOrChooseState(facts, options);
  await confirmBuild(progress, plan, options.yes);
  await installPackages(progress, plan.state, options.yes);
  const { state, build } = await downloadOrCompile(progress, plan, options);
  await writeState(state);
  if (state.source === "mirror") await startMirror(progress, state, build);
  await createCluster(progress, state, options);
  progress.print(`\n${safeDocument(await listNodes())}`);
  progress.printLines(nextSteps(progress.seconds, options, removeCommand));
  return 0;
}

/** Continues an existing demo, or chooses how to create a new one. @throws NotPossibleError */
async function loadOrChooseState(
  facts: MachineFacts,
  options: DemoOptions,
): Promise<DemoPlan> {
  const existing = await readState();
  if (existing !== undefined) return { state: existing, build: await remainingBuild(existing) };
  const chosen = await chooseState(progress, options);
  const shortages = findShortages(facts, options, chosen.build);
  if (shortages.length > 0) {
    const help = "For the smallest cluster, add: --masters 1 --workers 0";
    throw new NotPossibleError(shortages, help);
  }
  return chosen;
}

async function showSample(obstacle: Obstacle): Promise<number> {
  progress.printLines((await renderSample()).map(cleanLine));
  progress.printLines(sampleOnly(obstacle, demoCommand));
  return 0;
}

/** Reports the error, and how to continue. @returns the exit code */
async function reportFailure(error: unknown): Promise<number> {
  if (error instanceof InterruptedError) progress.print("\nInterrupted.");
  else if (error instanceof NotPossibleError) {
    progress.printLines(notPossible(error.problems, error.help));
  } else if (error instanceof NotConfirmedError) progress.print(`\n${error.message}`);
  else if (error instanceof ProgramError) {
    progress.printLines(["", ...error.lines.map((line) => `  ${cleanLine(line)}`)]);
  } else throw error;
  if (await readState() !== undefined) {
    progress.printLines(["", ...resumeHint(demoCommand, removeCommand)]);
  }
  return error instanceof InterruptedError ? 130 : 1;
}

function onInterrupt(): void {
  // On a terminal, Ctrl-C also reaches the running programs. hakube then asks what to do.
  interruptPrograms(!Deno.stdin.isTerminal());
}

if (import.meta.main) {
  Deno.addSignalListener("SIGINT", onInterrupt);
  Deno.addSignalListener("SIGTERM", onInterrupt);
  if (Deno.args.some((word) => ["--help", "-h"].includes(word))) {
    progress.print(demoUsage);
    Deno.exit(0);
  }
  let options: DemoOptions;
  try {
    options = parseDemoOptions(Deno.args, Deno.env.get("CI") === "true");
  } catch (error) {
    progress.print(error instanceof Error ? error.message : String(error));
    Deno.exit(2);
  }
  Deno.exit(await runDemo(options).catch(reportFailure));
}
