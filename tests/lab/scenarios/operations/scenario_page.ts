import { median } from "../../bench/median.ts";
import { resultsPage, writeSection } from "../../runner/page_sections.ts";
import { labScenarios } from "./lab_scenarios.ts";
import type { Metric } from "./scenario.ts";
import { limitOf, type RecordedRun } from "./scenario_record.ts";
import { soakChecksum, type SoakRecord, type SoakTotals } from "./soak_record.ts";
import { soakSteps } from "./soak_steps.ts";

/** The metrics of the API client, which have a table of their own with these columns. */
const clientMetrics = [
  "failed API requests",
  "lost writes",
  "missed watch events",
  "longest time without a response",
];

/** Scenarios name a release by its commit, but users know it by its version. */
const releaseNames: Readonly<Record<string, string>> = {
  "950bc4c": "the first build of 0.1.0",
  "efc52e53": "the second build of 0.1.0",
  "32fa728d": "0.2.0",
};
const releaseCommit = new RegExp(Object.keys(releaseNames).join("|"));

/** Writes both records into `docs/test-results.md`. */
export async function writeScenarioPage(): Promise<void> {
  const read = async (name: string) =>
    JSON.parse(await Deno.readTextFile(new URL(name, import.meta.url)));
  await writeSection(
    resultsPage,
    "operations",
    scenarioSection(await read("scenario_record.json")),
  );
  const soak = soakSection(await read("soak_record.json"), await soakChecksum());
  await writeSection(resultsPage, "soak", soak);
}

/** A scenario with its recorded runs, oldest first. */
interface Result {
  readonly id: string;
  readonly title: string;
  readonly runs: readonly RecordedRun[];
}

/**
 * Returns the outcome of each scenario, the failures that are still limits, and the measurements.
 * @param record the last runs of each scenario, oldest first
 */
export function scenarioSection(record: readonly RecordedRun[]): string {
  const results = labScenarios.map(({ id, title }): Result => ({
    id,
    title: title.replace(releaseCommit, (commit) => releaseNames[commit] ?? commit),
    runs: record.filter(({ scenario }) => scenario === id),
  }));
  const limits = [...new Set(results.flatMap(limitLines))];
  return [
    table(["scenario", "name", "last run", "runs that passed"], results.map(outcomeRow)),
    ...limits.length === 0 ? [] : ["### Failures that are not resolved", limits.join("\n")],
    "### The API during an operation",
    table(["scenario", ...clientMetrics], results.flatMap(clientRows)),
    "### Measurements",
    table(["scenario", "what is measured", "result"], results.flatMap(measurementRows)),
  ].join("\n\n");
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");
}

function outcomeRow({ id, title, runs }: Result): string[] {
  const name = releaseCommit.test(id) ? "`from-COMMIT`" : `\`${id}\``;
  const last = runs.at(-1);
  if (last === undefined) return [title, name, "not run", ""];
  const passed = runs.filter(({ ok }) => ok).length;
  return [title, name, last.ok ? "passed" : "**failed**", `${passed} of ${runs.length}`];
}

function limitLines({ title, runs }: Result): string[] {
  return runs.flatMap((run) => limitOf(run) ?? []).map((limit) => `- **${title}:** ${limit}`);
}

function clientRows({ title, runs }: Result): string[][] {
  const metrics = metricsOf(runs);
  if (!clientMetrics.some((name) => metrics.has(name))) return [];
  return [[title, ...clientMetrics.map((name) => metrics.get(name) ?? "not measured")]];
}

/** Leaves out what a scenario measures of an earlier release, for comparison. */
function measurementRows({ title, runs }: Result): string[][] {
  return [...metricsOf(runs)]
    .filter(([name]) => !clientMetrics.includes(name) && !releaseCommit.test(name))
    .map(([name, text], index) => [index === 0 ? title : "", name, text]);
}

/** Returns the totals of the soak test, and says whether they are for the current code. */
export function soakSection(
  { code, runs, seconds, steps }: SoakRecord,
  currentCode: string,
): string {
  if (runs === 0) return "Not run.";
  const results = Object.values(steps);
  const sum = (key: keyof SoakTotals) => results.reduce((total, step) => total + step[key], 0);
  const gap = Math.max(...results.map(({ longestGap }) => longestGap));
  const slowest = soakSteps.find(({ id }) => steps[id]?.longestGap === gap);
  const notRun = soakSteps.filter(({ id }) => steps[id] === undefined).map(({ what }) => what);
  return [
    `These results are for ${code === currentCode ? "this" : "older"} code:`,
    "",
    `- duration: ${(seconds / 3600).toFixed(1)} hours in ${runs} ${runs === 1 ? "run" : "runs"}`,
    `- operations and faults: ${sum("count")}, of which ${sum("failed")} failed`,
    `- failed API requests: ${sum("failedRequests")} of ${sum("requests")}`,
    `- lost writes: ${sum("lostWrites")}`,
    `- missed watch events: ${sum("missedEvents")}`,
    `- longest time without a response: ${digits(gap)} s (${slowest?.what})`,
    ...notRun.length === 0 ? [] : [`- steps that did not run: ${notRun.join("; ")}`],
  ].join("\n");
}

/** The metrics of the last run, combined over all successful runs. If there are none, over the failed ones. */
function metricsOf(runs: readonly RecordedRun[]): Map<string, string> {
  const used = runs.some(({ ok }) => ok) ? runs.filter(({ ok }) => ok) : runs;
  return new Map(
    Object.keys(used.at(-1)?.metrics ?? {}).map((name) => {
      const values = used.map(({ metrics }) => metrics[name]);
      return [name, formatMetric(values.filter((value) => value !== undefined))];
    }),
  );
}

/** Formats the values of one metric from one or several runs. */
export function formatMetric(values: readonly Metric[]): string {
  const times = values.filter((value) => typeof value === "number").sort((a, b) => a - b);
  const [min, max] = [times[0], times.at(-1)];
  if (min !== undefined && max !== undefined) {
    const range = times.length === 1 ? "" : ` (${digits(min)} to ${digits(max)} s)`;
    return `${digits(median(times))} s${range}`;
  }
  const failures = values.filter((value) => typeof value === "object");
  if (failures.length > 0) {
    const sum = (key: "failed" | "of") => failures.reduce((total, value) => total + value[key], 0);
    return `${sum("failed")} of ${sum("of")}`;
  }
  return String(values.at(-1) ?? "none");
}

function digits(seconds: number): string {
  return seconds.toFixed(seconds < 10 ? 1 : 0);
}

if (import.meta.main) await writeScenarioPage();
