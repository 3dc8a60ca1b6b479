import { median } from "../bench/median.ts";
import { resultsPage, writeSection } from "../lab_runs/page_sections.ts";
import { labScenarios } from "./lab_scenarios.ts";
import type { Metric, Scenario } from "./scenario.ts";
import type { RecordedRun } from "./scenario_record.ts";
import type { SoakRecord, SoakTotals } from "./soak_record.ts";
import { soakSteps } from "./soak_steps.ts";

/** The metrics of the API client, which share one column in this order. */
const clientMetrics = ["failed API requests", "lost writes", "longest time without a response"];

/** Writes both records into `docs/test-results.md`. */
export async function writeScenarioPage(): Promise<void> {
  const read = async (name: string) =>
    JSON.parse(await Deno.readTextFile(new URL(name, import.meta.url)));
  await writeSection(
    resultsPage,
    "operations",
    scenarioSection(await read("scenario_record.json")),
  );
  await writeSection(resultsPage, "soak", soakSection(await read("soak_record.json")));
}

/**
 * Returns a table with one row per scenario, and the cause of each failed run.
 * @param record the last runs of each scenario, oldest first
 */
export function scenarioSection(record: readonly RecordedRun[]): string {
  const runsOf = ({ id }: Scenario) => record.filter(({ scenario }) => scenario === id);
  const failures = labScenarios.flatMap((scenario) => runsOf(scenario).filter(({ ok }) => !ok))
    .map(({ scenario, failure = "**Limit:** the cause is not known." }) =>
      `- \`${scenario}\`. ${failure}`
    );
  return [
    "| scenario | passed | API | other results |",
    "| --- | --- | --- | --- |",
    ...labScenarios.map((scenario) => row(scenario, runsOf(scenario))),
    ...failures.length === 0 ? [] : ["", "Why runs failed:", "", ...new Set(failures)],
  ].join("\n");
}

function row({ id, title }: Scenario, runs: readonly RecordedRun[]): string {
  const metrics = metricsOf(runs);
  const client = clientMetrics.map((name) => metrics.get(name) ?? "–");
  const others = [...metrics].filter(([name]) => !clientMetrics.includes(name));
  const cells = [
    `\`${id}\`: ${title}`,
    outcomeOf(runs),
    clientMetrics.some((name) => metrics.has(name)) ? client.join("; ") : "",
    others.map(([name, text]) => `${name}: ${text}`).join("; "),
  ];
  return `| ${cells.join(" | ")} |`;
}

/** Returns the totals of the soak test. */
export function soakSection({ runs, seconds, steps }: SoakRecord): string {
  if (runs === 0) return "Not run.";
  const results = Object.values(steps);
  const sum = (key: keyof SoakTotals) => results.reduce((total, step) => total + step[key], 0);
  const gap = Math.max(...results.map(({ longestGap }) => longestGap));
  const slowest = soakSteps.find(({ id }) => steps[id]?.longestGap === gap);
  return [
    `- duration: ${(seconds / 3600).toFixed(1)} hours in ${runs} runs`,
    `- operations and faults: ${sum("count")}, of which ${sum("failed")} failed`,
    `- failed API requests: ${sum("failedRequests")} of ${sum("requests")}`,
    `- lost writes: ${sum("lostWrites")}`,
    `- missed watch events: ${sum("missedEvents")}`,
    `- longest time without a response: ${digits(gap)} s (${slowest?.what})`,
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

function outcomeOf(runs: readonly RecordedRun[]): string {
  if (runs.length === 0) return "not run";
  const passed = runs.filter(({ ok }) => ok).length;
  return passed === runs.length ? `${passed} of ${passed}` : `**${passed} of ${runs.length}**`;
}

/** Formats the values of one metric from one or several runs. */
export function formatMetric(values: readonly Metric[]): string {
  const times = values.filter((value) => typeof value === "number").sort((a, b) => a - b);
  const [min, max] = [times[0], times.at(-1)];
  if (min !== undefined && max !== undefined) {
    const range = times.length === 1 ? "" : ` (${digits(min)}–${digits(max)})`;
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
