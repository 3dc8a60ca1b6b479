import assert from "node:assert/strict";
import { exitCodes } from "../../errors.ts";
import { skippedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import { exitCodeOfOutcomes } from "./error_report.ts";

function codeOf(...states: NodeOutcome["state"][]): number {
  return exitCodeOfOutcomes(states.map((state) => ({ ...skippedOutcome("m0", ""), state })));
}

Deno.test("exitCodeOfOutcomes() returns the code of the worst outcome", () => {
  assert.equal(codeOf(), 0);
  assert.equal(codeOf("ok", "ok"), 0);
  assert.equal(codeOf("ok", "skipped"), exitCodes.interrupted);
  assert.equal(codeOf("skipped", "disconnected"), exitCodes.unfinished);
  assert.equal(codeOf("detached", "ok"), exitCodes.unfinished);
  assert.equal(codeOf("disconnected", "unreachable"), exitCodes.connection);
  assert.equal(codeOf("unreachable", "failed", "detached"), exitCodes.script);
});
