import assert from "node:assert/strict";
import { FixedClock } from "../../tests/support/fakes/fixed_clock.ts";
import { launcherConnection } from "../../tests/support/fakes/launcher_connection.ts";
import { nodeGreeting } from "../../tests/support/samples/node_greeting.ts";
import { resolvedNode } from "../../tests/support/samples/resolved_definition.ts";
import { SeededRandom } from "../../tests/support/fakes/seeded_random.ts";
import { semaphore } from "../concurrency.ts";
import { AssetsError, ConnectionError, InterruptedError } from "../errors.ts";
import {
  assertSameCluster,
  belongsToOtherCluster,
  ConnectedNode,
  reconnect,
} from "./connect_nodes.ts";
import type { ProgressEvent } from "./run_events.ts";

const loss = new ConnectionError("lost", "the cable was pulled");
const silence = new ConnectionError("unreachable", "no answer", ["switch it on"]);

/** Loses the connection to a node and reconnects. The attempts get these answers; the last one repeats. */
async function reconnectTo(
  answers: readonly (Error | "here")[],
  { leave = new AbortController().signal, reconnectSeconds = 1800 } = {},
) {
  const connection = () =>
    launcherConnection({ stdout: [`${JSON.stringify(nodeGreeting({}))}\n`] }).connection;
  const left = ["here" as const, ...answers];
  const connected = await ConnectedNode.connect(resolvedNode("worker", "w0", "10.0.0.1"), {
    connect() {
      const answer = left.length === 1 ? left[0] : left.shift();
      return answer === "here" ? Promise.resolve(connection()) : Promise.reject(answer);
    },
    launcher: "true",
    runner: "systemd",
    concurrency: 1,
    onEvent: () => {},
  });
  const clock = new FixedClock();
  const start = clock.monotonicSeconds();
  const events: ProgressEvent[] = [];
  const error: unknown = await reconnect(connected, loss, {
    ports: { clock, random: new SeededRandom() },
    reconnectSeconds,
    connecting: semaphore(1),
    leave,
    onEvent: (event) => events.push(event),
  }).catch((error: unknown) => error);
  return { error, events, seconds: clock.monotonicSeconds() - start };
}

function pauses(events: readonly ProgressEvent[]): number[] {
  return events.flatMap((event) => event.kind === "connection-lost" ? [event.retryIn] : []);
}

Deno.test("reconnect() retries with pauses that grow to 30 seconds, and reports each failure", async () => {
  const refusal = new ConnectionError("login-refused", "the system is booting up");
  const { error, events } = await reconnectTo([...Array(8).fill(silence), refusal, "here"]);
  assert.equal(error, undefined);
  assert.deepEqual(events.at(-1), { kind: "reconnected", node: "w0" });
  const reported = pauses(events);
  assert.equal(reported.length, 10);
  for (const [index, pause] of reported.entries()) {
    const middle = Math.min(2 ** index, 30);
    assert.ok(pause >= middle / 2 && pause <= middle * 1.5, `${pause} at ${index}`);
  }
  const messages = events.flatMap((event) => event.kind === "connection-lost" ? event.message : []);
  assert.deepEqual([messages[0], messages[1], messages[9]], [
    "the cable was pulled",
    "no answer",
    "the system is booting up",
  ]);
});

Deno.test("reconnect() gives up exactly when the time is up", async () => {
  const { error, events, seconds } = await reconnectTo([silence], { reconnectSeconds: 600 });
  assert.ok(error instanceof ConnectionError);
  assert.equal(error.failure, "lost");
  assert.equal(error.message, 'could not reconnect to "w0" for 10 min: no answer');
  assert.deepEqual(error.hints.slice(-1), ["switch it on"]);
  assert.equal(Math.round(seconds), 600);
  assert.ok(pauses(events).length > 10);
});

Deno.test("reconnect() gives up at once when the host key has changed", async () => {
  const changed = new ConnectionError("host-key-changed", "another key");
  const { error, events } = await reconnectTo([silence, changed]);
  assert.equal(error, changed);
  assert.equal(pauses(events).length, 2);
});

Deno.test("reconnect() stops when the user leaves, and throws bugs", async () => {
  const left = new InterruptedError("left");
  assert.equal((await reconnectTo([silence], { leave: AbortSignal.abort(left) })).error, left);
  const bug = new TypeError("undefined is not a function");
  assert.equal((await reconnectTo([bug])).error, bug);
});

const own = { clusterName: "lab", caSha256: ["a".repeat(64), "c".repeat(64)] };
const ours = { caSha256: "c".repeat(64) };
const theirs = { caSha256: "b".repeat(64) };
const fresh = { caSha256: "" };

Deno.test("assertSameCluster() names the nodes of another cluster, and suggests a reset", () => {
  const greeting = [["m0", ours], ["m1", theirs], ["w0", fresh], ["w1", theirs]] as const;
  assert.throws(() => assertSameCluster(greeting, own), (error) => {
    assert.ok(error instanceof AssetsError);
    assert.match(error.message, /^"m1", "w1" belong to another cluster, not to "lab"/);
    assert.match(error.hints.join("\n"), /hakube reset --other-cluster DEFINITION m1 w1$/);
    return true;
  });
});

Deno.test("assertSameCluster() suggests no reset if no node has these assets", () => {
  const greeting = [["m0", theirs], ["m1", theirs], ["w0", fresh]] as const;
  assert.throws(() => assertSameCluster(greeting, own), (error) => {
    assert.ok(error instanceof AssetsError);
    assert.doesNotMatch(error.hints.join("\n"), /hakube reset/);
    assert.match(error.hints.join("\n"), /--assets-dir/);
    return true;
  });
});

Deno.test("assertSameCluster() accepts nodes of this cluster and new machines", () => {
  assertSameCluster([["m0", ours], ["w0", fresh]], own);
  assert.deepEqual(
    [ours, theirs, fresh].map((greeting) => belongsToOtherCluster(greeting, own.caSha256)),
    [
      false,
      true,
      false,
    ],
  );
});
