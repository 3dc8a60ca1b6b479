import assert from "node:assert/strict";
import { skippedOutcome } from "../../runs/node_outcome.ts";
import { applyEvent, initialNode, type LiveNode, type NodeEvent } from "./live_node.ts";

const node = "m0";
const place = { node, step: "etcd", number: 6, of: 11 };
const runStarted: NodeEvent = { kind: "run-started", node, phase: "node", attached: false };
const stepStarted: NodeEvent = { kind: "step-started", ...place };
const lost: NodeEvent = { kind: "connection-lost", node, message: "it broke", retryIn: 4 };

/** Applies events, two seconds apart, starting at 0. */
function after(...events: NodeEvent[]): LiveNode {
  return events.reduce(
    (state, event, index) => applyEvent(state, event, index * 2),
    initialNode(node),
  );
}

Deno.test("applyEvent() keeps a connected node waiting until its run starts", () => {
  const { state, connected } = after({ kind: "connected", node });
  assert.deepEqual([state, connected], ["waiting", true]);
});

Deno.test("applyEvent() keeps the step, its start, and its last line of output", () => {
  const output = (line: string): NodeEvent => ({ kind: "output", node, line });
  const { state, step, since, text } = after(runStarted, stepStarted, output("one"), output("  "));
  assert.deepEqual([state, step], ["running", { name: "etcd", number: 6, of: 11 }]);
  assert.deepEqual([since, text], [2, "one"]);
  assert.equal(after(runStarted, output("one"), stepStarted).text, "");
  assert.equal(after(runStarted, output("x".repeat(60_000))).text.length, 1000);
});

Deno.test("applyEvent() counts steps that changed something", () => {
  const stepEnded = (result: "ok" | "changed"): NodeEvent => (
    { kind: "step-ended", ...place, result, exitCode: 0, seconds: 1 }
  );
  assert.equal(
    after(runStarted, stepEnded("changed"), stepEnded("ok"), stepEnded("changed")).changed,
    2,
  );
});

Deno.test("applyEvent() keeps when the connection broke, and when hakube retries", () => {
  const { state, since, retryAt, text } = after(runStarted, stepStarted, lost, lost);
  assert.deepEqual([state, since, retryAt, text], ["reconnecting", 4, 10, "it broke"]);
  const again = after(runStarted, stepStarted, lost, { kind: "reconnected", node });
  assert.deepEqual([again.state, again.retryAt, again.step?.name], ["running", undefined, "etcd"]);
});

Deno.test("applyEvent() clears the step of a node that rebooted", () => {
  const { state, step } = after(runStarted, stepStarted, { kind: "restarted", node });
  assert.deepEqual([state, step], ["running", undefined]);
});

Deno.test("applyEvent() takes the state from the outcome, until another run starts", () => {
  const outcome = { ...skippedOutcome(node, "no"), state: "failed", changed: ["host"] } as const;
  const runEnded: NodeEvent = { kind: "run-ended", node, outcome };
  const failed = after(runStarted, stepStarted, runEnded);
  assert.deepEqual([failed.state, failed.text, failed.changed], ["failed", "no", 1]);
  assert.deepEqual([failed.startedAt, failed.endedAt], [0, 4]);
  const again = after(runStarted, stepStarted, runEnded, runStarted);
  assert.deepEqual([again.state, again.startedAt, again.endedAt], ["running", 2, undefined]);
});

Deno.test("applyEvent() shows what a step waits for, and not what its probe finds", () => {
  const textAfter = (...lines: string[]) =>
    after(
      runStarted,
      stepStarted,
      ...lines.map((line) => ({ kind: "output", node, line } as const)),
    )
      .text;
  assert.equal(textAfter("found: Unable to load certificate file"), "");
  assert.equal(textAfter("Unpacking haproxy", "found: Unit not loaded"), "Unpacking haproxy");
  assert.equal(textAfter("ok", "waiting for the masters"), "waiting for the masters");
  assert.equal(textAfter("ok", "waiting for etcd", "finished waiting for etcd"), "");
  const both = ["waiting for a", "waiting for b"];
  assert.equal(textAfter(...both, "finished waiting for a"), "waiting for b");
});

Deno.test("applyEvent() stops the clock of a node between its scripts", () => {
  const ended: NodeEvent = { kind: "script-ended", node, state: "ok" };
  const idle: NodeEvent = { kind: "connected", node };
  const clock = (
    { state, startedAt = NaN, endedAt = NaN }: LiveNode,
  ) => [state, endedAt - startedAt];
  assert.deepEqual(clock(after(runStarted, stepStarted, ended, idle)), ["ok", 4]);
  assert.equal(after(runStarted, ended, runStarted).state, "running");
  assert.deepEqual(clock(after(runStarted, ended, idle, idle, runStarted, ended)), ["ok", 4]);
  const outcome = { ...skippedOutcome(node, ""), state: "ok" } as const;
  const last: NodeEvent = { kind: "run-ended", node, outcome };
  assert.deepEqual(clock(after(runStarted, ended, idle, last)), ["ok", 2]);
  const waiting: NodeEvent = { kind: "waiting", node, startedBy: "ann@laptop" };
  assert.equal(after(runStarted, ended, waiting).state, "waiting");
});
