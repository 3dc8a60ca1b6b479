import assert from "node:assert/strict";
import { FixedClock } from "../../tests/support/fakes/fixed_clock.ts";
import { launcherConnection } from "../../tests/support/fakes/launcher_connection.ts";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { nodeGreeting } from "../../tests/support/samples/node_greeting.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../tests/support/samples/resolved_definition.ts";
import { SeededRandom } from "../../tests/support/fakes/seeded_random.ts";
import { semaphore } from "../concurrency.ts";
import { ConnectionError, PreconditionError } from "../errors.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import type { RunSettings } from "./bundle.ts";
import { ConnectedNode } from "./connect_nodes.ts";
import { NodeLog, RunFollower } from "./follow_run.ts";
import type { NodeGreeting } from "./launcher.ts";
import { ResumableRun } from "./resumable_run.ts";
import type { ProgressEvent } from "./run_events.ts";
import { SecretGuard } from "./secret_guard.ts";
import { SecretMask } from "./secret_mask.ts";

/** How one launcher behaves: its greeting, its answer, and the run's output. */
interface LauncherCall {
  readonly greeting: Partial<NodeGreeting>;
  readonly answer: object;
  readonly output: readonly object[];
  /** Whether the connection breaks afterwards. Otherwise the launcher exits. */
  readonly breaks?: boolean;
}

const never = new AbortController().signal;
const scriptSha256 = "0".repeat(64);
const started = { hakube: "started" };
const attached = { hakube: "attached" };
const place = { number: 1, of: 9 };
const done = { event: "done", ...place, step: "host", result: "changed", exit: 0, seconds: 1 };
const success = { event: "end", result: "success", exit: "0" };
const interrupted = (runId: string) => ({ run: null, lastRun: { runId, ended: false } });

/** Completes the run "r" on a node whose launchers behave like this, one after the other; the last one repeats. */
async function completeRun(calls: readonly LauncherCall[], mayAttach = true) {
  const left = [...calls];
  const runIds: string[] = [];
  const events: ProgressEvent[] = [];
  const context = await createContext(events);
  const connected = await ConnectedNode.connect(resolvedNode("worker", "w0", "10.0.0.1"), {
    connect: () => Promise.resolve(launcherCalls(() => (left.length > 1 ? left.shift() : left[0]))),
    launcher: "true",
    runner: "systemd",
    concurrency: 1,
    onEvent: () => {},
  });
  const follower = new RunFollower({
    ...context,
    node: "w0",
    mask: new SecretMask([]),
    log: log(),
  });
  const run = new ResumableRun(context, {
    connected,
    follower,
    settings: () => settings,
    bundle: ({ runId }) => {
      runIds.push(runId);
      return Promise.resolve({ bytes: new Uint8Array(), sha256: "0", scriptSha256: "0" });
    },
    scriptSha256: () => Promise.resolve(scriptSha256),
    mayAttach,
  });
  const end = await run.complete().catch((error: unknown) => error);
  return { end, runIds, events: events.map(({ kind }) => kind) };
}

const settings = { runId: "r", phase: "node" } as RunSettings;
const log = () => new NodeLog(new MemoryFiles(), "logs", "w0");

/** A connection on which each command starts the next launcher. */
function launcherCalls(next: () => LauncherCall | undefined) {
  const { connection } = launcherConnection({ stdout: [] });
  return {
    ...connection,
    run: async (command: string) => {
      const { greeting = {}, answer = {}, output = [], breaks = false } = next() ?? {};
      const lines = [nodeGreeting(greeting), answer].map((line) => `${JSON.stringify(line)}\n`);
      const records = output.map((record) => `\x1e${JSON.stringify(record)}\n`);
      const { connection } = launcherConnection({ stdout: [...lines, ...records] });
      const channel = await connection.run(command);
      if (!breaks) return channel;
      const exit = Promise.reject(new ConnectionError("lost", "it broke"));
      exit.catch(() => {});
      return { ...channel, exit };
    },
  };
}

async function createContext(events: ProgressEvent[]) {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const [spec, assets] = [clusterSpec(resolvedDefinition()), await rendering.check()];
  return {
    spec,
    assets,
    connect: () => Promise.reject(new Error("no run asks for a new login")),
    beforeStart: () => Promise.resolve(),
    secretGuard: new SecretGuard(spec, { assets, credentials: new Map() }, new Map(), false),
    files: rendering.files,
    ports: { clock: new FixedClock(), random: new SeededRandom() },
    userSecrets: { credentials: new Map() },
    logDirectory: "/logs",
    startedBy: "ann@admin",
    stop: never,
    stopRuns: never,
    leave: never,
    reconnectSeconds: 600,
    upload: semaphore(1),
    signing: semaphore(1),
    connecting: semaphore(1),
    onEvent: (event: ProgressEvent) => void events.push(event),
    onMessage: () => Promise.resolve(),
  };
}

Deno.test("ResumableRun starts a run and returns its result", async () => {
  const { end, runIds, events } = await completeRun([
    { greeting: {}, answer: started, output: [done, success] },
  ]);
  assert.deepEqual(end, {
    ok: true,
    changed: ["host"],
    step: undefined,
    result: "success",
    exitCode: "0",
    lastLines: [],
  });
  assert.deepEqual([runIds, events], [["r"], ["run-started", "step-ended"]]);
});

Deno.test("ResumableRun restarts an interrupted run under a new id", async () => {
  const { end, runIds, events } = await completeRun([
    { greeting: {}, answer: started, output: [done] },
    { greeting: interrupted("r"), answer: attached, output: [] },
    { greeting: {}, answer: started, output: [{ ...done, result: "ok" }, success] },
  ]);
  assert.ok(end !== null && typeof end === "object" && "ok" in end && end.ok, String(end));
  assert.deepEqual(runIds, ["r", "r-2"]);
  assert.ok(events.includes("restarted"));
});

Deno.test("ResumableRun does not start a run twice when the answer to the start was lost", async () => {
  const { end, runIds } = await completeRun([
    { greeting: {}, answer: {}, output: [], breaks: true },
    { greeting: { lastRun: { runId: "r", ended: true } }, answer: attached, output: [success] },
  ]);
  assert.ok(end !== null && typeof end === "object" && "ok" in end && end.ok, String(end));
  assert.deepEqual(runIds, ["r"]);
});

Deno.test("ResumableRun starts again when the bundle did not arrive", async () => {
  const { end, runIds } = await completeRun([
    { greeting: {}, answer: {}, output: [], breaks: true },
    { greeting: {}, answer: started, output: [success] },
  ]);
  assert.ok(end !== null && typeof end === "object" && "ok" in end && end.ok, String(end));
  assert.deepEqual(runIds, ["r", "r-2"]);
});

Deno.test("ResumableRun does not retry when the launcher cannot start the run", async () => {
  const { end, runIds } = await completeRun([{ greeting: {}, answer: {}, output: [] }]);
  assert.ok(end instanceof PreconditionError, String(end));
  assert.match(end.message, /^"w0" did not start the run: /);
  assert.deepEqual(runIds, ["r"]);
});

Deno.test("ResumableRun gives up after too many interruptions in the same step", async () => {
  const { end } = await completeRun([
    { greeting: {}, answer: started, output: [done] },
    { greeting: interrupted("r"), answer: attached, output: [] },
    { greeting: interrupted("r"), answer: started, output: [] },
  ]);
  assert.ok(end instanceof PreconditionError, String(end));
  assert.equal(end.message, 'the run on "w0" was interrupted 6 times in the same step');
});

const otherRun: LauncherCall = {
  greeting: {
    run: {
      runId: "theirs",
      scriptSha256,
      startedAt: "2026-11-28T09:30:00Z",
      startedBy: "ann@there",
    },
    lastRun: null,
  },
  answer: attached,
  output: [done, success],
};

Deno.test("ResumableRun attaches to another user's run of the same script", async () => {
  const { runIds, events } = await completeRun([otherRun]);
  assert.deepEqual(runIds, []);
  assert.deepEqual(events[0], "run-started");
});

Deno.test("ResumableRun waits for another user's run if it may not attach", async () => {
  const own = { greeting: { run: null }, answer: started, output: [done, success] };
  const { runIds, events } = await completeRun([otherRun, otherRun, own], false);
  assert.deepEqual(runIds, ["r"]);
  assert.deepEqual(events.filter((kind) => kind === "waiting").length, 1);
});
