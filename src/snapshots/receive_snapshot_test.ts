import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { sealedSnapshot } from "../../tests/support/samples/sealed_snapshot.ts";
import { type ReceiveOptions, receiveSnapshot, SnapshotChecksum } from "./receive_snapshot.ts";

async function checked(bytes: Uint8Array, pieceSize: number): Promise<object> {
  const checksum = new SnapshotChecksum();
  const pieces = async function* (): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += pieceSize) {
      yield await Promise.resolve(bytes.subarray(at, at + pieceSize));
    }
  };
  const passed: number[] = [];
  for await (const piece of checksum.watch(pieces())) passed.push(...piece);
  assert.deepEqual(passed, [...bytes]);
  return checksum.result();
}

Deno.test("SnapshotChecksum does not depend on the size of the pieces", async () => {
  const bytes = sealedSnapshot(1024);
  const sha256 = createHash("sha256").update(bytes).digest("hex");
  for (const size of [1, 7, 31, 32, 33, 1000, 1056, 5000]) {
    assert.deepEqual(await checked(bytes, size), { sha256, size: 1056, isIntact: true });
  }
});

Deno.test("SnapshotChecksum detects changed bytes, missing bytes, and other files", async () => {
  const changed = sealedSnapshot(1024).with(500, 99);
  const files = {
    changed,
    "truncated": sealedSnapshot(1024).subarray(0, 1000),
    "a page is missing": sealedSnapshot(1024).subarray(512),
    "data without checksum": sealedSnapshot(1024).subarray(0, 1024),
    "empty": new Uint8Array(),
    "32 zero bytes": new Uint8Array(32),
  };
  for (const [title, bytes] of Object.entries(files)) {
    const { isIntact } = await checked(bytes, 100) as { isIntact: boolean };
    assert.equal(isIntact, false, title);
  }
});

Deno.test("receiveSnapshot() reads nothing of a snapshot that could fill the disk", async () => {
  const files = new MemoryFiles();
  const endless = async function* (): AsyncGenerator<Uint8Array> {
    await Promise.reject(new Error("unexpected read"));
    yield new Uint8Array();
  };
  const contents = { hash: 1, revision: "1", totalKey: 1, version: "" };
  const taken = { answer: "taken", size: 2 ** 50, contents, status: undefined } as const;
  const options = { files, target: { path: "/lab.db", replace: false } } as Partial<ReceiveOptions>;
  await assert.rejects(
    receiveSnapshot({ taken, pieces: endless() }, options as ReceiveOptions),
    /the snapshot has 1125900 GB/,
  );
});
