import assert from "node:assert/strict";
import { differentFields } from "./compare_fields.ts";

function paths(planned: unknown, actual: unknown): string[] {
  return differentFields(planned, actual).map(({ path }) => path);
}

Deno.test("differentFields() returns the paths of keys that differ", () => {
  const planned = { maxPods: 100, evictionHard: { "memory.available": "1Gi" }, list: ["a", "b"] };
  assert.deepEqual(paths(planned, { ...planned, more: 1 }), []);
  assert.deepEqual(paths(planned, { maxPods: 110, list: ["b", "a"] }), [
    "maxPods",
    "evictionHard.memory.available",
    "list",
  ]);
});

Deno.test("differentFields() ignores what kubeadm only writes differently", () => {
  assert.deepEqual(
    paths({ syncFrequency: "1h30m" }, { syncFrequency: "1h30m0s" }),
    [],
  );
  assert.deepEqual(paths({ a: "1024Mi", b: "1G" }, { a: "1Gi", b: "1Gi" }), ["b"]);
  assert.deepEqual(paths({ failSwapOn: false, x: null, y: "" }, {}), []);
  assert.deepEqual(paths({ syncFrequency: "1h" }, { syncFrequency: "1m" }), [
    "syncFrequency",
  ]);
});

Deno.test("differentFields() returns all keys if there is no configuration", () => {
  for (const nothing of [undefined, null, 1, "text", [], [1]]) {
    assert.deepEqual(paths({ maxPods: 100 }, nothing), ["maxPods"]);
  }
});
