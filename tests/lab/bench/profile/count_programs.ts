import assert from "node:assert/strict";
import { LineReader } from "../../../../src/runs/remote_script.ts";
import { markdownTable } from "../bench_tables.ts";

/** What one program has cost for one probe or action. */
interface Cost {
  readonly owner: string;
  readonly program: string;
  readonly started: number;
  readonly seconds: number;
}

/** Watches the whole host during some work. @returns a table with the most expensive probes and actions first */
export async function countPrograms(work: () => Promise<unknown>): Promise<string> {
  const script = `mountpoint --quiet /sys/kernel/debug || mount -t debugfs none /sys/kernel/debug
    exec bpftrace -B line "$0" 'SSH sessions' 2>&1`;
  await using tracer = new Deno.Command("unshare", {
    args: ["--mount", "sh", "-c", script, `${import.meta.dirname}/programs.bt`],
    env: { BPFTRACE_MAP_KEYS_MAX: "30000", BPFTRACE_MAX_MAP_KEYS: "30000" },
    stdout: "piped",
  }).spawn();
  const [output, lines] = [new LineReader(tracer.stdout), [] as string[]];
  while (lines.at(-1) !== "ready") {
    lines.push(await output.line() ?? assert.fail(`bpftrace has not started: ${lines.join("\n")}`));
  }
  await work();
  await new Deno.Command("true", { args: ["end-of-profile"] }).output();
  for (let line; (line = await output.line()) !== undefined;) lines.push(line);
  await tracer.status;
  return costTable(lines.flatMap(parseCost));
}

function parseCost(line: string): Cost[] {
  const [, map, owner, program = "", value] =
    /^@(started|nanoseconds)\[(.*?), (.*)\]: (\d+)/.exec(line) ?? [];
  if (map === undefined) return [];
  const [started, seconds] = map === "started" ? [Number(value), 0] : [0, Number(value) / 1e9];
  return [{ owner: owner || "services, hakube and the rest", program, started, seconds }];
}

function costTable(costs: readonly Cost[]): string {
  const rows = sumsBy("owner", costs).map(({ name, started, seconds, parts }) => {
    const programs = sumsBy("program", parts).slice(0, 6).filter((one) => one.seconds >= 0.05)
      .map((one) => `${one.name} ${one.seconds.toFixed(1)} (${one.started})`);
    return [name, `${started}`, seconds.toFixed(1), programs.join(", ")];
  });
  return markdownTable([
    ["probe or action", "programs", "seconds", "the largest: seconds (starts)"],
    ...rows,
  ]);
}

function sumsBy(key: "owner" | "program", costs: readonly Cost[]) {
  return [...Map.groupBy(costs, (cost) => cost[key])].map(([name, parts]) => ({
    name,
    parts,
    started: parts.reduce((sum, { started }) => sum + started, 0),
    seconds: parts.reduce((sum, { seconds }) => sum + seconds, 0),
  })).sort((one, other) => other.seconds - one.seconds);
}
