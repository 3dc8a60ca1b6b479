import assert from "node:assert/strict";
import * as z from "zod";
import { channelTo } from "../../tests/support/fakes/simulated_cluster.ts";
import type { SshConnection } from "../ports.ts";
import { RequestSession } from "./request_session.ts";

/** The node answers only when it has got three writes. */
function openSession(writes: string[], answerSeconds = 10) {
  const answer = (bytes: Uint8Array) => {
    const isLast = writes.push(new TextDecoder().decode(bytes)) === 3;
    return Promise.resolve({ pieces: isLast ? [{ n: 1 }, { n: 2 }] : [] });
  };
  const run = () => Promise.resolve(channelTo({ greeting: {}, answer }, []));
  const program = { name: "test", text: "", args: [], greeting: "{}" };
  const script = { program, answers: { count: z.object({ n: z.int() }) }, answerSeconds };
  return RequestSession.open({ user: "root", run } as unknown as SshConnection, script, "m0");
}

Deno.test("requests do not wait for earlier answers, and keep their order", async () => {
  const writes: string[] = [];
  await using session = await openSession(writes);
  const asked = [session.send("count", ["a"], [Uint8Array.of(120)]), session.ask("count", "b")];
  assert.deepEqual(await Promise.all(asked), [{ n: 1 }, { n: 2 }]);
  assert.deepEqual(writes, ["count a\n", "x", "count b\n"]);
});

Deno.test("a late answer is not taken for that of the next request", async () => {
  await using session = await openSession([], 0.01);
  await assert.rejects(session.ask("count"), /did not answer/);
  await assert.rejects(session.send("count", [], [Uint8Array.of(120)]), /did not answer/);
});
