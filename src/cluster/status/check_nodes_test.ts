import assert from "node:assert/strict";
import { kubeletDifferences } from "./check_nodes.ts";

Deno.test("kubeletDifferences() returns the paths of keys that differ", () => {
  const planned = { maxPods: 100, evictionHard: { "memory.available": "1Gi" }, list: ["a", "b"] };
  assert.deepEqual(kubeletDifferences(planned, { ...planned, more: 1 }), []);
  assert.deepEqual(kubeletDifferences(planned, { maxPods: 110, list: ["b", "a"] }), [
    "maxPods",
    "evictionHard.memory.available",
    "list",
  ]);
});

Deno.test("kubeletDifferences() ignores what kubeadm only writes differently", () => {
  assert.deepEqual(
    kubeletDifferences({ syncFrequency: "1h30m" }, { syncFrequency: "1h30m0s" }),
    [],
  );
  assert.deepEqual(kubeletDifferences({ failSwapOn: false, x: null, y: "" }, {}), []);
  assert.deepEqual(kubeletDifferences({ syncFrequency: "1h" }, { syncFrequency: "1m" }), [
    "syncFrequency",
  ]);
});

Deno.test("kubeletDifferences() returns all keys if there is no configuration", () => {
  for (const nothing of [undefined, null, 1, "text", [], [1]]) {
    assert.deepEqual(kubeletDifferences({ maxPods: 100 }, nothing), ["maxPods"]);
  }
});
