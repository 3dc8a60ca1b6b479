import { selectNodes } from "../../../cluster/select_nodes.ts";
import {
  installationId,
  newestInstallation,
  readRuns,
  type RunTimeline,
  secondsBetween,
  slowestSteps,
  type Span,
} from "../../../cluster/timeline.ts";
import { PreconditionError } from "../../../errors.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { safe } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import { printDocument, type Terminal, warn } from "../../output/terminal.ts";
import { cutLine, lineWidth, padText, span } from "../../progress/live_screen.ts";
import { openFiles } from "../../session/open_files.ts";
import { reachNodes, visitNodes } from "../../session/reach_nodes.ts";
import type { timelineDocument } from "./logs_documents.ts";
import type { LogsOptions } from "./run_logs.ts";

/** Used when the output is not a terminal. */
const defaultColumns = 100;

/**
 * `hakube logs --timeline`: load, log in, read the journals of the last command, draw them on one time scale.
 * Nodes without a journal are skipped with a warning.
 * @returns the exit code: 5 when a node is unreachable, 7 when one has no runs
 */
export async function runTimeline(
  path: string,
  names: readonly string[],
  options: LogsOptions,
  context: CommandContext,
): Promise<number> {
  const { ports: { clock }, terminal } = context;
  const { spec } = await openFiles(path, options, context);
  const nodes = selectNodes(spec, names);
  await using access = await reachNodes(spec, nodes, options, context);
  const { results: runs, failed: skipped, exitCode } = await visitNodes(
    nodes,
    access,
    async (node, open) => {
      const runs = await readRuns({ node, open, clock });
      if (runs.length === 0) throw new PreconditionError("no runs yet");
      return runs;
    },
  );

  if (options.json) {
    printDocument<typeof timelineDocument>(terminal, timelineFields(runs, skipped));
  } else {
    printTimeline(runs, skipped, terminal);
  }
  return exitCode;
}

/** A node without a timeline. */
export interface SkippedNode {
  readonly node: string;
  readonly reason: string;
}

function printTimeline(
  runs: readonly RunTimeline[],
  skipped: readonly SkippedNode[],
  terminal: Terminal,
): void {
  for (const { node, reason } of skipped) warn(terminal, `${node}: ${reason}`);
  const drawn = newestInstallation(runs);
  const others = new Set(runs.filter((run) => !drawn.includes(run)).map(({ node }) => node));
  if (others.size > 0) {
    terminal.err(
      safe`not shown, because their last run belongs to an earlier command: ${
        [...others].join(", ")
      }\n`,
    );
  }
  const columns = terminal.window()?.columns ?? defaultColumns;
  for (const line of timelineChart(drawn, columns)) terminal.out(safe`${line}\n`);
}

/** With more runs, the chart has one line per run and omits the steps. `--json` always has them. */
const maxRunsWithSteps = 12;

/** Length of the list of slowest steps. */
const maxSlowestSteps = 5;

/** Columns to the right of the bars: start, duration and result. */
const figureColumns = 8 + 10 + 13;

/** Narrower bars would be useless, so the lines are cut instead. */
const minBarColumns = 10;

/** One line of the chart: a run or one of its steps. */
interface Row extends Span {
  readonly label: string;
  readonly result: string;
  readonly bar: string;
}

/** Maps time to columns. */
interface Scale extends Span {
  readonly columns: number;
}

/**
 * Draws the runs of one command on a time scale, with one bar per step.
 * @param columns width of the chart
 * @returns the lines; none when there are no runs
 */
export function timelineChart(runs: readonly RunTimeline[], columns: number): string[] {
  const [first] = runs;
  if (first === undefined) return [];
  const rows = runs.flatMap((run) => chartRows(run, runs.length <= maxRunsWithSteps));
  const labels = Math.max(...rows.map(({ label }) => lineWidth([span(label)])));
  const scale = {
    begin: new Date(Math.min(...runs.map(({ begin }) => begin.getTime()))),
    end: new Date(Math.max(...runs.map(({ end }) => end.getTime()))),
    columns: Math.max(minBarColumns, columns - labels - 2 - figureColumns),
  };
  const lines = [
    `command ${installationId(first.runId)}, started ${scale.begin.toISOString()}`,
    "",
    `${" ".repeat(labels)}  ${axis(scale)}${heading}`,
    ...rows.map((row) =>
      `${padText(row.label, labels)}  ${bar(row, scale)}${figuresText(row, scale)}`
    ),
    "",
    ...summary(runs, scale),
  ];
  return lines.map((line) =>
    cutLine([span(line)], columns).map(({ text }) => text).join("").trimEnd()
  );
}

const heading = `${"start".padStart(8)}${"duration".padStart(10)}`;

function chartRows(run: RunTimeline, withSteps: boolean): Row[] {
  const row = {
    begin: run.begin,
    end: run.end,
    label: runLabel(run),
    bar: "─",
    result: run.result,
  };
  if (!withSteps) return [row];
  return [row, ...run.steps.map((step) => ({ ...step, label: `  ${step.name}`, bar: "█" }))];
}

function runLabel({ node, phase }: Pick<RunTimeline, "node" | "phase">): string {
  return phase === "node" ? node : `${node} (${phase})`;
}

/** Every bar has at least one column, so that short steps stay visible. */
function bar({ begin, end, bar }: Row, scale: Scale): string {
  const at = (time: Date) =>
    secondsBetween(scale.begin, time) / scaleSeconds(scale) * scale.columns;
  const from = Math.min(Math.floor(at(begin)), scale.columns - 1);
  const length = Math.max(1, Math.round(at(end)) - from);
  return padText(" ".repeat(from) + bar.repeat(length), scale.columns);
}

function figuresText({ begin, end, result }: Row, scale: Scale): string {
  const seconds = (number: number) => number.toFixed(1);
  const offset = `+${seconds(secondsBetween(scale.begin, begin))}`.padStart(8);
  return `${offset}${`${seconds(secondsBetween(begin, end))} s`.padStart(10)}  ${result}`;
}

/** The labels of the scale: both ends, and the middle if there is room. */
function axis(scale: Scale): string {
  const end = `${scaleSeconds(scale).toFixed(0)} s`;
  const middle = `${(scaleSeconds(scale) / 2).toFixed(0)} s`;
  const half = Math.floor(scale.columns / 2);
  const left = padText("0 s", half) + middle;
  return left.length + 1 + end.length > scale.columns
    ? padText("0 s", scale.columns - end.length) + end
    : padText(left, scale.columns - end.length) + end;
}

/** Length in seconds, never zero. */
function scaleSeconds({ begin, end }: Scale): number {
  return Math.max(secondsBetween(begin, end), 0.001);
}

function summary(runs: readonly RunTimeline[], scale: Scale): string[] {
  const last = runs.filter(({ phase }) => phase === "node")
    .toSorted((one, other) => one.end.getTime() - other.end.getTime()).at(-1);
  const offset = last === undefined ? "" : secondsBetween(scale.begin, last.end).toFixed(1);
  const lastNode = last === undefined ? "" : `; last node to finish: ${last.node} at +${offset}`;
  const slowest = slowestSteps(runs).slice(0, maxSlowestSteps);
  const nameColumns = Math.max(16, ...slowest.map(({ name }) => name.length));
  const steps = slowest.map((step) => {
    const { name, longest, median, nodes } = step;
    const seconds = `${longest.toFixed(1)} s`.padStart(9);
    const time = `  ${name.padEnd(nameColumns)}${seconds} on ${runLabel(step)}`;
    return nodes > 1 ? `${time}, median of ${nodes} nodes: ${median.toFixed(1)} s` : time;
  });
  return [`total: ${scaleSeconds(scale).toFixed(1)} s${lastNode}`, "slowest steps:", ...steps];
}

/** The timeline as JSON. Times are by the clock of this machine. */
export function timelineFields(
  runs: readonly RunTimeline[],
  skipped: readonly SkippedNode[],
): DocumentFields<typeof timelineDocument> {
  return {
    kind: "Timeline",
    runs: runs.map((run) => ({
      ...run,
      ...spanFields(run),
      steps: run.steps.map((step) => ({ ...step, ...spanFields(step) })),
    })),
    skipped,
  };
}

function spanFields({ begin, end }: Span): { begin: string; end: string } {
  return { begin: begin.toISOString(), end: end.toISOString() };
}
