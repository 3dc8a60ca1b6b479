import { median } from "../bench/median.ts";
import type { LabResult, Metric } from "./lab_results.ts";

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

/** The section of a suite whose only test is `all`: the outcome of its last run, and a list of its metrics. */
export function metricsSection(results: readonly LabResult[]): string {
  const last = results.findLast(({ id }) => id === "all");
  if (last === undefined) return "Not run.";
  const metrics = Object.entries(last.metrics).map(([name, metric]) =>
    `- ${name}: ${formatMetric([metric])}`
  );
  return [`- result: ${last.ok ? "passed" : "**failed**"}`, ...metrics].join("\n");
}
