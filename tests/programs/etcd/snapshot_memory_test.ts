import assert from "node:assert/strict";
import { runProgram } from "../../support/run_program.ts";

/** Prints how many of 100 pieces are still in memory when the last one has been written. */
const program = `
import { receiveSnapshot } from "${
  import.meta.resolve("../../../src/snapshots/receive_snapshot.ts")
}";
async function* pieces() {
  const sent = [];
  while (sent.length < 100) {
    const piece = new Uint8Array(512);
    sent.push(new WeakRef(piece));
    yield piece;
  }
  await new Promise((resolve) => setTimeout(resolve));
  gc();
  console.log(String(sent.filter((piece) => piece.deref()).length));
  Deno.exit();
}
await receiveSnapshot({ taken: { size: 51200 }, pieces: pieces() }, {
  files: { async writeChunks(path, chunks) { for await (const chunk of chunks); } },
  target: {},
  onReceived() {},
  signal: new AbortController().signal,
});`;

Deno.test("a snapshot does not stay in memory while it is downloaded", async () => {
  const command = [Deno.execPath(), "eval", "--v8-flags=--expose-gc", program];
  const { stdout, stderr } = await runProgram(command);
  assert.match(stdout, /^[0-3]\n$/, stdout + stderr);
});
