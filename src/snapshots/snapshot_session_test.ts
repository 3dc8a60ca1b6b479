import assert from "node:assert/strict";
import { launcherConnection } from "../../tests/support/fakes/launcher_connection.ts";
import type { SshConnection } from "../ports.ts";
import { parseSnapshotLine, SnapshotSession } from "./snapshot_session.ts";

/** Connects to a master that announces a snapshot, and then sends nothing. */
function stuckMaster(): SshConnection {
  const contents = btoa('{"hash":1,"revision":"1","totalKey":1}');
  const taken = { answer: "taken", size: 1000, contents, status: btoa("{}") };
  const lines = ['{"hakube":"snapshot","protocol":1}\n', `${JSON.stringify(taken)}\n`];
  const { connection } = launcherConnection({ stdout: [] });
  return {
    ...connection,
    run: async (command) => ({
      ...await connection.run(command),
      stdout: ReadableStream.from((async function* () {
        for (const line of lines) yield new TextEncoder().encode(line);
        await new Promise(() => {});
      })()),
    }),
  };
}

Deno.test("SnapshotSession.take() gives up when the master stops sending", async () => {
  const { setTimeout } = globalThis;
  globalThis.setTimeout =
    ((run: () => void, time: number) => setTimeout(run, time / 10_000)) as typeof setTimeout;
  try {
    await using session = await SnapshotSession.open(stuckMaster(), "", "m0");
    const { pieces } = await session.take(() => {});
    await assert.rejects(Array.fromAsync(pieces), /"m0" sent nothing for 120 s/);
  } finally {
    globalThis.setTimeout = setTimeout;
  }
});

Deno.test("parseSnapshotLine() refuses a revision after which etcd could not continue", () => {
  const parse = (revision: string) =>
    parseSnapshotLine(JSON.stringify({ answer: "revision", revision }));
  assert.ok(parse("1000000000000"));
  assert.equal(parse("9223372036854775800"), undefined);
});
