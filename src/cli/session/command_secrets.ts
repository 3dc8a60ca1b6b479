import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { join, relative } from "node:path";
import { identityHint, sealedPaths } from "../../assets/sealed/sealed_paths.ts";
import type { Sealer } from "../../assets/sealed/sealer.ts";
import type { Side } from "../../assets/sealed/secrets_version.ts";
import { AssetsError, HakubeError } from "../../errors.ts";
import { assetPaths } from "../../plan/plan.ts";
import type { Files } from "../../ports.ts";
import { safeLines } from "../../safe_text.ts";
import type { CliContext, SealedSecrets } from "../cli_context.ts";
import { withDefinition } from "../output/error_report.ts";
import { type Terminal, warn } from "../output/terminal.ts";
import { readIdentities } from "./age_secrets.ts";
import { watchedFiles } from "./watched_files.ts";

interface SecretsFlags {
  readonly assetsDir?: string;
  readonly identityFile?: string;
  readonly mergeSecrets?: true;
  readonly prefer?: Side;
  readonly dryRun?: true;
  readonly json?: true;
  readonly quiet?: true;
}

/** What a command does with the encrypted secrets. */
interface UseOfSecrets {
  /** Whether it decrypts them before it starts. */
  readonly unseals: boolean;
  /** Whether it can change them, and so must stop if it cannot decrypt them. Other commands only warn. */
  readonly isStrict: boolean;
  /** Whether it takes keys from the masters, which no recipient may get without a new approval. */
  readonly fetchesKeys: boolean;
}

/** `addSecretsOptions()` has given each command the options that fit its use. */
function useOfSecrets(command: CommandUnknownOpts): UseOfSecrets {
  const options = command.options.map(({ long }) => long);
  const isStrict = options.includes("--approve-recipient");
  return {
    // An import brings its own keys, and the encrypted file that belongs to them.
    unseals: options.includes("--identity-file") && command.name() !== "import",
    isStrict,
    fetchesKeys: isStrict && ["adopt", "recover"].includes(command.name()),
  };
}

/**
 * What happens to secrets around every command: it unseals them before, seals each change, and warns afterwards about
 * those that Git would take. Most of its code is loaded only for a cluster with recipients.
 */
export class CommandSecrets implements SealedSecrets {
  /** The command must use these files, because they notice each secret that it reads or writes. */
  readonly files: Files;
  recipients: readonly string[] = [];
  isStrict = false;
  /** The paths of the plain secrets that the command has touched. */
  readonly #secrets = new Set<string>();
  #flags: SecretsFlags = {};
  #sealer: Sealer | undefined;

  constructor(private readonly context: CliContext, private readonly terminal: Terminal) {
    this.files = watchedFiles(context.ports.files, {
      secrets: this.#secrets,
      sealer: () => this.#sealer,
    });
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

  /** Runs before the command. @param definition from `clusterArguments` @throws AssetsError if it is strict */
  async open(command: CommandUnknownOpts, definition = ""): Promise<void> {
    this.#flags = command.optsWithGlobals();
    const { unseals, isStrict, fetchesKeys } = useOfSecrets(command);
    this.isStrict = isStrict;
    if (!unseals) return;
    try {
      if (await this.#exists(this.file)) await this.#unseal(fetchesKeys);
      else if (!fetchesKeys) await this.#assertNotDeleted();
    } catch (error) {
      if (isStrict || !(error instanceof HakubeError)) throw error;
      if (!await this.#isReviewer()) {
        this.#warn(error.message, withDefinition(error.hints, definition));
      }
    }
  }

  /** A reviewer has a clone that was never decrypted, and no identity. Such a person misses nothing. */
  async #isReviewer(): Promise<boolean> {
    if (this.identityFile !== undefined || !await this.#exists(this.file)) return false;
    return !await this.#exists(join(this.#directory, sealedPaths.seen));
  }

  #warn(message: string, hints: readonly string[] = []): void {
    warn(this.terminal, message);
    this.terminal.err(safeLines(hints.map((hint) => `  hint: ${hint}`)));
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
    const { mergeSecrets: merges = false, prefer } = this.#flags;
    const readIdentity = () => {
      if (this.identityFile !== undefined) return readIdentities(this.files, this.identityFile);
      throw new AssetsError(`${this.file} has keys that this computer has not decrypted yet`, [
        identityHint,
        "only if all identities are lost, delete this file and run: hakube assets recover DEFINITION",
      ]);
    };
    const { recipients, copy } = await unsealSecrets(
      { directory: this.#directory, readIdentity, merges, prefer },
      { ...this.context.ports, files: this.files },
    );
    if (copy !== undefined) {
      this.#warn(`the keys of both sides are in ${copy}; delete it when the cluster works`);
    }
    if (!fetchesKeys) this.recipients = recipients;
    else if (!this.#flags.dryRun) await forgetRecipients(this.#directory, this.context.ports);
    await this.#startSealing();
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
    if (this.isStrict) await this.#sealer?.seal();
  }

  /** Runs after the command, even if it has failed. @param directory of the definition */
  async close(directory: string): Promise<void> {
    if (this.#secrets.size === 0) return;
    const sealed = this.#sealer?.hasSealed ? this.file : undefined;
    await this.#warnAboutGit(directory, sealed);
    if (sealed === undefined || this.#flags.json || this.#flags.quiet) return;
    const reminder =
      `${sealed} has changed. Commit and push ${this.#directory}, so that your team has it.`;
    this.terminal.err(safeLines([reminder]));
  }

  /** Warns about plain secrets that Git would take. @param sealed the encrypted file, if it has changed */
  async #warnAboutGit(directory: string, sealed: string | undefined): Promise<void> {
    const { gitWarnings } = await import("./git_warnings.ts");
    // An identity opens everything, so it counts even if this command has not read it.
    const paths = [...this.#secrets, join(directory, "age.key")];
    if (this.identityFile !== undefined) paths.push(this.identityFile);
    // One file can be there in two spellings.
    const distinct = new Map(paths.map((path) => [relative(".", path), path]));
    const warnings = await gitWarnings([...distinct.values()], sealed, this.context);
    for (const { message, hint } of warnings) this.#warn(message, [hint]);
  }
}
