import { formatMetric } from "../../runner/format_metric.ts";
import type { LabResult } from "../../runner/lab_results.ts";
import { labScenarios } from "./lab_scenarios.ts";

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
  "1ec70985": "0.3.0",
  "5c4b18c6": "0.4.0",
};
const releaseCommit = new RegExp(Object.keys(releaseNames).join("|"));

/** A scenario with its recorded runs, oldest first. */
interface Result {
  readonly id: string;
  readonly title: string;
  readonly runs: readonly LabResult[];
}

/** Users care about these metrics. The others are mostly times, which only say something about the lab. */
const outageMetric = /outage|unstable|\bhang|\bfail|longest time|heartbeat/;

/**
 * Returns the outcome of each scenario, and the outages.
 * @param record the runs of each scenario, oldest first
 */
export function scenarioSection(record: readonly LabResult[]): string {
  const results = resultsOf(record);
  return [
    table(["scenario", "name", "last run", "runs that passed"], results.map(outcomeRow)),
    "### The API during an operation",
    table(["scenario", ...clientMetrics], results.flatMap(clientRows)),
    "### Outages",
    measurements(results, true),
  ].join("\n\n");
}

/** Returns the other measurements, for contributors. */
export function timingsSection(record: readonly LabResult[]): string {
  return measurements(resultsOf(record), false);
}

function resultsOf(record: readonly LabResult[]): Result[] {
  return labScenarios.map(({ id, title }): Result => ({
    id,
    title: title.replace(releaseCommit, (commit) => releaseNames[commit] ?? commit),
    runs: record.filter((result) => result.id === id),
  }));
}

function measurements(results: readonly Result[], areOutages: boolean): string {
  return table(
    ["scenario", "what is measured", "result"],
    results.flatMap((one) => measurementRows(one, areOutages)),
  );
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

function clientRows({ title, runs }: Result): string[][] {
  const metrics = metricsOf(runs);
  if (!clientMetrics.some((name) => metrics.has(name))) return [];
  return [[title, ...clientMetrics.map((name) => metrics.get(name) ?? "not measured")]];
}

/** Leaves out what a scenario measures of an earlier release, for comparison. */
function measurementRows({ title, runs }: Result, areOutages: boolean): string[][] {
  return [...metricsOf(runs)]
    .filter(([name]) => !clientMetrics.includes(name) && !releaseCommit.test(name))
    .filter(([name]) => outageMetric.test(name) === areOutages)
    .map(([name, text], index) => [index === 0 ? title : "", name, text]);
}

/** The metrics of the last run, combined over all successful runs. If there are none, over the failed ones. */
function metricsOf(runs: readonly LabResult[]): Map<string, string> {
  const used = runs.some(({ ok }) => ok) ? runs.filter(({ ok }) => ok) : runs;
  return new Map(
    Object.keys(used.at(-1)?.metrics ?? {}).map((name) => {
      const values = used.map(({ metrics }) => metrics[name]);
      return [name, formatMetric(values.filter((value) => value !== undefined))];
    }),
  );
}
