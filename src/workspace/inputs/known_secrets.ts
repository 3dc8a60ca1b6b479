import { Buffer } from "node:buffer";
import { join } from "node:path";
import { walkTree } from "../../assets/assets_tree.ts";
import { isPrivateAsset } from "../../assets/sealed/sealed_paths.ts";
import { HakubeError } from "../../errors.ts";
import { hasOnlyPublicKeys } from "../../formats/public_keys.ts";
import type { Files } from "../../ports.ts";
import type { WorkspaceContext } from "../context.ts";
import { isAgeFile, readOrDecrypt } from "../secrets/encrypted_file.ts";
import { relativeToDefinition } from "../secrets/secret_file.ts";
import { maxConfigSize } from "../secrets/user_secrets.ts";
import type { RenderTarget } from "./input_files.ts";

/** A shorter secret could be in another file by chance, so it only counts if it is the whole file. */
const minContainedLength = 12;

/** The secrets of a cluster that this computer has. */
export interface KnownSecrets {
  /** By their path. */
  readonly texts: ReadonlyMap<string, string>;
  /** The same without the keys in the assets. */
  readonly ofUser: readonly string[];
  /** The files that are there, but cannot be read or decrypted. */
  readonly unread: readonly string[];
}

/** Reads the secret files of a definition. @param withKeys also the private keys in the assets */
export async function readKnownSecrets(
  { inputs, path, assetsDir }: RenderTarget,
  withKeys: boolean,
  context: WorkspaceContext,
): Promise<KnownSecrets> {
  // A render needs no home directory. Without one, no file in it can be found.
  const home = context.environment("HOME") ?? "";
  const named = inputs.filter(({ kind }) => kind === "secret" || kind === "login-key").map((
    { reference },
  ) => relativeToDefinition(path, reference, home));
  const paths = [...named, ...withKeys ? await keyPaths(context.ports.files, assetsDir) : []];
  const [texts, unread] = [new Map<string, string>(), new Array<string>()];
  for (const file of new Set(paths)) {
    const text = await readIfPossible(file, context);
    if (text === undefined) unread.push(file);
    // sshLoginKey can name the public half of a key in an agent, and a rotation leaves new certificates next to keys.
    else if (text.trim() !== "" && !hasOnlyPublicKeys(text)) texts.set(file, text);
  }
  return { texts, ofUser: named.flatMap((file) => texts.get(file) ?? []), unread };
}

/**
 * Compares contents, so it also finds a copy of a secret file, and a file behind a link.
 * @returns a function that gives the path of the first secret in a text
 */
export function knownSecretFinder({ texts }: KnownSecrets): (text: string) => string | undefined {
  const secrets = [...texts].map(([file, text]) => ({
    file,
    plain: withoutSpaces(text),
    // A Secret has it in base64, whose last characters depend on a line feed at the end.
    encoded: Buffer.from(text.trimEnd()).toString("base64").slice(0, -4),
  }));
  return (whole) => {
    const text = withoutSpaces(whole);
    return secrets.find(({ plain, encoded }) =>
      plain.length < minContainedLength
        ? text === plain
        : text.includes(plain) || text.includes(encoded)
    )?.file;
  };
}

/** All private keys in the assets, including those of former nodes and of rotations. */
async function keyPaths(files: Files, assetsDir: string): Promise<string[]> {
  return (await Array.fromAsync(walkTree(files, assetsDir)))
    .filter(({ path }) => isPrivateAsset(path)).map(({ path }) => join(assetsDir, path));
}

/**
 * A machine that only renders may lack the secrets. Then it cannot copy them either.
 * @returns undefined if the file is there, but cannot be read or decrypted
 */
async function readIfPossible(
  file: string,
  context: WorkspaceContext,
): Promise<string | undefined> {
  const { files } = context.ports;
  try {
    const real = await files.realPath(file);
    const isFile = real !== undefined && (await files.stat(real))?.kind !== "other";
    const bytes = isFile ? await files.read(file, maxConfigSize) : undefined;
    if (bytes === undefined) return "";
    if (isAgeFile(bytes)) {
      return new TextDecoder().decode(await readOrDecrypt(file, "secret", maxConfigSize, context));
    }
    files.noteSecret?.(file);
    return new TextDecoder().decode(bytes);
  } catch (error) {
    if (error instanceof HakubeError) return undefined;
    throw error;
  }
}

/** A key that was pasted into YAML has other indentation. */
function withoutSpaces(text: string): string {
  return text.replaceAll(/\s+/g, "");
}
