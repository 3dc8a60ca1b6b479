import assert from "node:assert/strict";
import { skippedOutcome } from "../runs/node_outcome.ts";
import type { NodeOutcome } from "../runs/run_events.ts";
import { RunSequence } from "./sequence.ts";

const run = (node: string) =>
  Promise.resolve<NodeOutcome>({
    ...skippedOutcome(node, ""),
    state: node === "m1" ? "failed" : "ok",
  });

Deno.test("RunSequence skips all scripts after one that did not succeed", async () => {
  const sequence = new RunSequence({ run });
  for (const node of ["m0", "m1", "m2"]) await sequence.run(node, "renew");
  assert.deepEqual(sequence.outcomes.map(({ state }) => state), ["ok", "failed", "skipped"]);
  assert.equal(sequence.outcomes[2]?.message, 'not started: "m1" did not finish');
});

Deno.test("RunSequence continues after a failure that it tolerates, and still reports it", async () => {
  const sequence = new RunSequence({ run });
  sequence.tolerate(await run("m1"));
  await sequence.run("m2", "renew");
  assert.deepEqual(sequence.outcomes.map(({ state }) => state), ["failed", "ok"]);
  assert.equal(sequence.failed, undefined);
});
