import { join } from "node:path";
import { walkTree } from "../../assets/assets_tree.ts";
import { isPrivateAsset, sealedPaths } from "../../assets/sealed/sealed_paths.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { decodeText } from "../../formats/decode_text.ts";
import type { Files } from "../../ports.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import { userSecretTexts } from "../../runs/secret_mask.ts";
import { ArchiveMask } from "./archive_mask.ts";
import { LeftOutValues } from "./left_out.ts";
import { assignedSecrets } from "./secret_shapes.ts";

/** In bytes. Keys are much smaller. */
const maxKeySize = 64 * 1024;

/** Collects the secrets that this computer has. Private fields hold them, so that nothing prints them. */
export class KnownSecrets {
  /** What the definition and the record have lost. Some of it may be secret. */
  readonly leftOut = new LeftOutValues();
  readonly #files: string[] = [];
  readonly #passwords = new Set<string>();

  addPasswords(passwords: readonly string[]): void {
    for (const password of passwords) this.#passwords.add(password);
  }

  addUserSecrets(secrets: UserSecrets): void {
    const { files, passwords } = userSecretTexts(secrets);
    this.#files.push(...files);
    this.addPasswords(passwords);
  }

  /** Hooks, values and files for the machines should have no secrets, but people write some into them. */
  addNamedFiles({ copiedFiles = [] }: ClusterDefinition): void {
    for (const { copy } of copiedFiles) {
      // `$TOKEN` and `{{ .Values.token }}` only refer to a secret.
      this.addPasswords(assignedSecrets(decodeText(copy)).filter((value) => !/^[${]/.test(value)));
    }
  }

  /** Reads every key in the directory, whatever its manifest says: also replaced ones, and those of former nodes. */
  async addAssets(files: Files, directory: string): Promise<void> {
    const copies: readonly string[] = [sealedPaths.seen, sealedPaths.seenBefore];
    for await (const { path, isFile } of walkTree(files, directory)) {
      if (!isFile || !isPrivateAsset(path) || copies.includes(path)) continue;
      const text = decodeText(
        await files.read(join(directory, path), maxKeySize) ?? new Uint8Array(),
      );
      this.#files.push(text);
      if (!text.includes("-----BEGIN")) this.addPasswords(text.split(/\s+/));
    }
  }

  createMask(): ArchiveMask {
    return new ArchiveMask(this.#files, [...this.#passwords, ...this.leftOut.texts]);
  }
}
