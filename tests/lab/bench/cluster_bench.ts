import { parseArgs } from "node:util";
import { Administrator } from "../cluster/administrator.ts";
import { endProgramsOnInterruption } from "../runner/interruption.ts";
import { clusterShares, ratioGoal } from "./bench_goals.ts";
import { goalsTable, samplesOfTimes } from "./bench_tables.ts";
import {
  installWithHakube,
  installWithScript,
  limitDownloads,
  measureInstallation,
  type Times,
} from "./installations.ts";
import { median } from "./median.ts";

/**
 * `deno task bench:cluster [RUNS] [--mbit 50] [--only hakube|manually]` measures how long it takes to install a
 * cluster with three masters and two workers. It compares `hakube render` and `install` with a plain script that uses
 * ssh (`by_hand/install.sh`). The two take turns, each time on fresh machines in the lab. Finally, it prints the timelines of
 * hakube's fastest and slowest run. The default is 3 runs. With `--mbit`, each node downloads at most that many Mbit/s.
 * Needs root, and a lab that is already built.
 *
 * The time starts when the machines accept SSH. Both clusters have the same nodes, etcd, pod network and pods, a load
 * balancer on each node, the same settings of the kubelets, an audit log, and encrypted Secrets.
 */

const { values: { only, mbit }, positionals: [runs = "3"] } = parseArgs({
  args: Deno.args,
  options: { only: { type: "string" }, mbit: { type: "string" } },
  allowPositionals: true,
});

const installers = [
  ["manually", installWithScript] as const,
  ["hakube", installWithHakube] as const,
].filter(([name]) => only === undefined || name === only);

function table(results: ReadonlyMap<string, readonly Times[]>): string {
  const labels = { ready: "all nodes Ready", all: "all pods Running", processor: "processor time" };
  const rows = (["ready", "all", "processor"] as const).map((what) => {
    const [hand = [], own = []] = ["manually", "hakube"].map((name) =>
      (results.get(name) ?? []).map((times) => times[what])
    );
    const cells = (times: readonly number[]) =>
      `${times.map((time) => time.toFixed(1)).join(" ")} (${median(times).toFixed(1)})`;
    const ratio = (median(own) / median(hand)).toFixed(2);
    return `| ${labels[what]} | ${cells(hand)} | ${cells(own)} | ${ratio} |`;
  });
  return [
    "| seconds (median) | plain script | hakube | ratio |",
    "| --- | --- | --- | --- |",
    ...rows,
    "",
  ].join("\n");
}

async function print(text: string): Promise<void> {
  await Deno.stdout.write(new TextEncoder().encode(text));
}

const results = new Map<string, Times[]>(installers.map(([name]) => [name, []]));
endProgramsOnInterruption();
for (let run = 0; run < Number(runs); run++) {
  for (const installer of installers) {
    await using admin = await Administrator.withFreshMachines();
    if (mbit !== undefined) await limitDownloads(mbit);
    const times = await measureInstallation(admin, installer);
    results.get(installer[0])?.push(times);
    await print(
      `${installer[0]}: Ready ${times.ready.toFixed(1)} s, all ${
        times.all.toFixed(1)
      } s, processor ${times.processor.toFixed(0)} s\n`,
    );
  }
}
await print(`\n${mbit === undefined ? "no limit" : `${mbit} Mbit/s`} for each node's downloads\n`);
await print(table(results));
const what = "all pods Running, relative to the plain script";
const samples = samplesOfTimes(
  [...results].flatMap(([name, runs]) => runs.map(({ all }) => [name, all] as const)),
);
await print(
  `\n${goalsTable([ratioGoal(what, "hakube", "manually", clusterShares.installation)], samples)}`,
);
const own = (results.get("hakube") ?? []).toSorted((one, other) => one.ready - other.ready);
const extremes = own.filter((_, index) => index === 0 || index === own.length - 1);
for (const { ready, steps } of extremes) {
  await print(`\nhakube: Ready ${ready.toFixed(1)} s\n${steps}`);
}
