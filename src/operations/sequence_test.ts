import assert from "node:assert/strict";
import { skippedOutcome } from "../runs/node_outcome.ts";
import type { NodeOutcome } from "../runs/run_events.ts";
import { runSequentially } from "./sequence.ts";

Deno.test("runSequentially() skips all tasks after one that did not succeed", async () => {
  const started: string[] = [];
  const reported: NodeOutcome[] = [];
  const tasks = ["m0", "m1", "m2"].map((node) => ({
    node,
    run: () => {
      started.push(node);
      const state = node === "m1" ? "failed" as const : "ok" as const;
      return Promise.resolve({ ...skippedOutcome(node, ""), state });
    },
  }));
  const outcomes = await runSequentially(tasks, (outcome) => reported.push(outcome));
  assert.deepEqual(started, ["m0", "m1"]);
  assert.deepEqual(outcomes.map(({ state }) => state), ["ok", "failed", "skipped"]);
  assert.equal(outcomes[2]?.message, 'not started: "m1" did not finish');
  assert.deepEqual(reported, outcomes);
});
