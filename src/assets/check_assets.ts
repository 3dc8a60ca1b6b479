import { join } from "node:path";
import { mapLimit } from "../concurrency.ts";
import { namesOf } from "../definition/cluster_definition.ts";
import { convertAssets } from "../earlier/convert_assets.ts";
import { AssetsError, hintsForMode } from "../errors.ts";
import type { Files, Ports } from "../ports.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { type ClusterSpec, scriptPath, sshKeyPath } from "../spec/spec.ts";
import { type AssetFile, assetInventory, fileConcurrency } from "./asset_inventory.ts";
import {
  assertPrivateKeys,
  assertSameCluster,
  noAssetsError,
  readAssetsState,
} from "./assets_state.ts";
import type { ClusterRecord } from "./cluster_record.ts";
import { assertFixedSettings } from "./cluster_settings.ts";
import { isRenderedFrom } from "./definition_digest.ts";
import { sha256 } from "./digest.ts";
import { type Manifest, sharedScripts } from "./manifest.ts";
import { sealedPaths } from "./sealed/sealed_paths.ts";

/** Assets that match the definition. Paths are relative to the directory. */
export interface CheckedAssets {
  readonly directory: string;
  readonly manifest: Manifest;
  /** Defined if a cluster was created from these assets. */
  readonly clusterRecord: ClusterRecord | undefined;
  /** The scripts that were edited by hand, if that is allowed. A missing file of the library counts too. */
  readonly edited: readonly string[];
  /** Reads a file. @throws AssetsError if it is missing or has changed since the check */
  read(path: string): Promise<Uint8Array>;
  /** Reads a file with one line, such as the encryption key, without the line feed. */
  readLine(path: string): Promise<string>;
  /** Reads a node's boot script. */
  script(nodeName: string): Promise<string>;
}

/** The assets are of the same cluster, but a render has to update them. */
export class OutdatedAssetsError extends AssetsError {}

/**
 * How much of the assets has to be intact: `all` of them, those of the `masters`, or only what is `used`. The last also
 * accepts another definition, because a pull must not stop a backup.
 */
export type AssetsScope = "all" | "masters" | "used";

export interface AssetsCheck {
  /** Whether scripts may have been edited by hand. */
  readonly allowEdited: boolean;
  /** Default: `all`. */
  readonly scope?: AssetsScope;
  /** The paths of scripts that count as edited, whatever the manifest says. */
  readonly forged?: readonly string[];
}

/**
 * Checks that the assets were rendered from this definition and have not changed since.
 * @throws AssetsError if they do not match
 */
export async function checkAssets(
  spec: ClusterSpec,
  directory: string,
  { files }: Pick<Ports, "files">,
  options: AssetsCheck,
): Promise<CheckedAssets> {
  const state = await readAssetsState(files, directory);
  const { manifest } = state;
  if (manifest === undefined) {
    throw noAssetsError(directory);
  }
  assertSameCluster(state, spec, directory);
  await assertPrivateKeys(files, directory, state);
  if (options.scope !== "used") assertFixedSettings(state.cluster, spec, directory);
  if (options.scope !== "used" && !isRenderedFrom(manifest, spec.definition)) {
    throw new OutdatedAssetsError(
      `the definition has changed since the assets in ${directory} were rendered`,
      [renderHint],
    );
  }
  const reader = new AssetReader(files, directory, manifest, spec, options);
  const edited = await reader.checkAll();
  const { cluster } = await convertAssets(state, directory, files, spec.definition);
  return {
    directory,
    manifest,
    clusterRecord: cluster,
    edited,
    read: (path) => reader.read(path),
    readLine: async (path) => decode(await reader.read(path)).trimEnd(),
    script: async (nodeName) => decode(await reader.read(scriptPath(spec.definition, nodeName))),
  };
}

const renderHint = "run: hakube render DEFINITION";

class AssetReader {
  readonly #inventory: ReadonlyMap<string, AssetFile>;
  readonly #unneeded: ReadonlySet<string>;

  constructor(
    readonly files: Files,
    readonly directory: string,
    readonly manifest: Manifest,
    spec: ClusterSpec,
    readonly options: AssetsCheck,
  ) {
    const { definition } = spec;
    const keys = namesOf(options.scope === "masters" ? definition.workers : []).map((name) =>
      sshKeyPath(definition, name)
    );
    this.#unneeded = new Set(keys.flatMap((path) => [path, `${path}.pub`]));
    this.#inventory = new Map(
      assetInventory(spec, sharedScripts(manifest)).map((file) => [file.path, file]),
    );
  }

  /** @returns the paths of the edited scripts */
  async checkAll(): Promise<string[]> {
    const all = [...this.#inventory.values()];
    const modes = await mapLimit(all, fileConcurrency, (file) => this.#isTooOpen(file));
    const open = all.filter((_, index) => modes[index]).map(({ path }) =>
      join(this.directory, path)
    );
    if (open.length > 0) {
      const [first = ""] = open;
      throw new AssetsError(`other users on this machine can read ${listPaths(open)}`, [
        open.length === 1
          ? `run: chmod 600 ${quoteForShell(first)}`
          : "to restrict the permissions of all files, run: hakube render DEFINITION",
        ...hintsForMode((await this.files.stat(first))?.mode ?? 0),
        "if they may have copied the keys, and no cluster uses these assets, create new secrets: " +
        "hakube render --overwrite-secrets DEFINITION",
      ]);
    }
    const changes = await mapLimit(all, fileConcurrency, (file) => this.#hasChanged(file));
    const changed = all.filter((_, index) => changes[index]);
    this.#assertNoChanges(changed);
    return changed.map(({ path }) => path);
  }

  /** Compares the digest again, so that only checked content is used. */
  async read(path: string): Promise<Uint8Array> {
    const bytes = await this.files.read(join(this.directory, path));
    if (bytes === undefined) {
      throw new AssetsError(`${join(this.directory, path)} is missing`, [renderHint]);
    }
    const file = this.#inventory.get(path);
    if (file !== undefined && !this.#hasDigest(file, bytes)) this.#assertNoChanges([file]);
    return bytes;
  }

  async #isTooOpen(file: AssetFile): Promise<boolean> {
    if (file.mode !== 0o600) return false;
    const info = await this.files.stat(join(this.directory, file.path));
    return info !== undefined && info.kind === "file" && (info.mode & 0o077) !== 0;
  }

  async #hasChanged(file: AssetFile): Promise<boolean> {
    const bytes = await this.files.read(join(this.directory, file.path));
    if (bytes === undefined) {
      if (file.kind === "shared" && this.options.allowEdited) return true;
      if (file.kind === "script" && (this.options.scope ?? "all") !== "all") return true;
      if (this.#mayDiffer(file)) return false;
      // It protects no secret, so it must not stop a recovery or a restore.
      if (file.path === sealedPaths.attributes) return false;
      throw new AssetsError(`${join(this.directory, file.path)} is missing`, [renderHint]);
    }
    return !this.#hasDigest(file, bytes);
  }

  #hasDigest(file: AssetFile, bytes: Uint8Array): boolean {
    // hakube does not use these files on nodes, so users may change them.
    if (file.kind === "note" || this.#mayDiffer(file)) return true;
    return this.manifest.files[file.path] === sha256(bytes) &&
      !this.options.forged?.includes(file.path);
  }

  #mayDiffer({ kind, path }: AssetFile): boolean {
    return this.#unneeded.has(path) ||
      this.options.scope === "used" && kind !== "script" && kind !== "shared";
  }

  /** @throws AssetsError if there are changed files, other than scripts that may be edited */
  #assertNoChanges(changed: readonly AssetFile[]): void {
    const paths = (scripts: boolean) =>
      changed.filter(({ kind }) => (kind === "script" || kind === "shared") === scripts)
        .map(({ path }) => path);
    const others = paths(false).map((path) => join(this.directory, path));
    if (others.length > 0) {
      const verb = others.length === 1 ? "has" : "have";
      throw new AssetsError(
        `${listPaths(others)} ${verb} changed since the last render`,
        [
          "restore the previous version from a backup",
          "or, if the change is intended, run: hakube render DEFINITION",
        ],
      );
    }
    const scripts = paths(true);
    if (scripts.length > 0 && !this.options.allowEdited) throw editedError(this, scripts);
  }
}

type Place = Pick<CheckedAssets, "directory" | "manifest">;

/** @param paths of scripts that are not the rendered ones */
export function editedError(assets: Place, paths: readonly string[]): AssetsError {
  return new AssetsError(
    describeEdits(assets, paths),
    areOutdated(assets, paths)
      ? [
        "to update them, run: hakube render DEFINITION",
        "to use them as they are, add: --allow-edited",
      ]
      : [
        "to discard the edits, run: hakube render DEFINITION",
        "to use the edited scripts, add: --allow-edited",
      ],
  );
}

/** Says why scripts are not the rendered ones. It names those that a person has edited, if there are any. */
export function describeEdits(assets: Place, paths: readonly string[]): string {
  const edited = paths.filter((path) => !areOutdated(assets, [path]));
  const [named, what] = edited.length > 0
    ? [edited, "edited"]
    : [paths, "kept from an earlier render"];
  const list = listPaths(named.map((path) => join(assets.directory, path)));
  return `${list} ${named.length === 1 ? "was" : "were"} ${what}`;
}

function areOutdated({ manifest }: Place, paths: readonly string[]): boolean {
  return paths.every((path) => manifest.outdatedScripts?.includes(path));
}

/** The first two paths and the number of the others. */
export function listPaths(paths: readonly string[]): string {
  const [first, second] = paths;
  if (paths.length <= 2) return paths.join(" and ");
  return `${first}, ${second} and ${paths.length - 2} more`;
}

function decode(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/** Assets that may be incomplete or not match the definition. A clone of a Git repository has no private keys. */
export interface UnverifiedAssets {
  readonly directory: string;
  readonly manifest: Manifest;
  /** Defined if a cluster was created from these assets. */
  readonly clusterRecord: ClusterRecord | undefined;
  /** Reads a file. @returns undefined if it is missing */
  read(path: string): Promise<Uint8Array | undefined>;
}

/**
 * Opens assets without checking them, for commands that change nothing. For example, you can still read a log after you
 * have edited the definition.
 * @returns undefined if there are no assets
 * @throws AssetsError if they belong to another cluster
 */
export async function readAssetsUnverified(
  spec: ClusterSpec,
  directory: string,
  files: Files,
): Promise<UnverifiedAssets | undefined> {
  const state = await readAssetsState(files, directory);
  const { manifest } = state;
  if (manifest === undefined) return undefined;
  assertSameCluster(state, spec, directory);
  const { cluster } = await convertAssets(state, directory, files, spec.definition);
  return {
    directory,
    manifest,
    clusterRecord: cluster,
    read: (path) => files.read(join(directory, path)),
  };
}
