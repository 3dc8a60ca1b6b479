import { resolve } from "node:path";
import { hakubeFromSource } from "../../../scripts/hakube_command.ts";
import { Administrator } from "../cluster/administrator.ts";
import { inNetwork } from "../cluster/lab.ts";
import { until } from "../../support/until.ts";
import { print } from "../runner/print.ts";
import type { ReleasedHakube } from "../scenarios/operations/released_hakube.ts";
import { comparedCommit, installBenchCluster } from "./bench_cluster.ts";
import { clusterShares, type Goal, ratioGoal } from "./bench_goals.ts";
import { goalsTable, samplesTable } from "./bench_tables.ts";
import { type IdleCommand, idleCommands } from "./idle_commands.ts";
import { type Measurement, measurementOf, timed } from "./measure.ts";

/** A version of hakube, and the directory with its own assets. */
interface Contestant {
  readonly name: string;
  readonly command: readonly string[];
  readonly cwd: string;
}

type Turn = readonly [IdleCommand, Contestant];

/**
 * Measures `status`, and `apply` without changes, on one cluster in the lab. Both versions run from source.
 *
 * The release installs the cluster. Then both versions take turns, with the assets of the release.
 * @param profiles a directory for CPU profiles of the current code
 */
export async function benchIdleCluster(
  release: ReleasedHakube,
  runs: number,
  profiles: string | undefined,
): Promise<void> {
  await using admin = await Administrator.withFreshMachines();
  const { directory } = admin;
  const old = { name: comparedCommit, command: release.command, cwd: directory };
  const current = { name: "current", command: hakubeFromSource(), cwd: directory };
  await installBenchCluster(admin, old.command);
  const commands = ["status", "apply"] as const;
  const turns = commands.flatMap((command): Turn[] => [[command, old], [command, current]]);
  for (const turn of turns) await untilIdle(turn);
  const samples = await takeTurns(runs, turns);
  const goals = commands.map((command) => goal(command, current, old));
  await print(`\n${samplesTable(samples)}\n${goalsTable(goals, samples)}`);
  if (profiles !== undefined) await writeProfiles(current, resolve(profiles));
}

function goal(command: IdleCommand, one: Contestant, other: Contestant): Goal {
  const what = `\`${command}\`, relative to ${comparedCommit}`;
  return ratioGoal(what, nameOf([command, one]), nameOf([command, other]), clusterShares.idle);
}

function nameOf([command, { name }]: Turn): string {
  return `${command}, ${name}`;
}

/** GNU time runs inside the lab's network, so entering it does not count. */
async function measureTurn([word, { command, cwd }]: Turn): Promise<Measurement> {
  const line = [...command, word, "cluster.json"];
  return measurementOf(line, await inNetwork(timed(line), { cwd }), idleCommands[word]);
}

/** Waits until the cluster has settled. This also fills Deno's caches. */
async function untilIdle(turn: Turn): Promise<void> {
  await until(120, nameOf(turn), () => measureTurn(turn).then(() => undefined, String));
}

/** Prints each result at once, so that a later failure does not lose it. */
async function takeTurns(
  runs: number,
  turns: readonly Turn[],
): Promise<Map<string, Measurement[]>> {
  const samples = new Map<string, Measurement[]>();
  for (let run = 0; run < runs; run++) {
    for (const turn of turns) {
      const [name, one] = [nameOf(turn), await measureTurn(turn)];
      samples.set(name, [...samples.get(name) ?? [], one]);
      await print(`${name}: ${one.wall.toFixed(2)} s, CPU time of hakube ${one.cpu.toFixed(2)} s`);
    }
  }
  return samples;
}

async function writeProfiles(current: Contestant, directory: string): Promise<void> {
  for (const word of ["status", "apply"] as const) {
    const options = ["--cpu-prof", "--cpu-prof-md", `--cpu-prof-dir=${directory}/${word}`];
    // They belong after `deno run`.
    await measureTurn([word, { ...current, command: current.command.toSpliced(2, 0, ...options) }]);
  }
  await print(`CPU profiles: ${directory}`);
}
