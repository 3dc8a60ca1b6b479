import { mapLimit } from "../concurrency.ts";
import type { Ports } from "../ports.ts";
import { type ClusterSpec, scriptPath, sshKeyPath } from "../spec/spec.ts";
import { fileConcurrency, publicMode, secretMode } from "./asset_inventory.ts";
import { changeAssets } from "./change_assets.ts";
import { sha256 } from "./digest.ts";
import { readManifest } from "./manifest.ts";
import { NewSecrets } from "./new_secrets.ts";
import { createEd25519KeyFile, extractPublicKey } from "./openssh_key.ts";
import type { SecretStore } from "./secret_store.ts";
import { sshKeyComment } from "./shared_secrets.ts";

/** The key that replaces the cluster's SSH key for a node. */
export interface NewSshKey {
  readonly nodeName: string;
  /** Text of the private key. */
  readonly privateKey: string;
  /** The line for authorized_keys. */
  readonly publicLine: string;
}

/** Replaces the cluster's SSH keys in the assets. */
export class SshKeyAssets {
  readonly #plan: ClusterSpec;
  readonly #directory: string;
  readonly #ports: Pick<Ports, "files" | "random">;
  readonly #new: NewSecrets;

  constructor(spec: ClusterSpec, directory: string, ports: Pick<Ports, "files" | "random">) {
    this.#plan = spec;
    this.#directory = directory;
    this.#ports = ports;
    this.#new = new NewSecrets(ports.files, directory);
  }

  /** The new keys of a rotation that was started and is not finished. */
  async started(): Promise<NewSshKey[]> {
    const keys = await mapLimit(this.#nodeNames, fileConcurrency, async (nodeName) => {
      const text = await this.#new.read(this.#path(nodeName));
      return text === undefined ? [] : [this.#newKey(nodeName, text)];
    });
    return keys.flat();
  }

  /** Starts a rotation: creates a new key for each node. */
  async start(): Promise<NewSshKey[]> {
    return await mapLimit(this.#nodeNames, fileConcurrency, async (nodeName) => {
      const create = () =>
        createEd25519KeyFile(this.#ports.random.bytes(32), this.#comment(nodeName));
      return this.#newKey(nodeName, await this.#new.ensure(this.#path(nodeName), create));
    });
  }

  /** Completes {@link adopt} if it was interrupted. */
  async repair(): Promise<void> {
    const manifest = await readManifest(this.#ports.files, this.#directory);
    const keys = await mapLimit(await this.started(), fileConcurrency, async (key) => {
      const path = this.#path(key.nodeName);
      const isAdopted = await this.#new.readCurrent(path) === key.privateKey &&
        manifest?.files[path] === sha256(key.privateKey);
      return !isAdopted && await this.#new.readCurrent(`${path}.pub`) === `${key.publicLine}\n`
        ? [key]
        : [];
    });
    if (keys.flat().length > 0) await this.adopt(keys.flat());
  }

  /**
   * Makes new keys the current ones, in the boot scripts too. Repeating it changes nothing. The private keys come last:
   * as long as they are the old ones, {@link repair} can tell which scripts were edited by hand.
   */
  async adopt(keys: readonly NewSshKey[]): Promise<void> {
    await this.#change(keys, (secrets, key) => this.#adoptPublicKey(secrets, key));
    await this.#change(
      keys,
      ({ writer }, { nodeName, privateKey }) =>
        writer.put(this.#path(nodeName), privateKey, secretMode),
    );
  }

  /** The old keys are gone from these nodes. */
  async finish(keys: readonly NewSshKey[]): Promise<void> {
    await mapLimit(keys, fileConcurrency, ({ nodeName }) => this.#new.finish(this.#path(nodeName)));
  }

  async #change(
    keys: readonly NewSshKey[],
    change: (secrets: SecretStore, key: NewSshKey) => Promise<void>,
  ): Promise<void> {
    await changeAssets(this.#plan, this.#directory, this.#ports, async (secrets) => {
      await mapLimit(keys, fileConcurrency, (key) => change(secrets, key));
    });
  }

  async #adoptPublicKey(
    secrets: SecretStore,
    { nodeName, privateKey, publicLine }: NewSshKey,
  ): Promise<void> {
    const { writer } = secrets;
    const path = this.#path(nodeName);
    await writer.put(`${path}.pub`, `${publicLine}\n`, publicMode);
    const oldKey = extractPublicKey(await writer.readText(path) ?? "");
    const newKey = extractPublicKey(privateKey);
    const script = scriptPath(this.#plan.definition, nodeName);
    const text = await writer.readText(script);
    if (oldKey === undefined || newKey === undefined || text === undefined) return;
    const wasEdited = !secrets.isUnchanged(script, text) &&
      !secrets.isUnchanged(script, text.replaceAll(newKey, oldKey));
    await writer.put(script, text.replaceAll(oldKey, newKey), publicMode);
    // Keep the digest of the rendered script, so that `install` still notices the edit.
    if (wasEdited) writer.digests.delete(script);
  }

  #newKey(nodeName: string, privateKey: string): NewSshKey {
    const publicLine = `${extractPublicKey(privateKey)} ${this.#comment(nodeName)}`;
    return { nodeName, privateKey, publicLine };
  }

  get #nodeNames(): string[] {
    return this.#plan.nodes.map(({ node }) => node.nodeName);
  }

  #path(nodeName: string): string {
    return sshKeyPath(this.#plan.definition, nodeName);
  }

  #comment(nodeName: string): string {
    return sshKeyComment(this.#plan.definition, nodeName);
  }
}
