import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { unpackTar } from "./read_archive.ts";

/** An archive with one directory. The library does not write a size for a directory, so this writes the header. */
function directoryWithSize(size: number): Buffer {
  const tar = Buffer.alloc(10_240);
  tar.write("site/");
  tar.write(size.toString(8).padStart(11, "0"), 124);
  // The checksum counts its own field as spaces. The type of the entry follows it.
  tar.write("        5", 148);
  tar.write("ustar  ", 257);
  tar.write(tar.reduce((sum, byte) => sum + byte, 0).toString(8).padStart(6, "0"), 148);
  return tar;
}

Deno.test("unpackTar() does not wait for the content of a directory", async () => {
  const [entry] = await unpackTar(directoryWithSize(0));
  assert.equal(entry?.header.type, "directory");
  await assert.rejects(unpackTar(directoryWithSize(4096)), /has a directory with a size/);
});
