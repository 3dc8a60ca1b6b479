import type { Goal } from "./bench_goals.ts";
import { median } from "./median.ts";
import type { Measurement, Samples } from "./measure.ts";

/** Formats an aligned Markdown table. @param rows the header comes first; all columns but the first are numbers */
export function markdownTable(rows: readonly (readonly string[])[]): string {
  const [head = []] = rows;
  const widths = head.map((_, column) =>
    Math.max(3, ...rows.map((row) => (row[column] ?? "").length))
  );
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |\n`;
  const padded = rows.map((row) =>
    line(widths.map((width, column) => {
      const cell = row[column] ?? "";
      return column === 0 ? cell.padEnd(width) : cell.padStart(width);
    }))
  );
  const rule = line(
    widths.map((width, column) => column === 0 ? "-".repeat(width) : `${"-".repeat(width - 1)}:`),
  );
  return [padded[0], rule, ...padded.slice(1)].join("");
}

/** Formats a number with three significant digits and at most three decimal places. */
function formatNumber(number: number): string {
  return number.toFixed(number < 0.1 ? 3 : number < 10 ? 2 : number < 100 ? 1 : 0);
}

/** Formats all measurements: medians, the range of the time, and the highest memory use. */
export function samplesTable(samples: Samples): string {
  return markdownTable(sampleRows(samples));
}

/** Formats the same table for the manual, which leaves the number of runs to the page on benchmarks. */
export function samplesTableForUsers(samples: Samples): string {
  return markdownTable(sampleRows(samples).map(([name = "", _runs, ...rest]) => [name, ...rest]));
}

function sampleRows(samples: Samples): string[][] {
  const rows = [...samples].map(([name, measurements]) => {
    const of = (key: keyof Measurement) => measurements.map((one) => one[key]);
    const wall = of("wall");
    const known = (key: keyof Measurement, text: string) => of(key).some(isNaN) ? "–" : text;
    return [
      name,
      String(measurements.length),
      `${formatNumber(median(wall))} s`,
      wall.length > 1
        ? `${formatNumber(Math.min(...wall))}–${formatNumber(Math.max(...wall))} s`
        : "–",
      known("cpu", `${formatNumber(median(of("cpu")))} s`),
      known("megabytes", `${Math.max(...of("megabytes")).toFixed(0)} MB`),
    ];
  });
  return [["command", "runs", "time", "range", "CPU time", "memory"], ...rows];
}

/** The result of a goal. */
export type Verdict = "met" | "missed" | "not measured";

/**
 * Compares the measurements with the goals. The ratio is at most 1 if a goal is met.
 */
export function goalsTable(goals: readonly Goal[], samples: Samples): string {
  const rows = goals.map((goal) => {
    const { what, unit, atMost, atLeast } = goal;
    const limit = atMost === undefined ? `≥ ${atLeast} ${unit}` : `≤ ${atMost} ${unit}`;
    const measured = goal.measured(samples);
    if (measured === undefined) return [what, "–", limit, "–", "not measured" satisfies Verdict];
    const ratio = atMost === undefined ? (atLeast ?? NaN) / measured : measured / atMost;
    const verdict: Verdict = ratio <= 1 ? "met" : "missed";
    return [what, `${formatNumber(measured)} ${unit}`, limit, formatNumber(ratio), verdict];
  });
  return markdownTable([["goal", "measured", "target", "ratio", "result"], ...rows]);
}
