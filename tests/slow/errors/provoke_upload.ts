import { Buffer } from "node:buffer";
import { type Header, pack } from "tar-stream";
import { sha256 } from "../../../src/assets/digest.ts";
import { type PackAnswers, PackedCluster, packPath } from "../../support/fakes/packed_cluster.ts";
import type { Provocation } from "../../support/in_process/provocation.ts";

let shared: Promise<{ readonly packed: PackedCluster; readonly bytes: Uint8Array }> | undefined;

/** No provocation changes the cluster, so they can share one. */
async function install(): Promise<Awaited<NonNullable<typeof shared>>> {
  const packed = await PackedCluster.install();
  await packed.pack();
  return { packed, bytes: await packed.bytes() };
}

function byInstall(
  title: string,
  prepare: (packed: PackedCluster, bytes: Buffer) => unknown,
  answers: PackAnswers = {},
): Provocation {
  return {
    title,
    provoke: async () => {
      const { packed, bytes } = await (shared ??= install());
      const { cluster } = packed;
      const definition = await cluster.definition();
      await packed.write(bytes);
      await prepare(packed, Buffer.from(bytes));
      packed.answerWith(answers);
      const run = (option: string) => cluster.hakube("install", "--yes", option);
      const { code, stderr } = await run("--quiet");
      const last = (await run("--json")).stdout.trimEnd().split("\n").at(-1);
      if (definition !== await cluster.definition()) await cluster.edit(JSON.parse(definition));
      return { text: stderr, code, kind: JSON.parse(last ?? "").error };
    },
  };
}

/** Replaces the pack with these entries. The definition has their checksum. */
function withEntries(entries: (index: string) => [Partial<Header> & { name: string }, string?][]) {
  return async (packed: PackedCluster, bytes: Buffer): Promise<void> => {
    const [index = ""] = /\{\n {2}"kind": "PackIndex".*?\n\}\n/s.exec(bytes.toString()) ?? [];
    const archive = pack();
    for (const [header, text = ""] of entries(index)) archive.entry(header, text);
    archive.finalize();
    await packed.write(Buffer.concat(await Array.fromAsync(archive as AsyncIterable<Buffer>)));
    await packed.name();
  };
}

const indexEntry = { name: "hakube-pack.json" };
const nothing = (): void => {};

/** Files that are not the definition's pack, and masters that cannot take it. */
export const uploadErrors: readonly Provocation[] = [
  byInstall("a missing file", ({ cluster }) => cluster.files.remove(packPath)),
  byInstall("a text file", (packed) => packed.write(Buffer.from("<html>".repeat(500)))),
  byInstall("another archive", withEntries(() => [[{ name: "backup/etc" }, "text"]])),
  byInstall(
    "a cut file",
    (packed, bytes) => packed.write(bytes.subarray(0, bytes.length - 20_000)),
  ),
  byInstall("a changed byte", (packed, bytes) => {
    bytes[bytes.indexOf("shared layer")] = 0;
    return packed.write(bytes);
  }),
  byInstall(
    "another pack",
    ({ cluster }) => cluster.edit({ pack: { file: "./site.tar", sha256: sha256("other") } }),
  ),
  byInstall(
    "a pack for other versions",
    ({ cluster }) => cluster.edit({ containerdVersion: "2.3.5" }),
  ),
  byInstall(
    "a path that leaves its directory",
    withEntries((index) => [[indexEntry, index], [{ name: "../etc/passwd" }, "text"]]),
  ),
  byInstall(
    "such a path in the index",
    withEntries((index) => [[indexEntry, index.replace('"mirrors.yaml"', '"/etc/passwd"')]]),
  ),
  byInstall(
    "a symbolic link",
    withEntries((index) => [[indexEntry, index], [{ name: "v2", type: "symlink", linkname: "/" }]]),
  ),
  byInstall("a newer format", withEntries(() => [[indexEntry, '{ "formatVersion": 2 }']])),
  byInstall("a damaged index", withEntries(() => [[indexEntry, "{"]])),
  byInstall("a full disk", nothing, { parts: { parts: "", damaged: "", free: 2 ** 29 } }),
  byInstall("a disk that fills up", nothing, {
    put: { result: "failed", reason: "No space left on device" },
  }),
  byInstall("a broken disk", nothing, { put: { result: "damaged" } }),
  byInstall("deleted parts", nothing, { publish: { isComplete: false } }),
];
