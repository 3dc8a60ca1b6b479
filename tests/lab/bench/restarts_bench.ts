import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { hakubeFromSource } from "../../../scripts/hakube_command.ts";
import { Administrator } from "../cluster/administrator.ts";
import { lab, masters } from "../cluster/lab.ts";
import { condaReleases, labVersion } from "../../support/lab_versions.ts";
import { until } from "../../support/until.ts";
import { endProgramsOnInterruption } from "../runner/interruption.ts";
import { print } from "../runner/print.ts";
import { ReleasedHakube } from "../scenarios/operations/released_hakube.ts";
import { measureSeconds, onEach } from "../scenarios/operations/running_cluster.ts";
import { assertNothingLost, SteadyClient } from "../scenarios/operations/steady_client.ts";
import { comparedCommit, installBenchCluster } from "./bench_cluster.ts";
import { clusterShares, ratioGoal } from "./bench_goals.ts";
import { goalsTable, markdownTable, samplesOfTimes } from "./bench_tables.ts";
import { busySeconds } from "./busy_seconds.ts";
import { median } from "./median.ts";

/**
 * `deno task bench restarts [RUNS] [--only current] [--no-upgrade]` measures a new encryption key, and then an upgrade
 * by one minor release, while a client reads and writes. An earlier release and the current code take turns, both from
 * source. In each run, they install three masters and two workers in the lab. The default is 3 runs. Needs root,
 * a clone with the whole history.
 */

const { values: { only, "no-upgrade": noUpgrade }, positionals: [runs = "3"] } = parseArgs({
  args: Deno.args,
  options: { only: { type: "string" }, "no-upgrade": { type: "boolean" } },
  allowPositionals: true,
});

interface Result {
  readonly change: string;
  readonly program: string;
  readonly seconds: number;
  readonly processor: number;
  readonly failed: number;
  readonly requests: number;
}

const changes = { key: "new encryption key", upgrade: "upgrade" } as const;

/** The lab does not have to compile these. */
const [installed = "", upgraded = ""] = condaReleases.slice(-2);

async function measureRun(program: string, command: readonly string[]): Promise<Result[]> {
  await using admin = await Administrator.withFreshMachines();
  const hakube = admin.withProgram(command, 1800);
  const measure = async (change: string, ...words: string[]): Promise<Result> => {
    const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
    const busy = await busySeconds();
    const seconds = await measureSeconds(() => hakube.succeed(...words, "cluster.json", "--yes"));
    const processor = await busySeconds() - busy;
    const report = await client.stop();
    assertNothingLost(report);
    const { failed: { length: failed }, requests } = report;
    const result = { change, program, seconds, processor, failed, requests };
    // A later failure must not lose the result.
    const timeline = await hakube.succeed("logs", "--timeline");
    await print(`${row([result]).join(" | ")}\n${timeline.stdout}`);
    return result;
  };
  await admin.redefine({ kubernetesVersion: installed, etcdVersion: labVersion("etcd") });
  await installBenchCluster(admin, command);
  const key = await measure(changes.key, "rotate", "encryption-key");
  if (noUpgrade) return [key];
  // A kubelet that has just seen three restarts would delay the next ones.
  await onEach(masters, "systemctl restart kubelet");
  await until(120, "all pods Running", () => admin.findPodProblem());
  await admin.redefine({ kubernetesVersion: upgraded });
  await hakube.succeed("render", "cluster.json");
  const upgrade = await measure(changes.upgrade, "upgrade");
  // The earlier release ends its upgrade while programs of the control plane still wait to restart.
  const status = () => hakube.succeed("status", "cluster.json");
  if (program === comparedCommit) {
    await until(300, "a healthy cluster", () => status().then(() => undefined, String));
  } else await status();
  return [key, upgrade];
}

function nameOf({ change, program }: Pick<Result, "change" | "program">): string {
  return `${change} ${program}`;
}

/** @param results of one program for one change */
function row(results: readonly Result[]): string[] {
  const all = (what: "seconds" | "processor" | "failed" | "requests") =>
    results.map((result) => result[what]);
  const sum = (numbers: readonly number[]) => numbers.reduce((one, other) => one + other);
  return [
    results[0]?.change ?? "",
    results[0]?.program ?? "",
    `${median(all("seconds")).toFixed(0)} s`,
    `${median(all("processor")).toFixed(0)} s`,
    `${sum(all("failed"))} of ${sum(all("requests"))}`,
  ];
}

assert.match(runs, /^[1-9]\d*$/, `not a number of runs: ${runs}`);
endProgramsOnInterruption();
await lab("build", installed, upgraded);
await using release = await ReleasedHakube.fromCommit(comparedCommit);
const programs = [[comparedCommit, release.command], ["current", hakubeFromSource()]] as const;
const results: Result[] = [];
for (let run = 0; run < Number(runs); run++) {
  for (const [name, command] of programs.filter(([name]) => (only ?? name) === name)) {
    results.push(...await measureRun(name, command));
  }
}
const groups = Map.groupBy(results, nameOf);
await print(markdownTable([
  ["change", "hakube", "time", "processor time", "failed requests"],
  ...groups.values().map(row),
]));
const goals = (noUpgrade ? ["key"] as const : ["key", "upgrade"] as const).map((kind) => {
  const change = changes[kind];
  return ratioGoal(
    `${change}, relative to ${comparedCommit}`,
    nameOf({ change, program: "current" }),
    nameOf({ change, program: comparedCommit }),
    clusterShares[kind],
  );
});
await print(goalsTable(goals, samplesOfTimes(results.map((one) => [nameOf(one), one.seconds]))));
