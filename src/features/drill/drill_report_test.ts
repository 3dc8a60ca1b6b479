import assert from "node:assert/strict";
import type { Write } from "./availability_probe.ts";
import { createDrillReport, createMasterReport } from "./drill_report.ts";

/** One write per second from 100 on: `.` is confirmed, `x` is refused, `-` gets no answer for two seconds. */
function createWrites(text: string): Write[] {
  return [...text].map((sign, index) => ({
    id: index + 1,
    at: 100 + index,
    seconds: sign === "-" ? 2 : 0.1,
    status: sign === "." ? 201 : sign === "x" ? 503 : 0,
  }));
}

/** @param readable default: all writes */
function createReport(text: string, readable?: readonly number[]) {
  const writes = createWrites(text);
  return createMasterReport({
    master: "m1",
    observer: "m2",
    marks: { stopping: 102, restored: 110 },
    writes,
    readable: readable ?? writes.map(({ id }) => id),
  });
}

const cluster = {
  clusterName: "lab",
  startedAt: "2026-11-28T00:00:00Z",
  maxSeconds: 4,
  skipped: [],
};

function findProblems(text: string, readable?: readonly number[]): readonly string[] {
  return createDrillReport({ ...cluster, masters: [createReport(text, readable)] }).problems;
}

Deno.test("createMasterReport() measures from the first failed write to the first one after the last", () => {
  const report = createReport("...-x...........");
  assert.equal(report.unstableSeconds, 2);
  assert.equal(report.rejoinOutageSeconds, 0);
  assert.equal(report.outageSeconds, 3.1);
  assert.deepEqual([report.writes, report.failed, report.lost], [16, 2, []]);
});

Deno.test("createMasterReport() does not take a single success for the end of the unstable time", () => {
  const report = createReport("...-.-.-........");
  assert.equal(report.unstableSeconds, 5);
  assert.equal(report.outageSeconds, 2.1);
});

Deno.test("createMasterReport() separates the stop of a master from its return", () => {
  const report = createReport("...x.......x.x..");
  assert.deepEqual([report.unstableSeconds, report.rejoinOutageSeconds], [1, 3]);
});

Deno.test("createMasterReport() counts an outage without an end up to the last write", () => {
  assert.equal(createReport("...xxxxxxx").unstableSeconds, 7);
  assert.equal(createReport("...xxxxxxx").outageSeconds, 7);
});

Deno.test("createMasterReport() does not depend on the order of the answers", () => {
  const writes = createWrites("...-x...........");
  const marks = { stopping: 102, restored: 110 };
  const readable = writes.map(({ id }) => id);
  const measurement = { master: "m1", observer: "m2", marks, readable };
  assert.deepEqual(
    createMasterReport({ ...measurement, writes: writes.toReversed() }),
    createMasterReport({ ...measurement, writes }),
  );
});

Deno.test("createMasterReport() does not count a failed write as lost if it can be read", () => {
  assert.deepEqual(createReport("..x.", [1, 2, 3, 4]).lost, []);
});

Deno.test("createDrillReport() passes short outages without lost writes", () => {
  const report = createDrillReport({ ...cluster, masters: [createReport("...-x...........")] });
  assert.deepEqual([report.passed, report.problems], [true, []]);
});

Deno.test("createDrillReport() lists the problems", () => {
  assert.deepEqual(findProblems("...-xxxx........"), [
    "writes failed for 5.0 s after m1 stopped; the limit is 4 s",
  ]);
  assert.deepEqual(findProblems("..........xxxxx."), [
    "writes failed for 5.0 s after m1 came back; the limit is 4 s",
  ]);
  assert.deepEqual(findProblems("....", [1, 2]), [
    "2 confirmed writes were lost while m1 was stopped",
  ]);
  assert.deepEqual(findProblems("xxxx"), ["all writes failed while m1 was stopped"]);
  assert.deepEqual(findProblems(""), ["all writes failed while m1 was stopped"]);
});

Deno.test("createDrillReport() says if a slow failover includes failures from before the stop", () => {
  const slow = "writes failed for 6.0 s after m1 stopped; the limit is 4 s";
  assert.deepEqual(findProblems("x..xxx.........."), [
    slow,
    "this time includes writes that failed before m1 stopped; the masters may be overloaded",
  ]);
  // This write was still waiting for its answer when the master stopped.
  assert.deepEqual(findProblems(".-.xxxx........."), [slow]);
  assert.deepEqual(findProblems("x..............."), []);
});

Deno.test("createDrillReport() fails if masters were skipped", () => {
  const report = createDrillReport({ ...cluster, masters: [], skipped: ["m0", "m1"] });
  assert.equal(report.passed, false);
  assert.equal(report.problems.length, 2);
});

Deno.test("createDrillReport() fails if an open connection hangs, although all writes succeed", () => {
  const master = createMasterReport({
    master: "m1",
    observer: "m1",
    marks: {
      "kubelet-connected": 100,
      "pod-connected": 101,
      stopping: 102,
      "kubelet-reconnected": 107,
      restored: 110,
    },
    writes: createWrites(".."),
    readable: [1, 2],
  });
  assert.deepEqual(createDrillReport({ ...cluster, masters: [master] }).problems, [
    "kubelet connections hung for 5.0 s after m1 stopped; the limit is 4 s",
    "pod connections did not recover while m1 was stopped",
  ]);
});
