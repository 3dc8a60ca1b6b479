import { fileURLToPath } from "node:url";
import { denoRun, handOver } from "../../../scripts/hand_over.ts";
import { endProgramsOnInterruption } from "../runner/interruption.ts";
import { print } from "../runner/print.ts";
import { writeSection } from "../runner/page_sections.ts";
import { benchAddons } from "./addons_bench.ts";
import { presetsVariable } from "./preset_mirror.ts";
import { benchGoals, type BenchPart } from "./bench_goals.ts";
import { describeMachine } from "./bench_machine.ts";
import { type BenchPrograms, findPrograms } from "./bench_programs.ts";
import { goalsTable, samplesTable, samplesTableForUsers } from "./bench_tables.ts";
import { benchIdle } from "./idle_bench.ts";
import { benchInstall } from "./install_bench.ts";
import type { Samples } from "./measure.ts";
import { benchOffline } from "./offline_bench.ts";
import { benchPack } from "./pack_bench.ts";
import { benchRender } from "./render_bench.ts";
import { benchStart } from "./start_bench.ts";
import { benchLimits } from "./limits_bench.ts";

/**
 * `deno task bench [PART...] [--write]` measures hakube and compares it with its targets and with other tools. `--write`
 * updates the tables in `docs/performance.md`. A missed target is not a failure, because other programs on the machine
 * affect every result. `deno task bench SUITE` runs one of the benchmarks with whole clusters.
 */

const page = fileURLToPath(new URL("../../../docs/performance.md", import.meta.url));

const parts: Readonly<Record<BenchPart, (programs: BenchPrograms) => Promise<Samples>>> = {
  start: benchStart,
  render: benchRender,
  install: benchInstall,
  limits: benchLimits,
  pack: benchPack,
  idle: benchIdle,
  offline: benchOffline,
  addons: benchAddons,
};

const partsForUsers: readonly BenchPart[] = ["idle"];

/** Each of these is a program of its own, which gets the rest of the command line. */
const suites = [
  {
    name: "goals",
    words: "[render] [pack] [cluster] [--runs=3]",
    what: "the binary beside plain tools and earlier releases, with the goal of each ratio",
    program: "goals/goals_bench.ts",
  },
  {
    name: "apply",
    words: "[CHANGES] [--only current]",
    what: "a change of one flag of the API servers, beside an earlier release",
    program: "apply_bench.ts",
  },
  {
    name: "upgrades",
    words: "[RUNS] [--only current]",
    what: "an installation, status and three upgrades, beside the last release",
    program: "upgrades_bench.ts",
  },
  {
    name: "scale",
    words: "[NODES...]",
    what: "a master, while more and more nodes without containers join",
    program: "scale_bench.ts",
  },
  {
    name: "profile",
    words: "[commands | transfers]",
    what: "the programs, processor time and round trips of commands, or large transfers",
    program: "profile/profile.ts",
  },
] as const;

const usage = [
  `usage: deno task bench [${Object.keys(parts).join("] [")}] [--write]`,
  "         the named parts, or all; --write updates their tables in docs/performance.md",
  ...suites.flatMap(({ name, words, what }) => [
    `       deno task bench ${name} ${words}`,
    `         ${what}`,
  ]),
].join("\n");

function isPart(word: string): word is BenchPart {
  return Object.hasOwn(parts, word);
}

function chosenParts(words: readonly string[]): readonly BenchPart[] {
  const all = Object.keys(parts);
  if (words.length > 0) return words.filter(isPart);
  return all.filter(isPart).filter((part) => part !== "addons" || Deno.env.has(presetsVariable));
}

if (Deno.args.includes("--help")) {
  await print(usage);
  Deno.exit(0);
}
const suite = suites.find(({ name }) => name === Deno.args[0]);
if (suite !== undefined) {
  const program = `${import.meta.dirname}/${suite.program}`;
  Deno.exit(await handOver(denoRun("tests", program, ...Deno.args.slice(1))));
}
const write = Deno.args.includes("--write");
const words = Deno.args.filter((word) => word !== "--write");
if (!words.every(isPart)) {
  await print(usage);
  Deno.exit(2);
}
const chosen = chosenParts(words);
const programs = await findPrograms();
// The test helpers use this variable to start hakube.
if (programs.binary?.[0] !== undefined) Deno.env.set("HAKUBE_BIN", programs.binary[0]);
const machine = `Measured on ${await describeMachine()}; ${programs.description}.`;
await print(machine);
if (words.length === 0 && !chosen.includes("addons")) {
  await print(`the part addons needs ${presetsVariable}`);
}
endProgramsOnInterruption();
for (const part of chosen) {
  await print(`${part} ...`);
  const samples = await parts[part](programs);
  await print(`\n${samplesTable(samples)}\n${goalsTable(benchGoals[part], samples)}`);
  if (write && partsForUsers.includes(part)) {
    await writeSection(page, part, samplesTableForUsers(samples));
  }
}
