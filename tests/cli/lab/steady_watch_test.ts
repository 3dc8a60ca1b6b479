import assert from "node:assert/strict";
import { WatchRecord } from "../../lab/scenarios/operations/steady_watch.ts";

const list = (resourceVersion: number) =>
  JSON.stringify({ kind: "ConfigMapList", metadata: { resourceVersion: `${resourceVersion}` } });
const event = (resourceVersion: number) =>
  JSON.stringify({
    type: "MODIFIED",
    object: { kind: "ConfigMap", metadata: { resourceVersion: `${resourceVersion}` } },
  });
const expired = JSON.stringify({ type: "ERROR", object: { kind: "Status", code: 410 } });

function missedBy(lines: readonly string[]): number[] {
  const record = new WatchRecord();
  for (const line of lines) record.add(line);
  return [3, 5, 6, 8, 9].filter((revision) => record.hasMissed(revision));
}

Deno.test("WatchRecord notices missing events", () => {
  assert.deepEqual(missedBy([list(4), event(5), event(6), event(8), event(9)]), []);
  assert.deepEqual(missedBy([list(4), event(5), event(8)]), [6, 9]);
  assert.deepEqual(missedBy([list(4), event(5), event(6).slice(0, -1), event(8), event(9)]), [6]);
  assert.deepEqual(missedBy([]), [3, 5, 6, 8, 9]);
});

Deno.test("WatchRecord starts again only if the API server no longer has the events", () => {
  const unavailable = JSON.stringify({ kind: "Status", code: 503 });
  const record = new WatchRecord();
  for (const line of [list(4), event(5), unavailable]) record.add(line);
  assert.deepEqual([record.last, record.mustList, record.restarts], [5, false, 0]);
  record.add(expired);
  assert.equal(record.mustList, true);
  record.add(list(8));
  assert.deepEqual([record.last, record.mustList, record.restarts], [8, false, 1]);
  assert.deepEqual([5, 6, 8, 9].filter((revision) => record.hasMissed(revision)), [9]);
});
