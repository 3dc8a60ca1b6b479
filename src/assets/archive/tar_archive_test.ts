import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type Header, pack } from "tar-stream";
import { refusal } from "../../../tests/support/in_process/refusal.ts";
import { packTree, unpackTree } from "./tar_archive.ts";

async function bytesOf(archive: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of archive) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** Creates an archive as other programs would. */
async function archiveOf(...headers: (Partial<Header> & { name: string })[]): Promise<Uint8Array> {
  const archive = pack();
  const bytes = bytesOf(archive as AsyncIterable<Uint8Array>);
  for (const header of headers) archive.entry({ mode: 0o600, ...header }, Buffer.from(""));
  archive.finalize();
  return await bytes;
}

const encode = (text: string) => new TextEncoder().encode(text);

Deno.test("unpackTree() restores what packTree() packed, including long names", async () => {
  const tree = [
    { path: "pki/kubernetes/sa.key", bytes: encode("a.b\n"), mode: 0o600 },
    { path: `${"a-long-name".repeat(20)}/x`, bytes: new Uint8Array(), mode: 0o644 },
    { path: "pki/ssh/ö_ed25519", bytes: new Uint8Array(5000).fill(255), mode: 0o600 },
  ];
  assert.deepEqual(await unpackTree(await bytesOf(packTree(tree)), "x"), tree);
});

const invalidArchives: readonly (readonly [RegExp, ...(Partial<Header> & { name: string })[]])[] = [
  [/outside the assets/, { name: "assets/../x" }],
  [/outside the assets/, { name: "/etc/passwd" }],
  [/outside the assets/, { name: "other/x" }],
  [/outside the assets/, { name: "assets" }],
  [/outside the assets/, { name: "assets/a\\..\\x" }],
  [/outside the assets/, { name: "assets/a//b" }],
  [/outside the assets/, { name: "assets/./b" }],
  [/is not a file/, { name: "assets/../", type: "directory" }],
  [/is not a file/, { name: "assets/x", type: "symlink", linkname: "/etc/shadow" }],
  [/is not a file/, { name: "assets/x", type: "link", linkname: "assets/y" }],
  [/is not a file/, { name: "assets/x", type: "fifo" }],
  [/contains "a" twice/, { name: "assets/a" }, { name: "assets/a" }],
  [/contains "a" as a file and as a directory/, { name: "assets/a/b" }, { name: "assets/a" }],
];

Deno.test("unpackTree() rejects paths outside the assets and anything that is not a file", async () => {
  for (const [message, ...headers] of invalidArchives) {
    const description = JSON.stringify(headers);
    await assert.rejects(
      unpackTree(await archiveOf(...headers), "x"),
      refusal(message),
      description,
    );
  }
  await assert.rejects(
    unpackTree(encode("x".repeat(2000)), "x"),
    refusal(/does not contain a tar archive/),
  );
});

Deno.test("unpackTree() ignores the lock and special permission bits", async () => {
  const archive = await archiveOf(
    { name: "assets/", type: "directory" },
    { name: "assets/.lock" },
    { name: "assets/x", mode: 0o4755 },
  );
  assert.deepEqual(await unpackTree(archive, "x"), [
    { path: "x", bytes: new Uint8Array(), mode: 0o755 },
  ]);
});
