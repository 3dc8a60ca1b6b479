import assert from "node:assert/strict";
import { launcherConnection } from "../../../tests/support/fakes/launcher_connection.ts";
import { openPreflight } from "../../preflight/preflight_protocol.ts";
import { openStateSession } from "./state_protocol.ts";

/** Connects to a node that prints a greeting and an answer, in pieces like those of a network. */
function answering(greeting: object, answer: object) {
  const stdout = [
    `${JSON.stringify(greeting)}\n`,
    ...`${JSON.stringify(answer)}\n`.match(/[^]{1,30000}/g) ?? [],
  ];
  return launcherConnection({ stdout }).connection;
}

Deno.test("openStateSession() reads the state of a thousand nodes", async () => {
  const nodes = "a node with all its labels\n".repeat(70_000);
  const answer = { apiServer: "", nodes: btoa(nodes), etcdFiles: "" };
  const connection = answering({ hakube: "state", protocol: 1 }, answer);
  await using session = await openStateSession(connection, "", "m0");
  assert.equal((await session.ask("versions")).nodes, nodes);
});

Deno.test("openPreflight() reads the result of ten thousand connections", async () => {
  const probe = Array.from({ length: 10_000 }, () => ({ state: "open", node: "worker100" }));
  const connection = answering({ hakube: "preflight", protocol: 1 }, { probe });
  await using session = await openPreflight(connection, "", "m0");
  assert.deepEqual((await session.ask("probe")).probe, probe);
});
