import assert from "node:assert/strict";
import { exitCodes } from "../../../src/errors.ts";
import { historyText, newestHistory } from "../../../src/runs/history.ts";
import type { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import {
  type ChangingCommand,
  changingCommands,
  prepareCommand,
} from "../../support/in_process/changing_commands.ts";

/** The lock ends before each run of each command, as it does while a laptop sleeps. */

const masters = ["m0", "m1", "m2"];

/** What a colleague has done by the time that the command continues. */
const colleagues: Record<string, (cluster: SimulatedCluster) => void> = {
  "is changing the cluster, started by ann@desk": ({ locks }) => {
    for (const name of masters) locks.set(name, { holder: "ann@desk at 2026-11-23T12:01:00Z" });
  },
  "has changed the cluster": ({ kept }) => {
    for (const name of masters) {
      const text = kept.get(name)?.changes ?? "";
      if (text === "") continue;
      const history = newestHistory([text], JSON.parse(atob(text)).clusterId);
      const changes = historyText({ ...history, revision: history.revision + 1 });
      kept.set(name, { ...kept.get(name), changes });
    }
  },
};

/** With one upload at a time, no run starts at the same moment as another. */
async function runWith(
  command: ChangingCommand,
  beforeRun: (cluster: SimulatedCluster, index: number) => void,
) {
  const { run, cluster } = await prepareCommand(command);
  const { onRun } = cluster;
  let writes = 0;
  cluster.afterRemember = () => void (++writes === masters.length && beforeRun(cluster, 0));
  cluster.onRun = (bundle) => {
    beforeRun(cluster, cluster.runs.length);
    return onRun(bundle);
  };
  const consent = command.question.startsWith("Type") ? "--confirm=lab" : "--yes";
  return { ...await run([consent, "--concurrency=1"]), runs: cluster.runs };
}

// `cancel` starts no run, and it is how you stop the command that has the lock.
for (const command of changingCommands.filter(({ line }) => line !== "cancel")) {
  Deno.test(`${command.line}: after its lock has ended, no run starts beside a colleague's change`, async () => {
    const usual = await runWith(command, () => {});
    assert.ok(usual.runs.length > 0, usual.stderr);

    const alone = await runWith(command, (cluster) => cluster.endLocks());
    assert.deepEqual([alone.code, alone.runs.toSorted()], [usual.code, usual.runs.toSorted()]);

    for (const count of usual.runs.keys()) {
      for (const [message, act] of Object.entries(colleagues)) {
        const { code, runs, stderr } = await runWith(command, (cluster, index) => {
          if (index !== count) return;
          cluster.endLocks();
          act(cluster);
        });
        assert.deepEqual([code, runs.length], [exitCodes.checkFailed, count], `${runs}\n${stderr}`);
        assert.ok(stderr.includes(`error: another command ${message}`), stderr);
      }
    }
  });
}
