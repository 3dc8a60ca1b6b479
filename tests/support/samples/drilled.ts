import {
  createDrillReport,
  createMasterReport,
  type DrillReport,
} from "../../../src/features/drill/drill_report.ts";

/** Creates the report of a drill in which writes failed for this many seconds. The limit is five. */
export function drilled(
  { seconds, clusterName = "lab" }: { readonly seconds: number; readonly clusterName?: string },
): DrillReport {
  const writes = Array.from({ length: 60 }, (_, index) => ({
    id: index + 1,
    at: 1000 + index / 2,
    seconds: 0.1,
    status: index > 10 && index <= 10 + seconds * 2 ? 0 : 201,
  }));
  const master = createMasterReport({
    master: "m0",
    observer: "m1",
    marks: { stopping: 1005, restored: 1025 },
    writes,
    readable: writes.map(({ id }) => id),
  });
  const startedAt = "2026-11-28T00:00:00.000Z";
  return createDrillReport({
    clusterName,
    startedAt,
    maxSeconds: 5,
    masters: [master],
    skipped: [],
  });
}
