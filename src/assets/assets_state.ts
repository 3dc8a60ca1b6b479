import { join, posix } from "node:path";
import { allNodes } from "../definition/cluster_definition.ts";
import { assetPaths, type ClusterSpec } from "../spec/spec.ts";
import { listNames } from "../text.ts";
import { AssetsError } from "../errors.ts";
import type { Files } from "../ports.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { assetsOption } from "./asset_inventory.ts";
import { walkTree } from "./assets_tree.ts";
import { type ClusterRecord, readClusterRecord } from "./cluster_record.ts";
import { localPaths } from "./local_paths.ts";
import { type Manifest, readManifest } from "./manifest.ts";
import { identityHint, sealedPaths } from "./sealed/sealed_paths.ts";

/** The two files that describe an assets directory. */
export interface AssetsState {
  readonly manifest: Manifest | undefined;
  /** Defined if a cluster was created from these assets. */
  readonly cluster: ClusterRecord | undefined;
}

/** Reads the manifest and the cluster record. @throws AssetsError if one of them is damaged */
export async function readAssetsState(files: Files, directory: string): Promise<AssetsState> {
  return {
    manifest: await readManifest(files, directory),
    cluster: await readClusterRecord(files, directory),
  };
}

/** @throws AssetsError if the assets belong to a cluster with another name, or with none of the addresses */
export function assertSameCluster(
  { manifest, cluster }: AssetsState,
  { definition }: ClusterSpec,
  directory: string,
): void {
  const name = (cluster ?? manifest)?.clusterName;
  const expected = definition.clusterName;
  if (name !== undefined && name !== expected) {
    throw new AssetsError(
      `${directory} contains the assets of cluster "${name}", not "${expected}"`,
      [
        ...otherDirectoryHints(directory),
        ...(cluster === undefined
          ? [
            `or, if you renamed the cluster and have not installed it yet, run: mv ${
              quoteForShell(directory)
            } ${quoteForShell(`${directory}-${name}`)}`,
          ]
          : []),
      ],
    );
  }
  const known = new Set(Object.values(manifest?.nodes ?? {}));
  if (known.size === 0 || allNodes(definition).some(({ privateIP }) => known.has(privateIP))) {
    return;
  }
  const addresses = listNames([...known], 3);
  const movedHint = "if it is the same cluster and all its addresses have changed, delete " +
    `${join(directory, assetPaths.manifest)}, then run: hakube render DEFINITION`;
  if (cluster !== undefined) {
    throw new AssetsError(
      `${directory} contains the assets of another cluster "${name}", with the nodes ${addresses}`,
      [...otherDirectoryHints(directory), movedHint],
    );
  }
  // A cluster may exist without a record, for example one from user data. So the old keys are only moved, by the user.
  const move = `mv ${quoteForShell(directory)} ${quoteForShell(`${directory}-old`)}`;
  throw new AssetsError(
    `${directory} was rendered for other addresses than those in the definition: ${addresses}`,
    [
      `if you have only corrected the addresses and installed nothing yet, run: ${move} && hakube render DEFINITION`,
      `for a second cluster, ${newDirectoryHint(directory)}`,
      movedHint,
    ],
  );
}

/** The first line of hakube's `.gitignore`, which is the first file that a render writes. */
export const gitignoreTitle =
  "# Written by hakube render. Allows only files without secrets in a repository.";

/**
 * Protects the files of other programs, such as hakube-installer. Before the first render, the directory may contain
 * accepted host keys, and the CAs and keys of a running cluster.
 * @throws AssetsError if there are other files
 */
export async function assertNoForeignFiles(
  files: Pick<Files, "read" | "stat" | "list">,
  directory: string,
  { cas }: ClusterSpec,
): Promise<void> {
  for (const path of [assetPaths.manifest, assetPaths.cluster]) {
    if (await files.stat(join(directory, path)) !== undefined) return;
  }
  const gitignore = await files.read(join(directory, assetPaths.gitignore));
  // A render was interrupted.
  if (new TextDecoder().decode(gitignore).startsWith(gitignoreTitle)) return;
  const expected = new Set<string>([
    assetPaths.knownHosts,
    assetPaths.serviceAccountKey,
    assetPaths.serviceAccountPublicKey,
    ...cas.flatMap(({ certificatePath, keyPath }) => [certificatePath, keyPath]),
  ]);
  for await (const { path } of walkTree(files, directory)) {
    if (
      expected.has(path) || path.startsWith(`${posix.dirname(localPaths.approvals)}/`) ||
      path.endsWith("/.gitignore")
    ) continue;
    throw new AssetsError(
      `${directory} contains files of another program, such as ${join(directory, path)}`,
      otherDirectoryHints(directory),
    );
  }
}

function newDirectoryHint(directory: string): string {
  const other = quoteForShell(`${directory}-new`);
  return `use another directory: hakube render --assets-dir ${other} DEFINITION`;
}

function otherDirectoryHints(directory: string): string[] {
  return [
    newDirectoryHint(directory),
    "or keep each definition in its own directory, because the assets are next to it",
  ];
}

/**
 * Protects existing clusters from `--overwrite-secrets`, which would lock everybody out of them.
 * @param destroyCluster the cluster's name, if the user agrees to lose it
 * @throws AssetsError if the assets belong to an existing cluster that the user did not name
 */
export function assertMayOverwrite(
  state: AssetsState,
  directory: string,
  destroyCluster: string | undefined,
): void {
  const name = state.cluster?.clusterName;
  if (name === undefined || name === destroyCluster) return;
  throw new AssetsError(
    `the existing cluster "${name}" uses the secrets in ${directory}`,
    [
      "to renew certificates, run without --overwrite-secrets",
      `to overwrite the secrets and lose access to the cluster, add: --destroy-cluster ${name}`,
    ],
  );
}

/** Private keys that every render creates, and that Git ignores. */
const privateKeys = [
  assetPaths.kubernetesCAKey,
  assetPaths.serviceAccountKey,
  assetPaths.encryptionKey,
];

/** Whether the rendered assets have no private keys, as in a clone of a Git repository. */
export async function lacksPrivateKeys(
  files: Pick<Files, "stat">,
  directory: string,
  { manifest }: Pick<AssetsState, "manifest">,
): Promise<boolean> {
  if (manifest === undefined) return false;
  const found = await Promise.all(privateKeys.map((path) => files.stat(join(directory, path))));
  return found.every((info) => info === undefined);
}

/** @throws AssetsError if the private keys are not on this machine */
export async function assertPrivateKeys(
  files: Pick<Files, "stat">,
  directory: string,
  state: AssetsState,
): Promise<void> {
  if (!await lacksPrivateKeys(files, directory, state)) return;
  const path = join(directory, assetPaths.kubernetesCAKey);
  const message = `${path} is missing, like all private keys in ${directory}`;
  if (await files.stat(join(directory, sealedPaths.encrypted)) !== undefined) {
    throw new AssetsError(message, [`they are in ${sealedPaths.encrypted}; ${identityHint}`]);
  }
  throw new AssetsError(message, [
    ...missingKeyHints(directory),
    ...(state.cluster === undefined
      ? [
        "if there is no cluster yet, create new keys: hakube render --overwrite-secrets DEFINITION",
      ]
      : []),
  ]);
}

const recoverHint =
  "if no copy is left, rebuild the assets from the running cluster: hakube assets recover DEFINITION";

/** Says where a missing private key may come from. */
export function missingKeyHints(directory: string): string[] {
  const option = assetsOption(directory);
  return [
    `private keys are never in Git; restore them from a backup: hakube assets import FILE${option}`,
    `or ask a colleague who has them to run: hakube assets export FILE${option}`,
    recoverHint,
  ];
}

/** Only a command that can create a cluster may suggest a render: new keys are useless for an existing one. */
export class NoAssetsError extends AssetsError {}

/** There is no complete render in this directory. */
export function noAssetsError(directory: string): AssetsError {
  return new NoAssetsError(`no assets found in ${directory}`, [
    `if the cluster exists, restore its assets from a backup: hakube assets import FILE${
      assetsOption(directory)
    }`,
    recoverHint,
  ]);
}

/** The masters may not trust the CAs in the assets yet, so certificates from these could lock a master out. */
export function unfinishedRecoveryError(directory: string): AssetsError {
  return new AssetsError(`the recovery of the assets in ${directory} is not finished`, [
    "to finish it: hakube assets recover DEFINITION",
  ]);
}
