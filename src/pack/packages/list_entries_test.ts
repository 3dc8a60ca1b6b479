import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { zstdCompressSync } from "../../../tests/support/zstd.ts";
import { MemoryFiles } from "../../../tests/support/fakes/memory_files.ts";
import type { PackContext } from "../pack_context.ts";
import { readEntries } from "./list_entries.ts";

const entries = [...Array<string>(20_000).fill("Package: a"), "Package: last"];
const text = entries.join("\n\n");
const xz = Buffer.from(
  "/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj46mMAHpdACgYSGbb2jCF/hberzWIb3wXxF67zp0rQVEpGpLC5fXa1V2o" +
    "6dISlmgIEbji1MZ0HJqHXJkCf7jAbMGT5+ypw476KYPFbYBQLMi59ECw4YPXvWwjBkW6J91USBSZkZn6pYd3M2hd" +
    "FMy92eiKrZct/yRzlhG9s0U3HosAAAAAS9ao9toaGAsAAZYBjdMOADLAdTuxxGf7AgAAAAAEWVo=",
  "base64",
);

async function read(path: string, bytes: Uint8Array): Promise<string[]> {
  const files = new MemoryFiles();
  files.files.set(path, { bytes, mode: 0o600 });
  const context = { files, downloads: { get: () => ({ file: path }) } } as unknown as PackContext;
  const list = { path, url: path, mirror: undefined, checksum: "", size: undefined };
  const found: string[] = [];
  await readEntries(list, "\n\n", context, (entry) => found.push(entry));
  return found;
}

Deno.test("readEntries() reads each compression, and refuses a list that is cut", async () => {
  assert.deepEqual(await read("Packages", Buffer.from(text)), entries);
  const lists = { "list.xz": xz, "list.gz": gzipSync(text), "list.zst": zstdCompressSync(text) };
  for (const [path, bytes] of Object.entries(lists)) {
    assert.deepEqual(await read(path, bytes), entries);
    await assert.rejects(read(path, bytes.subarray(10)), /it cannot be read/);
  }
  await assert.rejects(read("list.gz", lists["list.gz"].subarray(0, -20)), /it cannot be read/);
  await assert.rejects(read("list.xz", xz.subarray(0, -40)), /it cannot be read/);
});
