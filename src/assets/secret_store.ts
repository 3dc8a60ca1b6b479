import { AssetsError } from "../errors.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { secretMode } from "./asset_inventory.ts";
import type { AssetWriter } from "./asset_writer.ts";
import { type AssetsState, missingKeyHints } from "./assets_state.ts";
import { sha256 } from "./digest.ts";
import { sealedPaths } from "./sealed/sealed_paths.ts";

/** Keeps secrets that cannot be recreated, and creates missing ones. */
export class SecretStore {
  /** A digest of what each leaf certificate was issued for, by the certificate's path. */
  readonly requestDigests = new Map<string, string>();

  /** @param isShared whether the definition has recipients */
  constructor(
    readonly writer: AssetWriter,
    readonly state: AssetsState,
    readonly isShared = false,
  ) {}

  /** Whether the last complete render had this file. */
  wasRendered(path: string): boolean {
    return this.state.manifest?.files[path] !== undefined;
  }

  /** Whether a file is the same as after the last complete render, which has checked it. */
  isUnchanged(path: string, text: string): boolean {
    return this.state.manifest?.files[path] === sha256(text);
  }

  /**
   * Keeps a secret's file or creates it.
   * @param isValid checks an existing file
   * @param expected for the error message: `32 bytes in base64`
   * @throws AssetsError if the file is damaged
   */
  async ensure(
    path: string,
    expected: string,
    create: () => string,
    isValid: (text: string) => boolean,
  ): Promise<string> {
    const existing = await this.writer.readText(path);
    const text = existing ?? create();
    if (!isValid(text)) {
      throw new AssetsError(`${this.writer.fullPath(path)} does not contain ${expected}`, [
        "restore it from a backup",
        "if no cluster uses these assets, delete it and run: hakube render DEFINITION",
      ]);
    }
    await this.writer.put(path, text, secretMode);
    return text;
  }

  /**
   * The nodes of an existing cluster already have its secrets, so a new one would not match.
   * @throws AssetsError if the assets belong to an existing cluster
   */
  assertMayCreate(path: string): void {
    if (this.state.cluster === undefined) return;
    const name = this.state.cluster.clusterName;
    throw new AssetsError(
      `${this.writer.fullPath(path)} is missing, but cluster "${name}" uses it`,
      [
        ...missingKeyHints(this.writer.directory),
        "if you changed etcdPKIDir or sshKeysDir in the definition, change it back",
      ],
    );
  }

  /** Only the user can decide whether to recreate a pair when one file of it is missing. */
  throwIncompletePair(missing: string, existing: string): never {
    const [missingPath, path] = [this.writer.fullPath(missing), this.writer.fullPath(existing)];
    const sealed = quoteForShell(this.writer.fullPath(sealedPaths.encrypted));
    const mergeHints = [
      `if a merge has dropped a colleague's keys, find their commit: git log --all --full-history -- ${sealed}`,
      `then run: git restore --source COMMIT ${sealed} && hakube render DEFINITION --merge-secrets`,
    ];
    throw new AssetsError(`${missingPath} is missing, but ${path} exists`, [
      ...(this.isShared ? mergeHints : []),
      "restore the missing file from a backup",
      `if no cluster uses these assets, delete ${path} too, ` +
      "then run: hakube render DEFINITION",
    ]);
  }
}
