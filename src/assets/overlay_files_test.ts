import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { OverlayFiles } from "./overlay_files.ts";

const bytes = (text: string) => new TextEncoder().encode(text);

async function overlay(): Promise<[OverlayFiles, MemoryFiles]> {
  const base = new MemoryFiles();
  await base.makeDirectory("/a", 0o700);
  await base.writeAtomically("/a/old", bytes("old"), 0o600);
  return [new OverlayFiles(base), base];
}

Deno.test("OverlayFiles shows the files of the base with its own changes", async () => {
  const [files, base] = await overlay();
  const before = base.snapshot();
  await files.writeAtomically("/a/./new", bytes("new"), 0o644);
  assert.deepEqual(await files.list("/a"), ["new", "old"]);
  assert.deepEqual(await files.stat("/a/new"), { kind: "file", mode: 0o644, size: 3 });
  assert.deepEqual(await files.read("/a/new"), bytes("new"));
  await files.remove("/a/old");
  assert.deepEqual(await files.list("/a/"), ["new"]);
  assert.deepEqual([await files.read("/a/old"), await files.stat("/a/old")], [
    undefined,
    undefined,
  ]);
  assert.equal(await files.createNew("/a/new", bytes(""), 0o600), false);
  assert.equal(await files.createNew("/a/old", bytes("again"), 0o600), true);
  assert.deepEqual(await files.read("/a/old"), bytes("again"));
  assert.deepEqual(base.snapshot(), before);
});

Deno.test("OverlayFiles stores the modes of files without changing the base", async () => {
  const [files, base] = await overlay();
  await files.setMode("/a/old", 0o644);
  await files.setMode("/a", 0o755);
  assert.equal((await files.stat("/a/old"))?.mode, 0o644);
  assert.deepEqual(await files.read("/a/old"), bytes("old"));
  assert.equal((await base.stat("/a/old"))?.mode, 0o600);
  assert.equal((await base.stat("/a"))?.mode, 0o700);
});
