import { endProgramsOnInterruption } from "../../runner/interruption.ts";
import { print } from "../../runner/print.ts";
import type { Goal } from "../bench_goals.ts";
import { describeMachine } from "../bench_machine.ts";
import { findPrograms } from "../bench_programs.ts";
import { goalsTable, samplesTable } from "../bench_tables.ts";
import { compareCluster } from "./compare_cluster.ts";
import { comparePack } from "./compare_pack.ts";
import { compareRender } from "./compare_render.ts";
import { Comparison } from "./comparison.ts";

/**
 * `deno task bench goals [render] [pack] [cluster] [--runs=3]` measures the binary side by side with plain tools and
 * with earlier releases, and prints each ratio with its goal. It needs root, a lab that is built, and the whole history.
 */

const parts = { render: compareRender, pack: comparePack, cluster: compareCluster };

const runs = /--runs=([1-9]\d*)/.exec(Deno.args.join(" "))?.[1] ?? "3";
const positionals = Deno.args.filter((word) => word !== `--runs=${runs}`);
if (positionals.some((name) => !Object.hasOwn(parts, name))) {
  await print("usage: deno task bench goals [render] [pack] [cluster] [--runs=NUMBER]");
  Deno.exit(2);
}
const { binary, description } = await findPrograms();
if (binary?.[0] === undefined) {
  await print("there is no binary; run: deno task compile");
  Deno.exit(2);
}
Deno.env.set("HAKUBE_BIN", binary[0]);
await print(`Measured on ${await describeMachine()}; ${description}.`);
endProgramsOnInterruption();
const comparison = new Comparison(Number(runs));
const goals: Goal[] = [];
for (const [name, compare] of Object.entries(parts)) {
  if (positionals.length === 0 || positionals.includes(name)) {
    goals.push(...await compare(comparison));
  }
}
await print(`\n${samplesTable(comparison.samples)}\n${goalsTable(goals, comparison.samples)}`);
