import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { stringify } from "yaml";
import { packTree } from "../../../src/assets/archive/tar_archive.ts";
import { readManifest } from "../../../src/definition/addons/read_manifest.ts";
import { ArchiveError, unpackTar, unpackTgz } from "../../../src/formats/read_archive.ts";
import { parseJson } from "../../../src/formats/read_json.ts";
import { readYaml } from "../../../src/formats/read_yaml.ts";
import { fc } from "../../support/property/fast_check.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { readSafely } from "./reading.ts";

const pieces = [..."[]{},:-?#|>!'\"\\%@`\t\r\n\x85\0 ", "\n  ", ": ", "- ", "---\n", "...\n"];
const words = ["&a ", "*a", "&MARKER ", "*MARKER", "<<: ", "!!set ", "__proto__", "MARKER", "no"];
const soup = fc.array(fc.constantFrom(...pieces, ...words), { size: "medium" })
  .map((parts) => parts.join(""));

Deno.test("the YAML reader returns plain values, or a problem that does not quote the text", () =>
  fuzz(
    fc.property(soup, fc.constantFrom("yaml-1.2", "kubernetes"), async (text, rules) => {
      const content = await readSafely(() => readYaml(text, { rules }));
      // This fails for a value that contains itself.
      JSON.stringify(content?.documents);
      assert.doesNotMatch(`${content?.problem} ${readManifest(text).problem}`, /MARKER/);
    }),
    10,
  ));

Deno.test("the readers return the value that was written", () =>
  fuzz(fc.property(fc.jsonValue({ maxDepth: 5 }), (generated) => {
    const json = JSON.stringify({ value: generated });
    assert.equal(JSON.stringify(parseJson(json.padEnd(200))), json);
    assert.equal(JSON.stringify(readYaml(stringify(JSON.parse(json))).documents?.[0]), json);
  })));

Deno.test("a damaged archive is read or refused, and never hangs", async () => {
  const files = ["a", "b/c"].map((path) => ({ path, bytes: new Uint8Array(600), mode: 0o600 }));
  const tar = await new Blob(await Array.fromAsync(packTree(files)) as BlobPart[]).bytes();
  const edits = fc.array(
    fc.tuple(fc.nat(), fc.constantFrom(..."0157xgLK\0 ").map((c) => c.charCodeAt(0))),
  );
  const isRefusal = (error: unknown) => assert.ok(error instanceof ArchiveError, `${error}`);
  await fuzz(fc.property(edits, fc.nat(tar.length), async (changes, cut) => {
    const damaged = tar.slice();
    for (const [place, byte] of changes) {
      // The size and the type of the first three entries. The header's checksum must fit, or nothing is read.
      const header = damaged.subarray(place % 3 * 512).subarray(0, 512);
      header[place % 2 === 0 ? 156 : 130 + place % 5] = byte;
      const sum = header.fill(32, 148, 156).reduce((all, one) => all + one);
      header.set(new TextEncoder().encode(sum.toString(8).padStart(6, "0")), 148);
    }
    for (const bytes of [damaged, damaged.subarray(0, cut)]) {
      await unpackTar(bytes).catch(isRefusal);
    }
    await unpackTgz(gzipSync(damaged).subarray(0, cut)).catch(isRefusal);
  }));
});
