import { Buffer } from "node:buffer";
import * as z from "zod";
import { AssetsError } from "../../errors.ts";
import { parseJson } from "../../formats/read_json.ts";
import { assetPaths } from "../../spec/spec.ts";
import { hakubeVersion } from "../../version.ts";
import {
  type AgeKey,
  armored,
  createDecrypter,
  createEncrypter,
  decryptFile,
  encryptionKind,
  encryptStream,
} from "../archive/age_file.ts";
import { packTree, unpackTree } from "../archive/tar_archive.ts";
import { secretMode } from "../asset_inventory.ts";
import { assertNotNewer } from "../versions.ts";
import { modeOf } from "./local_secrets.ts";
import { isSealed } from "./sealed_paths.ts";
import { sealedFormat, type SecretsVersion, unsealed, versionSchema } from "./secrets_version.ts";
import { quoteForShell } from "../../quote_for_shell.ts";

/** The file in the archive that describes the others. */
const indexPath = "secrets.json";

const indexSchema = versionSchema.omit({ files: true }).extend({
  since: z.record(z.string(), z.string()),
});

/** Makes a tar archive in the text format of age. In a text file, Git keeps both sides of a conflict. */
export async function encryptVersion(
  { history, recipients, clusterId, files }: SecretsVersion,
): Promise<string> {
  const entries = Object.entries(files);
  const since = Object.fromEntries(entries.map(([path, file]) => [path, file.since]));
  const index = {
    formatVersion: sealedFormat,
    hakubeVersion,
    history,
    recipients,
    clusterId,
    since,
  };
  const archive = packTree([
    { path: indexPath, bytes: Buffer.from(JSON.stringify(index)), mode: secretMode },
    ...entries.map(([path, { content }]) => ({
      path,
      bytes: Buffer.from(content, "base64"),
      mode: modeOf(path),
    })),
  ]);
  return armored(await encryptStream(createEncrypter({ kind: "recipients", recipients }), archive));
}

/** @param file for messages @throws AssetsError if it is damaged, or not for this identity */
export async function decryptVersion(
  text: string,
  key: AgeKey,
  file: string,
): Promise<SecretsVersion> {
  const bytes = Buffer.from(text);
  if (encryptionKind(bytes) !== "recipients") throw damagedError(file);
  const archive = await decryptFile(createDecrypter(key, "--identity-file"), bytes, file, [
    'to become one, add your public key to "recipients"; to print it: age-keygen -y FILE',
    "a recipient must then render, approve the key and push; afterwards run: git pull",
  ]);
  const tree = await unpackTree(archive, file).catch(() => []);
  const document = parseJson(tree.find(({ path }) => path === indexPath)?.bytes ?? "");
  assertNotNewer(document, sealedFormat, file);
  const index = indexSchema.safeParse(document).data;
  const others = tree.filter(({ path }) => path !== indexPath);
  const paths = others.map(({ path }) => path);
  // A file without keys would get its recipients accepted, and wait for an import of the real keys.
  if (
    !index?.history.length || !paths.every(isSealed) || !paths.includes(assetPaths.kubernetesCAKey)
  ) throw damagedError(file);
  const files = others.map(({ path, bytes }) => [
    path,
    { content: Buffer.from(bytes).toString("base64"), since: index.since[path] ?? unsealed },
  ]);
  const { history, recipients, clusterId } = index;
  return { history, recipients, clusterId, files: Object.fromEntries(files) };
}

function damagedError(file: string): AssetsError {
  return new AssetsError(`${file} is damaged, or hakube has not written it`, [
    `restore it from Git; to see its versions: git log -- ${quoteForShell(file)}`,
  ]);
}
