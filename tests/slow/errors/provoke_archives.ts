import { generateX25519Identity, identityToRecipient } from "age-encryption";
import {
  createDecrypter,
  createEncrypter,
  decryptFile,
  encryptStream,
} from "../../../src/assets/archive/age_file.ts";
import { exportAssets } from "../../../src/assets/archive/export_assets.ts";
import { importAssets } from "../../../src/assets/archive/import_assets.ts";
import { packTree } from "../../../src/assets/archive/tar_archive.ts";
import { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { Rendering } from "../../support/in_process/rendering.ts";
import { byCall, type Provocation } from "../../support/in_process/provocation.ts";

const identity = await generateX25519Identity();
const lock = { kind: "recipients", recipients: [await identityToRecipient(identity)] } as const;

async function rendered(): Promise<MemoryFiles> {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  return rendering.files;
}

async function exported(): Promise<Uint8Array> {
  return (await exportAssets(await rendered(), "/assets", lock)).bytes;
}

async function imported(
  bytes: Uint8Array,
  files = new MemoryFiles(),
  identities: readonly string[] = [identity],
): Promise<unknown> {
  const decrypter = createDecrypter({ kind: "identities", identities }, "--identity-file");
  return await importAssets(
    files,
    await decryptFile(decrypter, bytes, "x.age"),
    "x.age",
    "/assets",
  );
}

async function withAnotherPassphrase(): Promise<unknown> {
  const decrypter = createDecrypter({ kind: "passphrase", passphrase: "wrong" }, "");
  const encrypter = createEncrypter({ kind: "passphrase", passphrase: "right" });
  encrypter.setScryptWorkFactor(4);
  return await decryptFile(decrypter, await encryptStream(encrypter, packTree([])), "x.age");
}

/** An export with files that hakube would not add. */
async function archiveOf(...paths: readonly string[]): Promise<Uint8Array> {
  const tree = paths.map((path) => ({ path, bytes: new Uint8Array(), mode: 0o600 }));
  return await encryptStream(createEncrypter(lock), packTree(tree));
}

/** Exports that cannot be imported. */
export const archiveErrors: readonly Provocation[] = [
  byCall(
    "import with the wrong identity",
    async () =>
      await imported(await exported(), new MemoryFiles(), [await generateX25519Identity()]),
  ),
  byCall("import with the wrong passphrase", withAnotherPassphrase),
  byCall(
    "import of an incomplete file",
    async () => await imported((await exported()).slice(0, -20)),
  ),
  byCall(
    "import of an archive that hakube did not create",
    async () => await imported(await archiveOf("notes.txt")),
  ),
  byCall(
    "import of an archive with a path outside the directory",
    async () => await imported(await archiveOf("../notes.txt")),
  ),
  byCall(
    "import of an archive with a file inside another file",
    async () => await imported(await archiveOf("pki", "pki/etcd")),
  ),
  byCall("import over edited files", async () => {
    const files = new MemoryFiles();
    const bytes = await exported();
    await imported(bytes, files);
    files.edit("/assets/scripts/m0.sh", "edited\n");
    files.edit("/assets/scripts/m1.sh", "edited\n");
    return await imported(bytes, files);
  }),
  byCall("import over the assets of another cluster", async () => {
    const files = await rendered();
    const manifest = JSON.parse(files.text("/assets/manifest.json"));
    files.edit("/assets/manifest.json", JSON.stringify({ ...manifest, clusterId: "another" }));
    return await imported(await exported(), files);
  }),
];
