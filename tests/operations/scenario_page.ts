import { fileURLToPath } from "node:url";
import { median } from "../bench/median.ts";
import { outputOf } from "../run_program.ts";
import { labScenarios } from "./lab_scenarios.ts";
import type { Metric, Scenario } from "./scenario.ts";
import type { RecordedRun } from "./scenario_record.ts";
import type { SoakRecord, SoakTotals } from "./soak_record.ts";
import { soakSteps } from "./soak_steps.ts";

/** Writes `docs/operations.md` from both records. */
export async function writeScenarioPage(): Promise<void> {
  const read = async (name: string) =>
    JSON.parse(await Deno.readTextFile(new URL(name, import.meta.url)));
  const page = fileURLToPath(new URL("../../docs/operations.md", import.meta.url));
  const text = scenarioPage(await read("scenario_record.json"), await read("soak_record.json"));
  await Deno.writeTextFile(page, text);
  await outputOf([Deno.execPath(), "fmt", "--quiet", page]);
}

/**
 * Returns the text of `docs/operations.md`.
 * @param record the last runs of each scenario, oldest first
 */
export function scenarioPage(record: readonly RecordedRun[], soak: SoakRecord): string {
  const lines = [
    "# Test results: upgrades, replacements, backups and drills",
    "",
    "How long does an upgrade take? Does the API stay available while you replace a master? This page has",
    "the results of the last three test runs for each operation on a running cluster.",
    "",
    "- Times are medians, with the shortest and longest time in parentheses.",
    "- Failed requests are added up. Failed runs do not count, unless all runs failed.",
    "- The clusters run in containers on one Debian 12 host. Times on your machines will differ. Some runs",
    "  failed because this host was also busy with other work.",
    "- Before 2026-12-25, the client compared each write only with the next read, so it could miss a later loss. This",
    "  includes the first 3.1 hours of the soak test. Now a write succeeds only if the previous one is still there.",
    "- In most tests, a power cut kills all processes, and the host's kernel closes their connections. Clients notice a real",
    "  power cut later. `local-load-balancer` and `cilium` unplug the cable first, so the connections hang.",
    "",
    "To repeat a test, run `deno task test:operations NAME`. Most take two to ten minutes.",
    "",
    ...soakSection(soak),
    ...labScenarios.flatMap((scenario) => section(scenario, record)),
  ];
  return lines.join("\n");
}

function section({ id, title, what }: Scenario, record: readonly RecordedRun[]): string[] {
  const runs = record.filter(({ scenario }) => scenario === id);
  const metrics = metricsOf(runs);
  return [
    `## ${title}`,
    "",
    `${what}.`,
    "",
    `\`${id}\`: ${outcomeOf(runs)}`,
    "",
    ...metrics.map(([name, text]) => `- ${name}: ${text}`),
    ...metrics.length > 0 ? [""] : [],
  ];
}

function soakSection({ runs, date, seconds, steps }: SoakRecord): string[] {
  const results = Object.values(steps);
  const sum = (key: keyof SoakTotals) => results.reduce((total, step) => total + step[key], 0);
  const hours = (seconds / 3600).toFixed(1);
  return [
    "## Soak test: hours of operations and faults",
    "",
    "Each run installs a new cluster. Every few minutes, hakube changes it, or a node has a fault. In the meantime, a",
    "client writes, reads and watches. After each step, `hakube verify` must pass, and the client must have seen all",
    "its writes. To repeat this test, run `deno task test:soak --minutes=60`.",
    "",
    "A run upgrades its cluster at most once, because hakube refuses to go back to an older version.",
    "",
    runs === 0 ? "Not run." : `${hours} hours in ${runs} runs. Last run: ${date}.`,
    "",
    ...runs === 0 ? [] : [
      `- operations and faults: ${sum("count")}, of which ${sum("failed")} failed`,
      // The client writes and reads in turn.
      `- writes: about ${Math.round(sum("requests") / 2)}, and as many reads`,
      `- failed API requests: ${sum("failedRequests")} of ${sum("requests")}`,
      `- lost writes: ${sum("lostWrites")}`,
      `- missed watch events: ${sum("missedEvents")}`,
      "",
      "How often each step ran, its failed API requests, and the longest time without a response:",
      "",
      ...soakSteps.flatMap(({ id, what }) => {
        const step = steps[id];
        if (step === undefined) return [];
        const { count, failedRequests, requests, longestGap } = step;
        return `- ${what}: ${count}; ${failedRequests} of ${requests}; ${digits(longestGap)} s`;
      }),
      "",
    ],
  ];
}

/** The metrics of the last run, combined over all successful runs. If there are none, over the failed ones. */
function metricsOf(runs: readonly RecordedRun[]): (readonly [name: string, text: string])[] {
  const used = runs.some(({ ok }) => ok) ? runs.filter(({ ok }) => ok) : runs;
  return Object.keys(runs.at(-1)?.metrics ?? {}).map((name) => {
    const values = used.map(({ metrics }) => metrics[name]).filter((value) => value !== undefined);
    return [name, formatMetric(values)];
  });
}

function outcomeOf(runs: readonly RecordedRun[]): string {
  const last = runs.at(-1);
  if (last === undefined) return "Not run.";
  const failed = runs.filter(({ ok }) => !ok).length;
  const outcome = failed === 0
    ? `${runs.length} of ${runs.length} runs passed`
    : `**${failed} of ${runs.length} runs failed**`;
  const duration = formatMetric(runs.map(({ seconds }) => seconds));
  return `${outcome}. Duration: ${duration}. Last run: ${last.date}.`;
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
