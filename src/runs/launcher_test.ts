import assert from "node:assert/strict";
import { launcherConnection } from "../../tests/support/fakes/launcher_connection.ts";
import { nodeGreeting } from "../../tests/support/samples/node_greeting.ts";
import {
  attachRequest,
  LauncherSession,
  parseAnswer,
  parseGreeting,
  startRequest,
} from "./launcher.ts";

const options = { launcher: "true", nodeName: "m0", runner: "systemd" } as const;
const ready = `${JSON.stringify(nodeGreeting({ etcdVersion: "3.6.14" }))}\n`;

Deno.test("LauncherSession.open() skips what the login prints before the launcher starts", async () => {
  const noise = ["welcome\n", "\n", '{"hakube":"busy"}\n', "x".repeat(50_000), "\n"];
  for (const before of [[], noise]) {
    const { connection } = launcherConnection({ stdout: [...before, ready] });
    const session = await LauncherSession.open(connection, options);
    assert.equal(session.greeting.etcdVersion, "3.6.14");
  }
});

Deno.test("LauncherSession.open() rejects an invalid greeting and shows it", async () => {
  const { connection, ended } = launcherConnection({
    stdout: ['{"hakube":"ready","protocol":9}\n'],
  });
  await assert.rejects(LauncherSession.open(connection, options), /sent an invalid answer: .*:9/);
  assert.ok(ended());
});

const run = {
  runId: "20261123t120000-0a1b2c3d-node",
  scriptSha256: "a".repeat(64),
  startedAt: "2026-11-23T12:00:00Z",
  startedBy: "ann@admin",
};

Deno.test("parseGreeting() accepts valid greetings, and ignores unknown fields", () => {
  const greeting = nodeGreeting({ run, etcdVersion: "3.6.14", initialised: "yes", joined: true });
  assert.deepEqual(parseGreeting(JSON.stringify(greeting)), greeting);
  assert.deepEqual(parseGreeting(JSON.stringify({ ...greeting, later: "field" })), greeting);
});

Deno.test("parseGreeting() rejects invalid greetings", () => {
  const hostile: unknown[] = [
    { ...nodeGreeting(), hakube: "steady" },
    { ...nodeGreeting(), protocol: 2 },
    { ...nodeGreeting(), protocol: "1" },
    { ...nodeGreeting(), etcdData: "false" },
    { ...nodeGreeting(), initialised: "perhaps" },
    { ...nodeGreeting(), caSha256: "A".repeat(64) },
    { ...nodeGreeting(), caSha256: `${"a".repeat(64)}\n` },
    { ...nodeGreeting(), kubeadmVersion: "1.37.2\u001b[2J" },
    { ...nodeGreeting(), etcdVersion: "1".repeat(41) },
    { ...nodeGreeting(), run: { ...run, runId: "../../etc/x" } },
    { ...nodeGreeting(), run: { ...run, runId: "" } },
    { ...nodeGreeting(), run: { ...run, runId: "a".repeat(65) } },
    { ...nodeGreeting(), run: { ...run, scriptSha256: "" } },
    { ...nodeGreeting(), run: { ...run, startedBy: "x".repeat(201) } },
    { ...nodeGreeting(), run: undefined },
    { ...nodeGreeting(), runs: ["../../etc/x"] },
    { ...nodeGreeting(), runs: Array.from({ length: 101 }, (_, index) => `run-${index}`) },
    { ...nodeGreeting(), scriptSha256: "a".repeat(63) },
    { ...nodeGreeting(), clock: 1e15 },
    null,
    [],
    "ready",
  ];
  for (const greeting of hostile) assert.equal(parseGreeting(JSON.stringify(greeting)), undefined);
  for (
    const line of ["", "{", "Welcome to Ubuntu 24.04", "sudo: a password is required", "\u0000"]
  ) {
    assert.equal(parseGreeting(line), undefined);
  }
});

Deno.test("parseGreeting() ignores __proto__", () => {
  const { etcdData: _etcdData, ...rest } = nodeGreeting();
  const text = JSON.stringify(rest).replace("{", '{"__proto__":{"etcdData":false},');
  assert.equal(parseGreeting(text), undefined);
});

Deno.test("parseAnswer() accepts every answer", () => {
  const answers = [
    { hakube: "started" },
    { hakube: "attached" },
    { hakube: "reading" },
    { hakube: "script" },
    { hakube: "busy", run },
    { hakube: "refused", reason: "the bundle did not arrive whole" },
  ];
  for (const answer of answers) assert.deepEqual(parseAnswer(JSON.stringify(answer)), answer);
});

Deno.test("parseAnswer() rejects invalid answers", () => {
  const hostile = [
    { hakube: "ready" },
    { hakube: "busy" },
    { hakube: "busy", run: null },
    { hakube: "busy", run: { ...run, runId: "$(reboot)" } },
    { hakube: "refused" },
    { hakube: "refused", reason: "x".repeat(501) },
    {},
    null,
  ];
  for (const answer of hostile) assert.equal(parseAnswer(JSON.stringify(answer)), undefined);
  assert.equal(parseAnswer(""), undefined);
  assert.equal(parseAnswer('{"hakube":"started"'), undefined);
});

/** The requests that `lib/launcher/main.sh` accepts. */
const number = "(0|[1-9][0-9]{0,14})";
const request = new RegExp(
  `^(start [0-9a-z-]+ [0-9a-f]{64} ${number} [0-9a-f]{64} [A-Za-z0-9@._-]+|attach [0-9a-z-]+ ${number}|quit)$`,
);

Deno.test("requests are one line in the format that the launcher accepts", () => {
  for (
    const startedBy of ["ann@admin", "", "ann smith@admin\nquit", "a'b$(x)", "\u00e4\u00f6@host"]
  ) {
    const line = startRequest({
      runId: run.runId,
      scriptSha256: run.scriptSha256,
      bundleLength: 123_456,
      bundleSha256: "b".repeat(64),
      startedBy,
    });
    assert.ok(line.endsWith("\n"));
    assert.match(line.slice(0, -1), request);
  }
  assert.match(attachRequest(run.runId, 0).slice(0, -1), request);
  assert.equal(attachRequest(run.runId, 77), `attach ${run.runId} 77\n`);
});

Deno.test("startRequest() replaces unsafe characters in the user's name", () => {
  const line = startRequest({ ...run, bundleLength: 1, bundleSha256: "b", startedBy: 'a"b c' });
  assert.ok(line.endsWith(" a_b_c\n"));
});
