import { fileURLToPath } from "node:url";
import { endProgramsOnInterruption } from "../runner/interruption.ts";
import { writeSection } from "../runner/page_sections.ts";
import { benchAddons } from "./addons_bench.ts";
import { presetsVariable } from "./preset_mirror.ts";
import { benchGoals, type BenchPart } from "./bench_goals.ts";
import { describeMachine } from "./bench_machine.ts";
import { type BenchPrograms, findPrograms } from "./bench_programs.ts";
import { goalsTable, samplesTable } from "./bench_tables.ts";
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
 * affect every result.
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

const partsForUsers: readonly BenchPart[] = ["idle", "addons"];

function isPart(word: string): word is BenchPart {
  return Object.hasOwn(parts, word);
}

function chosenParts(words: readonly string[]): readonly BenchPart[] {
  const all = Object.keys(parts);
  if (words.length > 0) return words.filter(isPart);
  return all.filter(isPart).filter((part) => part !== "addons" || Deno.env.has(presetsVariable));
}

async function print(text: string): Promise<void> {
  await Deno.stdout.write(new TextEncoder().encode(`${text}\n`));
}

const write = Deno.args.includes("--write");
const words = Deno.args.filter((word) => word !== "--write");
if (!words.every(isPart)) {
  await print(`usage: deno task bench [${Object.keys(parts).join("] [")}] [--write]`);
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
  const result = samplesTable(samples);
  await print(`\n${result}\n${goalsTable(benchGoals[part], samples)}`);
  if (write && partsForUsers.includes(part)) await writeSection(page, part, result);
}
