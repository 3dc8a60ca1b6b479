import type { NodeOutcome, OnMessage } from "../runs/run_events.ts";
import type { ScriptRuns } from "../runs/script_runs.ts";
import type { ScriptName } from "../spec/scripts.ts";
import { type PlannedScript, type ScriptValues, toInputs } from "./planned_scripts.ts";
import type { RunSequence } from "./sequence.ts";

/**
 * A stage lists its runs. The plan shows this list, and hakube carries out the same list, so the two cannot differ.
 */

/** One script, on one or more nodes at the same time. It starts only if all earlier runs have succeeded. */
export interface Run {
  readonly script: ScriptName;
  /** Their names. One of them may be `anyCoordinator`. */
  readonly nodes: readonly string[];
  /** The values that the plan shows. */
  readonly parameters?: ScriptValues;
  /** Returns more values for a node, just before the script starts there. */
  readonly inputs?: (node: string) => ScriptValues | Promise<ScriptValues>;
  /** The stage has no more work for these nodes, so the live view shows their result at once. */
  readonly isLast?: boolean;
  /** With `isLast`: a node that is off does not stop the change. */
  readonly mayBeOff?: boolean;
  readonly onMessage?: OnMessage;
}

/**
 * The work of a stage that chooses its next run from the results so far, for example to undo a change. It has to declare
 * what it can run, and hakube refuses anything else.
 */
export interface Procedure {
  /** Names of the nodes that run scripts. */
  readonly nodes: readonly string[];
  readonly scripts: readonly PlannedScript[];
  /** Names of the nodes that it drains. Those of one list are drained at the same time. */
  readonly drains?: readonly (readonly string[])[];
  readonly run: (sequence: RunSequence) => Promise<void>;
}

/** Makes one run for each node, so that the nodes change one after another. */
export function oneByOne(run: Run): Run[] {
  return run.nodes.map((node) => ({ ...run, nodes: [node] }));
}

/** Says what the runs of a stage do, in the same form for a list and for a procedure. */
export function procedureOf(runs: readonly Run[] | Procedure): Procedure {
  if ("run" in runs) return runs;
  return {
    nodes: [...new Set(runs.flatMap(({ nodes }) => nodes))],
    scripts: scriptsIn(runs),
    run: (sequence) => runInOrder(sequence, runs),
  };
}

/** The scripts that these runs start. */
export function scriptsIn(runs: readonly Run[]): PlannedScript[] {
  return runs.filter(({ nodes }) => nodes.length > 0)
    .map(({ script, nodes, parameters = {} }) => ({
      name: script,
      nodes,
      parameters: toInputs(parameters),
    }));
}

/** Carries out runs in their order. After a failure, the sequence marks the remaining nodes as not started. */
export async function runInOrder(sequence: RunSequence, runs: readonly Run[]): Promise<void> {
  for (const run of runs) await runTogether(sequence, run);
}

/** Starts a run on one node, whatever has happened before. */
export async function startRun(
  runs: Pick<ScriptRuns, "run">,
  { script, parameters, inputs, onMessage }: Run,
  node: string,
): Promise<NodeOutcome> {
  const values = { ...await inputs?.(node), ...parameters };
  return await runs.run(node, script, toInputs(values), onMessage);
}

async function runTogether(sequence: RunSequence, run: Run): Promise<void> {
  const nodes = run.nodes.map((node) => sequence.nameOf(node));
  await Promise.all(nodes.map((node) => {
    const start = (): Promise<NodeOutcome> => startRun(sequence.runs, run, node);
    return run.isLast ? sequence.finish(node, start, run.mayBeOff) : sequence.attempt(node, start);
  }));
}
