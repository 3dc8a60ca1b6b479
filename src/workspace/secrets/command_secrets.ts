/** This folder reads and decrypts the user's secrets, and keeps them out of Git. */

import { join, relative } from "node:path";
import { publicMode } from "../../assets/asset_inventory.ts";
import { identityHint, isSealed, sealedPaths } from "../../assets/sealed/sealed_paths.ts";
import type { Sealer } from "../../assets/sealed/sealer.ts";
import type { Side } from "../../assets/sealed/secrets_version.ts";
import { AssetsError, HakubeError } from "../../errors.ts";
import { asFinding, type Finding } from "../../finding.ts";
import { findRepository, ifReadable } from "../../git/repository.ts";
import { WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { assetPaths } from "../../spec/spec.ts";
import { linesIf, listNames } from "../../text.ts";
import { isPipe, type WorkspaceContext } from "../context.ts";
import { explainForeignFiles } from "../foreign_files.ts";
import { changesKeys, type Needs, needs } from "../needs.ts";
import { HeldAssets } from "./held_assets.ts";
import { readIdentities } from "./identities.ts";
import { watchedFiles } from "./watched_files.ts";

interface SecretsFlags {
  readonly assetsDir?: string;
  readonly identityFile?: string;
  readonly mergeSecrets?: true;
  readonly takeSecrets?: true;
  readonly prefer?: Side;
  readonly dryRun?: true;
  readonly rehearse?: true;
  readonly json?: true;
  readonly quiet?: true;
}

/** The encrypted file in which a team keeps its keys. It need not exist. */
export interface SealedSecrets {
  readonly file: string;
  /** Who can read it, and needs no approval. */
  readonly recipients: readonly string[];
  /** Whether the command stops unless the file is current. Backups, restores and logins go on. */
  readonly isStrict: boolean;
  /** From now on, secrets are sealed for these recipients. Only `approveRecipients()` may call it. */
  sealFor(recipients: readonly string[]): Promise<void>;
  /** Seals what no write of this command would: other recipients, and the keys of a command that was killed. */
  seal(): Promise<void>;
}

/**
 * What happens to secrets around every command: it unseals them before, seals each change, and hides them from Git
 * afterwards. Most of its code is loaded only for a cluster with recipients.
 */
export class CommandSecrets implements SealedSecrets {
  /** The command must use these files, because they notice each secret that it reads or writes. */
  readonly files: Files;
  recipients: readonly string[] = [];
  needs: Needs = needs.nothing;
  readonly #disk: Files;
  readonly #held: HeldAssets;
  #identity: Promise<Uint8Array | undefined> | undefined;
  /** The paths of the plain secrets that the command has touched. */
  readonly #secrets = new Set<string>();
  #hasWrittenKey = false;
  /** The keys are still at the old place of the assets, so these are no new clone. */
  #hasMoved = false;
  #flags: SecretsFlags = {};
  #sealer: Sealer | undefined;
  #trees: WorkTrees | undefined;

  constructor(
    private readonly context: WorkspaceContext,
    private readonly warn: (warning: Finding) => void,
  ) {
    this.#disk = watchedFiles(context.ports.files, {
      secrets: this.#secrets,
      sealer: () => this.#sealer,
      beforePrivateWrite: (path, isSecret) => this.#assertNotTracked(path, isSecret),
      onKeyWritten: (path) => this.#hasWrittenKey ||= this.#isInAssets(path),
      readOnce: (path, maxBytes) => {
        const read = () =>
          path === "-" ? context.readInput(maxBytes) : context.ports.files.read(path, maxBytes);
        return path === this.identityFile
          ? this.#identity ??= read()
          : path === "-"
          ? read()
          : undefined;
      },
    });
    this.#held = new HeldAssets(this.#disk, warn);
    this.files = this.#held.files;
  }

  get #onlyReads(): boolean {
    return !this.needs.writesAssets || this.#flags.dryRun === true || this.#flags.rehearse === true;
  }

  get isStrict(): boolean {
    return changesKeys(this.needs);
  }

  get identityFile(): string | undefined {
    return this.#flags.identityFile || undefined;
  }

  get file(): string {
    return join(this.#directory, sealedPaths.encrypted);
  }

  get #directory(): string {
    return this.#flags.assetsDir ?? "assets";
  }

  #isInAssets(path: string): boolean {
    return !relative(this.#directory, path).startsWith("..");
  }

  /** No rule hides a tracked file, so the next commit would take the new secret. A restore still gets its keys. */
  async #assertNotTracked(path: string, isSecret: boolean): Promise<void> {
    const isKey = isSealed(relative(this.#directory, path)) && this.#isInAssets(path);
    if (isKey ? !this.isStrict : !isSecret) return;
    const trees = this.#trees ??= new WorkTrees(this.context.ports.files);
    if (await trees.stateOf(path) !== "tracked" || await trees.isFiltered(path)) return;
    throw new AssetsError(`Git tracks ${path}, so hakube writes no secret into it`, [
      `remove it from Git, and run this command again: git rm --cached ${quoteForShell(path)}`,
    ]);
  }

  /** Runs before the command. @throws AssetsError if it is strict */
  async open(needed: Needs, flags: SecretsFlags): Promise<void> {
    [this.needs, this.#flags] = [needed, flags];
    if (this.#onlyReads && flags.assetsDir !== undefined) this.#held.protect(flags.assetsDir);
    if (needed.keys === "unused") return;
    await this.#checkMove();
    try {
      if (await this.#exists(this.file)) await this.#unseal(needed.keys === "fetch");
      else if (needed.keys !== "fetch") await this.#assertNotDeleted();
    } catch (error) {
      if (this.isStrict || !(error instanceof HakubeError)) throw error;
      await this.explain(error);
      if (!await this.#isReviewer()) this.warn(asFinding(error));
    }
    if (!needed.survivesConflicts) return;
    const { recordStandIns } = await import("./stand_ins.ts");
    for (const [path, text] of await recordStandIns(this.files, this.#directory)) {
      await this.#held.memory.writeAtomically(path, new TextEncoder().encode(text), publicMode);
      this.warn({
        message:
          `${path} is missing, damaged or in a conflict of Git, but this command can do without it`,
      });
    }
  }

  /** Adds what the assets show about the cause of an error. */
  explain(error: unknown): Promise<void> {
    return explainForeignFiles(error, this.#directory, this.context.ports.files);
  }

  async #checkMove(): Promise<void> {
    const has = (path: string): Promise<boolean> => this.#exists(join(this.#directory, path));
    if (await has(assetPaths.kubernetesCAKey) || !await has(assetPaths.manifest)) return;
    const { findLeftFiles } = await import("./left_files.ts");
    const { keys, exposed } = await findLeftFiles(this.context.ports.files, this.#directory);
    for (const path of exposed) this.#secrets.add(path);
    if (keys === undefined) return;
    if (this.isStrict) throw keys;
    this.#hasMoved = true;
    this.warn(asFinding(keys));
  }

  /** A reviewer has a clone that was never decrypted, and no identity. Such a person misses nothing. */
  async #isReviewer(): Promise<boolean> {
    if (this.identityFile !== undefined || !await this.#exists(this.file)) return false;
    return !await this.#exists(join(this.#directory, assetPaths.kubernetesCAKey));
  }

  /** The command itself reports a directory that it cannot read. */
  async #exists(path: string): Promise<boolean> {
    return await this.files.stat(path).catch(() => undefined) !== undefined;
  }

  async #assertNotDeleted(): Promise<void> {
    if (await this.#exists(join(this.#directory, assetPaths.kubernetesCAKey))) return;
    const { assertNotDeleted } = await import("../../assets/sealed/deleted_secrets.ts");
    await assertNotDeleted(this.files, this.#directory);
  }

  /** Brings the plain secrets up to date with the encrypted file. From then on, each change is sealed. */
  async #unseal(fetchesKeys: boolean): Promise<void> {
    const { forgetRecipients, unsealSecrets } = await import(
      "../../assets/sealed/unseal_secrets.ts"
    );
    const { mergeSecrets: merges = false, takeSecrets: takes = false, prefer } = this.#flags;
    const isOnDisk = !this.#onlyReads || await this.#isOwnNewClone();
    const readIdentity = () => {
      if (this.identityFile !== undefined) return readIdentities(this.files, this.identityFile);
      throw new AssetsError(`${this.file} has keys that this computer has not decrypted yet`, [
        identityHint,
        "only if all identities are lost, delete this file and run: hakube assets recover DEFINITION",
      ]);
    };
    const { recipients, inMemory, refusal, warning } = await unsealSecrets(
      { directory: this.#directory, readIdentity, merges, prefer, takes },
      { ...this.context.ports, files: isOnDisk ? this.#disk : this.#held.memory },
    );
    if (inMemory !== undefined) {
      const { LocalSecrets } = await import("../../assets/sealed/local_secrets.ts");
      await new LocalSecrets(this.#held.memory, this.#directory).replace(inMemory);
    }
    if (refusal !== undefined) throw refusal;
    if (!fetchesKeys) this.recipients = recipients;
    if (this.#onlyReads) return;
    if (warning !== undefined) this.warn({ message: warning });
    if (fetchesKeys) await forgetRecipients(this.#directory, this.context.ports);
    await this.#startSealing();
  }

  /**
   * The first command in a clone keeps the keys that it decrypts, even if it only reads. Scripts rely on that, and name
   * the identity only once. This cannot lock the owner out, and replaces no key.
   */
  async #isOwnNewClone(): Promise<boolean> {
    const { files } = this.context.ports;
    const has = (path: string): Promise<boolean> => this.#exists(join(this.#directory, path));
    if (this.identityFile === undefined || this.#hasMoved) return false;
    if (await has(assetPaths.kubernetesCAKey)) return false;
    if (await has(sealedPaths.seen) || await has(sealedPaths.seenBefore)) return false;
    if (!await files.belongsToUser(this.#directory)) return false;
    try {
      await using _lock = await files.tryLock(join(this.#directory, assetPaths.lock));
      return true;
    } catch (error) {
      // The directory is read-only.
      if (error instanceof AssetsError) return false;
      throw error;
    }
  }

  async #startSealing(): Promise<Sealer> {
    const { Sealer } = await import("../../assets/sealed/sealer.ts");
    this.#secrets.add(join(this.#directory, sealedPaths.seen));
    return this.#sealer ??= new Sealer(this.#directory, this.context.ports);
  }

  async sealFor(recipients: readonly string[]): Promise<void> {
    if (recipients.length > 0) await this.#startSealing();
    this.#sealer?.approve(recipients);
    this.recipients = recipients;
  }

  async seal(): Promise<void> {
    if (this.isStrict) await this.#sealer?.sealRest();
  }

  /**
   * Runs after the command, even if it has failed.
   * @param directory of the definition
   * @returns the last lines for the user
   */
  async close(directory: string): Promise<string[]> {
    if (this.#secrets.size === 0) return [];
    await this.#protectKeys();
    const sealed = this.#sealer?.hasSealed ? this.file : undefined;
    const hidden = await this.#hideFromGit(directory, sealed);
    if (this.#flags.json || this.#flags.quiet) return [];
    return linesIf(
      [hidden.length > 0, `hid ${listNames(hidden, 4)} from Git, in .git/info/exclude`],
      [
        sealed !== undefined,
        `${sealed} has changed. Commit and push ${this.#directory}, so that your team has it.`,
      ],
    );
  }

  /** A command that has written no key changes the assets for this only in Git, and only if it may write them. */
  async #protectKeys(): Promise<void> {
    const { files } = this.context.ports;
    if (
      this.#flags.assetsDir === undefined ||
      !await this.#exists(join(this.#directory, assetPaths.kubernetesCAKey))
    ) return;
    if (
      !this.#hasWrittenKey &&
      (this.#onlyReads || await findRepository(files, this.#directory) === undefined)
    ) return;
    const { protectKeys } = await import("../../assets/local_files.ts");
    await ifReadable(protectKeys(files, this.#directory));
  }

  /**
   * Makes Git ignore the plain secrets, and warns about those that it would still take.
   * @param sealed the encrypted file, if it has changed
   * @returns those that Git did not ignore before
   */
  async #hideFromGit(directory: string, sealed: string | undefined): Promise<string[]> {
    const [{ gitWarnings }, { keepIgnored }] = await Promise.all([
      import("./git_warnings.ts"),
      import("./keep_ignored.ts"),
    ]);
    // An identity opens everything, so it counts even if this command has not read it.
    const paths = [...this.#secrets, join(directory, "age.key")];
    if (this.identityFile !== undefined && !isPipe(this.identityFile)) {
      paths.push(this.identityFile);
    }
    // One file can be there in two spellings.
    const distinct = new Map(paths.map((path) => [relative(".", path), path]));
    const hidden = this.#flags.dryRun
      ? []
      : await keepIgnored([...distinct.values()], this.context, (path) => this.#isInAssets(path));
    const warnings = await gitWarnings([...distinct.values()], sealed, this.context);
    for (const warning of warnings) this.warn(warning);
    return hidden.map((path) => relative(".", path));
  }
}
