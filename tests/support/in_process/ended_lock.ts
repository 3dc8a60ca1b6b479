import assert from "node:assert/strict";
import { exitCodes } from "../../../src/errors.ts";
import { historyText, newestHistory } from "../../../src/runs/history.ts";
import type { SimulatedCluster } from "../fakes/simulated_cluster.ts";
import { type ChangingCommand, changingCommands, prepareCommand } from "./changing_commands.ts";

/** Lets the cluster's lock end in the middle of a command, as it does while a laptop sleeps. */

/** `cancel` starts no run, and it is how you stop the command that has the lock. */
export const lockingCommands = changingCommands.filter(({ line }) => line !== "cancel");

const masters = ["m0", "m1", "m2"];
const holder = "ann@desk at 2026-11-23T12:01:00Z";

/** What a colleague has done by the time that the command continues, by the words of the error. */
const colleagues = {
  "is changing the cluster": ({ locks }: SimulatedCluster) => {
    for (const name of masters) locks.set(name, { holder });
  },
  "has changed the cluster": ({ kept }: SimulatedCluster) => {
    for (const name of masters) {
      const text = kept.get(name)?.changes ?? assert.fail(`${name} has no history`);
      const history = newestHistory([text], JSON.parse(atob(text)).clusterId);
      const changes = historyText({ ...history, revision: history.revision + 1 });
      kept.set(name, { ...kept.get(name), changes });
    }
  },
};

/**
 * Before each run, the lock ends, and a colleague has it for a moment. The command has to wait for it, and then finish.
 * @returns the number of its runs
 */
export async function assertWaitsBeforeEachRun(command: ChangingCommand): Promise<number> {
  const early: string[] = [];
  const { runs, stderr } = await runWith(command, (cluster, index) => {
    const holders = masters.map((name) => cluster.locks.get(name));
    const isOurs = holders.every((one) => one !== undefined && !("isColleague" in one));
    if (index > 0 && !isOurs) early.push(`${cluster.runs.at(-1)}`);
    cluster.endLocks();
    // The colleague leaves after hakube has heard of them twice.
    let answers = 0;
    const colleague = {
      isColleague: true,
      get holder() {
        if (++answers === 2) cluster.locks.delete("m1");
        return holder;
      },
    };
    cluster.locks.set("m1", colleague);
  });
  assert.deepEqual(early, []);
  assert.match(stderr, /^(\d+) of \1 nodes? ok/m);
  return runs.length;
}

/** The lock ends after this number of runs, and a colleague acts. The command has to stop there. */
export async function assertStopsAfter(
  command: ChangingCommand,
  count: number,
  deed: keyof typeof colleagues,
): Promise<void> {
  const { code, runs, stderr } = await runWith(command, (cluster, index) => {
    if (index !== count) return;
    cluster.endLocks();
    colleagues[deed](cluster);
  });
  assert.deepEqual([code, runs.length], [exitCodes["check-failed"], count], `${runs}\n${stderr}`);
  assert.ok(stderr.includes(`error: another command ${deed}`), stderr);
}

/** @param between is called before the first run, and in each run, with the number of runs so far */
async function runWith(
  command: ChangingCommand,
  between: (cluster: SimulatedCluster, index: number) => void,
) {
  const { run, cluster } = await prepareCommand(command);
  const { onRun } = cluster;
  let writes = 0;
  cluster.afterRemember = () => void (++writes === masters.length && between(cluster, 0));
  cluster.onRun = (bundle) => {
    between(cluster, cluster.runs.length);
    return onRun(bundle);
  };
  const consent = command.question.startsWith("Type") ? "--confirm=lab" : "--yes";
  // With one upload at a time, no run starts at the same moment as another.
  return { ...await run([consent, "--concurrency=1"]), runs: cluster.runs };
}
