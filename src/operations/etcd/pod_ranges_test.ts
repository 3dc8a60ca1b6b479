import assert from "node:assert/strict";
import { skippedOutcome } from "../../runs/node_outcome.ts";
import { RunSequence } from "../sequence.ts";
import { restorePodRanges } from "./pod_ranges.ts";

Deno.test("restorePodRanges() names a node whose range is unknown, and lets the restore finish", async () => {
  const sequence = new RunSequence({
    run: (node, _operation, _inputs, onMessage) => {
      if (node === "w0") onMessage?.("podRange", "unknown");
      return Promise.resolve({ ...skippedOutcome(node, ""), state: "ok" });
    },
  });
  const said: string[] = [];
  await restorePodRanges(sequence, ["m0", "w0", "w1"], (message) => said.push(message));
  assert.match(said.join("\n"), /^warning: .* "w0" .*reboot it$/);
  assert.deepEqual(sequence.outcomes.map(({ node }) => node), ["m0", "w0", "w1"]);
  assert.equal(sequence.failed, undefined);
});
