import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { addonAccess } from "../../spec/addons/addon_downloads.ts";
import { type SecretFile, secretFiles } from "../../spec/secret_files.ts";
import { downloadMirrors, type LoginFile } from "../../spec/site/mirror_access.ts";
import { quote } from "../../text.ts";
import { HakubeError, UsageError } from "../../errors.ts";
import { findSecretProblem } from "../../definition/addons/secret_problem.ts";
import { hintsOf } from "../../finding.ts";
import type { UnusableSecret, UserSecrets } from "../../runs/bundle.ts";
import { homeDirectory, type WorkspaceContext } from "../context.ts";
import { type LoginUse, maxLoginSize, parseLoginFile } from "./login_file.ts";
import { relativeToDefinition } from "./secret_file.ts";
import { decodeText } from "../../formats/decode_text.ts";
import { type DecryptionContext, readOrDecrypt } from "./encrypted_file.ts";

/**
 * Reads the secret files that nodes can get. One that is missing or broken stops only the code that needs it.
 * @param path of the definition; the files are relative to it
 */
export async function readUsableSecrets(
  definition: ClusterDefinition,
  path: string,
  context: WorkspaceContext,
): Promise<UserSecrets & { readonly unusable: readonly UnusableSecret[] }> {
  const [credentials, addonFiles] = [new Map<string, LoginFile>(), new Map<string, Uint8Array>()];
  const hostFiles = new Map<string, Uint8Array>();
  const unusable: UnusableSecret[] = [];
  let cloudConfig: Uint8Array | undefined;
  for (const secret of secretFiles(definition).filter(({ isUnused }) => !isUnused)) {
    const { key, reference, addon = "" } = secret;
    const file = relativeToDefinition(path, reference, homeDirectory(context));
    try {
      if (key === "credentialsFile") {
        credentials.set(
          reference,
          await readLogin(reference, useOf(reference, definition), path, context),
        );
      } else if (key === "secretFile") {
        const name = `secretFile of the add-on ${addon}`;
        addonFiles.set(addon, await readOrDecrypt(file, name, maxConfigSize, context));
      } else if (key === "host.files") hostFiles.set(reference, await readHostFile(file, context));
      else cloudConfig = await readCloudConfig(file, context);
    } catch (error) {
      if (!(error instanceof HakubeError)) throw error;
      unusable.push({ ...secret, file, error });
    }
  }
  return { credentials, cloudConfig, addonFiles, hostFiles, unusable };
}

/**
 * Like {@link readUsableSecrets}, for a command that needs some of the files. By default, those of boot scripts.
 * @throws UsageError when one of them is missing or not valid, or when other users can read it
 */
export async function readUserSecrets(
  definition: ClusterDefinition,
  path: string,
  context: WorkspaceContext,
  isNeeded: (file: SecretFile) => boolean = ({ addon }) => addon === undefined,
): Promise<UserSecrets> {
  const secrets = await readUsableSecrets(definition, path, context);
  const first = secrets.unusable.find(isNeeded);
  if (first !== undefined) throw first.error;
  return secrets;
}

/**
 * Reads the logins for mirrors, add-ons and S3.
 * @returns the logins, by file name as in the definition
 * @throws UsageError when a file is missing or not valid, or when other users can read it
 */
export async function readCredentials(
  definition: ClusterDefinition,
  path: string,
  context: WorkspaceContext,
): Promise<ReadonlyMap<string, LoginFile>> {
  return (await readUserSecrets(definition, path, context, ({ key }) => key === "credentialsFile"))
    .credentials;
}

/** Reads one `credentialsFile`. @param path of the definition @throws UsageError */
export async function readLogin(
  reference: string,
  use: LoginUse,
  path: string,
  context: WorkspaceContext,
): Promise<LoginFile> {
  const file = relativeToDefinition(path, reference, homeDirectory(context));
  const bytes = await readOrDecrypt(file, "credentialsFile", maxLoginSize, context);
  return parseLoginFile(decodeText(bytes), `credentialsFile ${quote(reference)}`, use);
}

function useOf(reference: string, definition: ClusterDefinition): LoginUse {
  const { mirrors: { images, kubernetesPackages, containerdPackages }, addons, snapshots } =
    definition;
  const servers = [
    ...downloadMirrors(definition).map(([, mirror]) => mirror),
    ...Object.values(images),
    ...addons.map((addon) => addonAccess(definition, addon)),
  ];
  return {
    urls: servers.flatMap((server) => server?.credentialsFile === reference ? [server.url] : []),
    isPlain: [kubernetesPackages, containerdPackages, snapshots?.s3].some((server) =>
      server?.credentialsFile === reference
    ),
  };
}

/** Refuses a secret file that Helm or kubectl would misread. @throws UsageError that does not quote it */
export function assertAddonSecrets(
  { addons }: ClusterDefinition,
  { addonFiles }: UserSecrets,
  path: string,
  context: WorkspaceContext,
): void {
  for (const { name, kind, secretFile: reference = "" } of addons) {
    const bytes = addonFiles?.get(name);
    if (bytes === undefined) continue;
    const secretFile = relativeToDefinition(path, reference, homeDirectory(context));
    const found = findSecretProblem({ kind, secretFile }, decodeText(bytes));
    if (found === undefined) continue;
    throw new UsageError(
      `secretFile of the add-on ${name}: "${secretFile}" ${found.message}`,
      hintsOf(found),
    );
  }
}

/** In bytes. The configuration becomes a Secret, which is limited to 1 MiB. */
export const maxConfigSize = 512 * 1024;

/** A failed decryption with a redirection leaves an empty file, which would replace the key on each node. */
async function readHostFile(file: string, context: DecryptionContext): Promise<Uint8Array> {
  const name = "secretFile in host.files";
  const bytes = await readOrDecrypt(file, name, maxConfigSize, context);
  if (bytes.length > 0) return bytes;
  throw new UsageError(`${name}: "${file}" is empty`, [
    "write the secret into it, or remove the entry",
  ]);
}

/** @throws UsageError when the file is missing, empty or too large, or when other users can read it */
export async function readCloudConfig(
  file: string,
  context: DecryptionContext,
): Promise<Uint8Array> {
  const bytes = await readOrDecrypt(file, "cloudProviderConfig", maxConfigSize, context);
  if (bytes.length === 0) {
    throw new UsageError(`cloudProviderConfig: "${file}" is empty`, [
      "write the cloud configuration into it, or remove the key",
    ]);
  }
  return bytes;
}
