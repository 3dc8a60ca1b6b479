import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { condaReleases, labVersion, newerEtcd, olderEtcd } from "../../support/lab_versions.ts";
import { until } from "../../support/until.ts";
import { Administrator } from "../cluster/administrator.ts";
import { inNetwork, lab, labDefinition, masters } from "../cluster/lab.ts";
import { endProgramsOnInterruption } from "../runner/interruption.ts";
import { print } from "../runner/print.ts";
import { ReleasedHakube } from "../scenarios/operations/released_hakube.ts";
import { onEach } from "../scenarios/operations/running_cluster.ts";
import { assertNothingLost, SteadyClient } from "../scenarios/operations/steady_client.ts";
import { comparedCommit } from "./bench_cluster.ts";
import { ratioGoal } from "./bench_goals.ts";
import { describeMachine } from "./bench_machine.ts";
import { findPrograms } from "./bench_programs.ts";
import { goalsTable, samplesTable } from "./bench_tables.ts";
import { Comparison } from "./goals/comparison.ts";
import { measureInstallation } from "./installations.ts";

/**
 * `deno task bench upgrades [RUNS] [--only current]` installs three masters and two workers in the lab, and measures
 * `status` and three upgrades, while a client reads and writes. The binaries of the last release and of the current code
 * take turns. The default is 3 runs. Needs root, and a clone with the whole history.
 */

const { values: { only }, positionals: [runs = "3"] } = parseArgs({
  args: Deno.args,
  options: { only: { type: "string" } },
  allowPositionals: true,
});

/** The lab does not have to compile these. */
const [first = "", second = "", third = ""] = condaReleases.slice(-3);

/** This gives four to five requests a second. Each starts curl, on the same cores as the nodes that are measured. */
const clientPause = 0.3;

type Versions = readonly [kubernetes: string, etcd: string];

/** `share` is the goal, relative to the last release. */
interface Upgrade {
  readonly name: string;
  readonly share: number;
  readonly versions: Versions;
}

/** Each starts from the versions of the one before. */
const minorUpgrades: readonly Upgrade[] = [
  { name: "minor upgrade", share: 0.6, versions: [second, olderEtcd] },
  { name: "minor upgrade with etcd", share: 0.5, versions: [third, labVersion("etcd")] },
];
const etcdUpgrade: Upgrade = { name: "upgrade of etcd", share: 0.55, versions: [third, newerEtcd] };

const shares = [
  { name: "installation", share: 0.9 },
  { name: "status", share: 0.6 },
  ...minorUpgrades,
  etcdUpgrade,
];

async function measureMinorUpgrades(program: string, command: readonly string[]): Promise<void> {
  await using admin = await Administrator.withFreshMachines();
  const { all, processor } = await install(admin, command, [first, olderEtcd]);
  await comparison.add(`installation, ${program}`, { wall: all, cpu: processor, megabytes: NaN });
  for (const one of minorUpgrades) await upgrade(admin, program, command, one);
}

/** This needs a new cluster. With the last release, etcd 3.7 crashes on one that had 3.5 a few minutes before. */
async function measureEtcdAndStatus(program: string, command: readonly string[]): Promise<void> {
  await using admin = await Administrator.withFreshMachines();
  await install(admin, command, [third, labVersion("etcd")]);
  await upgrade(admin, program, command, etcdUpgrade);
  await settle(command, admin);
  for (let run = 0; run < 5; run++) {
    await comparison.take(`status, ${program}`, [...command, "status"], admin.directory);
  }
}

async function render(
  admin: Administrator,
  command: readonly string[],
  versions: Versions,
): Promise<void> {
  const [kubernetesVersion, etcdVersion] = versions;
  await admin.define(await labDefinition(admin.key, undefined, { kubernetesVersion, etcdVersion }));
  await admin.withProgram(command).succeed("render");
}

async function install(
  admin: Administrator,
  command: readonly string[],
  versions: Versions,
): ReturnType<typeof measureInstallation> {
  const hakube = admin.withProgram(command);
  await render(admin, command, versions);
  const times = await measureInstallation(admin, ["hakube", async () => {
    await hakube.succeed("install", "--accept-new-host-keys");
  }]);
  await print((await hakube.succeed("logs", "--timeline")).stdout);
  await hakube.succeed("kubeconfig", "--output", "kubeconfig");
  return times;
}

async function upgrade(
  admin: Administrator,
  program: string,
  command: readonly string[],
  { name, versions }: Upgrade,
): Promise<void> {
  await settle(command, admin);
  await render(admin, command, versions);
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`, undefined, clientPause);
  await comparison.take(`${name}, ${program}`, [...command, "upgrade", "--yes"], admin.directory);
  const report = await client.stop();
  assertNothingLost(report);
  await print(`${report.failed.length} of ${report.requests} requests failed ${report.failed}`);
}

/** A kubelet that has just seen restarts would delay the next ones, unlike one that has run for months. */
async function settle(command: readonly string[], admin: Administrator): Promise<void> {
  await onEach(masters, "systemctl restart kubelet");
  await until(300, "a healthy cluster", async () => {
    const { code, stdout } = await inNetwork([...command, "status"], { cwd: admin.directory });
    return code === 0 ? await admin.findPodProblem() : stdout;
  });
}

assert.match(runs, /^[1-9]\d*$/, `not a number of runs: ${runs}`);
const { binary, description } = await findPrograms();
assert.ok(binary, "there is no binary; run: deno task compile");
await print(`Measured on ${await describeMachine()}; ${description}.`);
endProgramsOnInterruption();
await lab("build", first, second, third);
await using release = await ReleasedHakube.fromCommit(comparedCommit);
const programs = {
  ...only !== "current" && { [comparedCommit]: await release.compile() },
  ...only !== comparedCommit && { current: binary },
};
const comparison = new Comparison(Number(runs));
for (let run = 0; run < comparison.runs; run++) {
  for (const measure of [measureMinorUpgrades, measureEtcdAndStatus]) {
    for (const [name, command] of Object.entries(programs)) await measure(name, command);
  }
}
const goals = shares.map(({ name, share }) =>
  ratioGoal(`${name} / ${comparedCommit}`, `${name}, current`, `${name}, ${comparedCommit}`, share)
);
await print(`\n${samplesTable(comparison.samples)}\n${goalsTable(goals, comparison.samples)}`);
