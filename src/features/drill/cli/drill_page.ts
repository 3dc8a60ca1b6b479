import type { PageTemplate } from "../../../assets/page_template.ts";
import { formatCount } from "../../../text.ts";
import {
  type DrillReport,
  type MasterDrillReport,
  slowestReconnects,
  type Timeline,
} from "../drill_report.ts";
import { hakubeVersion } from "../../../version.ts";

/** Renders the report as a single HTML file that loads nothing, so it can be sent by email. */
export function drillPage(report: DrillReport, template: PageTemplate): string {
  const { clusterName, startedAt, maxSeconds, masters, problems, passed } = report;
  // All timelines have the same scale, so that they can be compared.
  const seconds = Math.max(1, ...masters.map(timelineEnd));
  return template({
    clusterName,
    passed,
    problems,
    maxSeconds,
    verdict: passed
      ? `Passed: after the loss of any master, the API recovers within ${maxSeconds} s and no write is lost.`
      : "Failed",
    startedAt: startedAt.replace(/^([^T]*)T(\d\d:\d\d).*$/, "$1, $2 UTC"),
    figures: keyFigures(report),
    rows: masters.map(tableRow),
    timelines: masters.map((each) => ({
      master: each.master,
      summary: masterSummary(each),
      // The wide drawing would be unreadable on a phone.
      pictures: [
        { look: "wide", ...timelinePicture(each.timeline, { width: 1000, seconds, maxSeconds }) },
        { look: "narrow", ...timelinePicture(each.timeline, { width: 400, seconds, maxSeconds }) },
      ],
    })),
    version: hakubeVersion,
  });
}

function keyFigures({ masters, maxSeconds }: DrillReport): object[] {
  const max = (value: (report: MasterDrillReport) => number) => Math.max(0, ...masters.map(value));
  const sum = (value: (report: MasterDrillReport) => number) =>
    masters.reduce((total, report) => total + value(report), 0);
  const unstable = max(({ unstableSeconds, rejoinOutageSeconds }) =>
    Math.max(unstableSeconds, rejoinOutageSeconds)
  );
  const lost = sum((report) => report.lost.length);
  return [
    { name: "longest API outage", value: secondsText(max((report) => report.outageSeconds)) },
    { name: "longest unstable time", value: secondsText(unstable), isBad: unstable > maxSeconds },
    ...slowestReconnects(masters).map(({ client, seconds }) => ({
      name: `${client} connections hung for`,
      value: secondsText(seconds),
      isBad: seconds > maxSeconds,
    })),
    {
      name: "failed writes",
      value: `${sum(({ failed }) => failed)} of ${sum(({ writes }) => writes)}`,
    },
    { name: "lost writes", value: `${lost}`, isBad: lost > 0 },
  ];
}

function tableRow(report: MasterDrillReport): object {
  const { master, observer, outageSeconds, unstableSeconds, rejoinOutageSeconds } = report;
  return {
    master,
    observer,
    outage: secondsText(outageSeconds),
    unstable: secondsText(unstableSeconds),
    rejoinOutage: secondsText(rejoinOutageSeconds),
    writes: report.writes,
    failed: report.failed,
    lost: report.lost.length,
  };
}

function masterSummary({ observer, outageSeconds, failed }: MasterDrillReport): string {
  const result = failed === 0
    ? "no write failed"
    : `the longest outage was ${secondsText(outageSeconds)}, and ${
      formatCount(failed, "write")
    } failed`;
  return `Observed from ${observer}: ${result}.`;
}

function secondsText(seconds: number): string {
  return `${seconds.toFixed(1)} s`;
}

function timelineEnd({ timeline: { restored, writes } }: MasterDrillReport): number {
  return Math.max(restored, ...writes.map(({ at, seconds }) => at + seconds));
}

/** A drawing in pixels. Each `look` is a class in `templates/style/drill.css`. */
export interface TimelinePicture {
  readonly width: number;
  readonly height: number;
  readonly rects: readonly TimelineRect[];
  readonly paths: readonly { readonly look: string; readonly d: string }[];
  readonly texts: readonly TimelineText[];
}

interface TimelineRect {
  readonly look: "away" | "ok" | "failed";
  readonly x: string;
  readonly y: number;
  readonly width: string;
  readonly height: number;
  /** Tooltip. */
  readonly title?: string;
}

interface TimelineText {
  readonly x: string;
  readonly y: number;
  readonly text: string;
  readonly anchor: "start" | "middle" | "end";
}

/** Consecutive writes with the same result. */
interface WriteGroup {
  readonly ok: boolean;
  readonly start: number;
  readonly end: number;
  readonly writes: number;
}

/** The bar with the writes. Captions are above it, the time axis is below. */
const bar = { top: 22, height: 26 };
const height = 74;

/** Minimum distance between two labels on the time axis. */
const minTickDistance = 70;

/**
 * Draws the writes while a master was stopped.
 * @param scale the width, the seconds that it represents, and how long writes may fail
 */
export function timelinePicture(
  { stopping, restored, writes }: Timeline,
  { width, seconds, maxSeconds }: {
    readonly width: number;
    readonly seconds: number;
    readonly maxSeconds: number;
  },
): TimelinePicture {
  const x = (at: number) => at / seconds * width;
  const stopped: TimelineRect = {
    look: "away",
    x: x(stopping).toFixed(1),
    y: 0,
    width: x(restored - stopping).toFixed(1),
    height: bar.top + bar.height + 6,
  };
  const groups = groupWrites(writes).map((group): TimelineRect => ({
    look: group.ok ? "ok" : "failed",
    x: x(group.start).toFixed(1),
    y: bar.top,
    // Very short groups must be visible, too.
    width: Math.max(2, x(group.end - group.start)).toFixed(1),
    height: bar.height,
    title: groupTitle(group),
  }));
  const firstFailed = writes.find(({ ok, at }) => !ok && at >= stopping);
  return {
    width,
    height,
    rects: [stopped, ...groups],
    paths: firstFailed === undefined ? [] : limitLine(x(firstFailed.at + maxSeconds), width),
    texts: [
      { x: (x(stopping) + 8).toFixed(1), y: 15, text: "stopped", anchor: "start" },
      { x: (x(restored) + 8).toFixed(1), y: 15, text: "started again", anchor: "start" },
      ...timeAxis(width, seconds),
    ],
  };
}

/** Draws the time by which writes have to succeed again. */
function limitLine(at: number, width: number): TimelinePicture["paths"] {
  if (at > width) return [];
  const x = at.toFixed(1);
  return [{ look: "limit", d: `M${x} ${bar.top - 4}V${bar.top + bar.height + 4}` }];
}

function groupWrites(writes: Timeline["writes"]): WriteGroup[] {
  const groups: WriteGroup[] = [];
  for (const { at, seconds, ok } of writes) {
    const last = groups.at(-1);
    if (last?.ok === ok) {
      groups[groups.length - 1] = { ...last, end: at + seconds, writes: last.writes + 1 };
      continue;
    }
    // The time between two writes belongs to the earlier group.
    if (last !== undefined) groups[groups.length - 1] = { ...last, end: Math.max(last.start, at) };
    groups.push({ ok, start: at, end: at + seconds, writes: 1 });
  }
  return groups;
}

function groupTitle({ ok, start, end, writes }: WriteGroup): string {
  return `${formatCount(writes, "write")} ${ok ? "succeeded" : "failed"} in ${
    (end - start).toFixed(1)
  } s`;
}

/** Labels the time axis, with as many labels as fit. */
function timeAxis(width: number, seconds: number): TimelineText[] {
  const steps = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600];
  const step = steps.find((each) => each / seconds * width >= minTickDistance) ?? seconds;
  return Array.from({ length: Math.floor(seconds / step) + 1 }, (_, index) => {
    const at = index * step;
    const x = at / seconds * width;
    const anchor = at === 0 ? "start" : x > width - 30 ? "end" : "middle";
    return {
      x: (anchor === "end" ? width : x).toFixed(1),
      y: height - 6,
      text: `${at} s`,
      anchor,
    };
  });
}
