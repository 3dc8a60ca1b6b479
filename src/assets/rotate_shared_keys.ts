import { join } from "node:path";
import type { Ports } from "../ports.ts";
import type { EncryptionKey } from "../spec/secret_documents.ts";
import { assetPaths, type ClusterSpec } from "../spec/spec.ts";
import { publicMode, secretMode } from "./asset_inventory.ts";
import { changeAssets } from "./change_assets.ts";
import {
  formatEncryptionKeys,
  hasEncryptionKeys,
  makeEncryptionKey,
  parseEncryptionKeys,
} from "./encryption_keys.ts";
import { NewSecrets } from "./new_secrets.ts";
import {
  generateKeyPair,
  keyPairFromPem,
  privateKeyToPem,
  publicKeyToPem,
} from "./pki/key_pair.ts";

/**
 * What the assets say about a new key. `accepted`: masters accept it, but do not use it yet. `used`: they use it, and
 * still accept the old one. `only`: they do not accept the old one.
 */
export type RotationState = "accepted" | "used" | "only";

/** A key that all masters share, and that can be replaced in the assets step by step. */
export abstract class SharedKeyAssets {
  protected readonly newSecrets: NewSecrets;

  constructor(protected readonly options: SharedKeyOptions) {
    this.newSecrets = new NewSecrets(options.ports.files, options.directory);
  }

  /** @returns undefined if no rotation was started */
  abstract state(): Promise<RotationState | undefined>;
  /** Starts a rotation, or changes the assets to its next state. */
  abstract advance(): Promise<RotationState>;
  /** No master accepts the old key any more. */
  abstract finish(): Promise<void>;
}

export interface SharedKeyOptions {
  readonly spec: ClusterSpec;
  readonly directory: string;
  readonly ports: Pick<Ports, "files" | "clock" | "random">;
}

const {
  encryptionKey: encryptionKeyPath,
  serviceAccountKey: signingKeyPath,
  serviceAccountPublicKey: publicKeysPath,
} = assetPaths;

/** The keys of earlier rotations, in the same format as `encryption.key`. */
export const oldEncryptionKeys = `${encryptionKeyPath}.old`;

/** All states, in order. */
export const rotationStates: readonly RotationState[] = ["accepted", "used", "only"];

/** @param state undefined if no rotation was started */
export function nextState(state: RotationState | undefined): RotationState {
  return rotationStates[state === undefined ? 0 : rotationStates.indexOf(state) + 1] ?? "only";
}

/** The key that encrypts Secrets in etcd. */
export class EncryptionKeyAssets extends SharedKeyAssets {
  async state(): Promise<RotationState | undefined> {
    const text = await this.newSecrets.read(encryptionKeyPath);
    if (text === undefined) return undefined;
    const [added] = parseEncryptionKeys(text);
    const keys = await this.keys();
    const position = keys.findIndex(({ secret }) => secret === added?.secret);
    if (position < 0) return undefined;
    return position > 0 ? "accepted" : keys.length > 1 ? "used" : "only";
  }

  async advance(): Promise<RotationState> {
    const state = nextState(await this.state());
    const keys = await this.keys();
    const added = await this.newKey();
    const others = keys.filter(({ secret }) => secret !== added.secret);
    if (state === "only") await this.#keepOldKeys(others);
    const lists = { accepted: [...others, added], used: [added, ...others], only: [added] };
    await this.#replaceKeys(lists[state]);
    return state;
  }

  async finish(): Promise<void> {
    await this.newSecrets.finish(encryptionKeyPath);
  }

  /** The new key. It is created if there is none. */
  async newKey(): Promise<EncryptionKey> {
    const all = [...await this.keys(), ...await this.oldKeys()];
    const numbers = all.map(({ name }) => Number(name.replace("key", "")));
    const name = `key${Math.max(...numbers) + 1}`;
    const create = () =>
      formatEncryptionKeys([{ name, secret: makeEncryptionKey(this.options.ports.random) }]);
    const [key] = parseEncryptionKeys(await this.newSecrets.ensure(encryptionKeyPath, create));
    if (key === undefined) throw new Error(`${encryptionKeyPath}.new is empty`);
    return key;
  }

  /** The keys that masters get. The first one is in use. */
  async keys(): Promise<EncryptionKey[]> {
    return parseEncryptionKeys(await this.newSecrets.readCurrent(encryptionKeyPath));
  }

  /** The keys of earlier rotations. */
  async oldKeys(): Promise<EncryptionKey[]> {
    const lines = (await this.newSecrets.readCurrent(oldEncryptionKeys)).split("\n");
    return lines.map((line) => line.trim()).filter(hasEncryptionKeys).flatMap(parseEncryptionKeys);
  }

  /** Lets masters read, but not write, with these keys too. */
  async addKeys(added: readonly EncryptionKey[]): Promise<void> {
    await this.#replaceKeys([...await this.keys(), ...added]);
  }

  /** Undoes {@link addKeys}. @returns false during a rotation, which removes these keys at its end */
  async dropOldKeys(): Promise<boolean> {
    if (await this.state() !== undefined) return false;
    const keys = await this.keys();
    if (keys.length === 1) return true;
    await this.#keepOldKeys(keys.slice(1));
    await this.#replaceKeys(keys.slice(0, 1));
    return true;
  }

  async #replaceKeys(keys: readonly EncryptionKey[]): Promise<void> {
    const { spec, directory, ports } = this.options;
    await changeAssets(spec, directory, ports, async ({ writer }) => {
      await writer.put(encryptionKeyPath, formatEncryptionKeys(keys), secretMode);
    });
  }

  /** Snapshots from before the rotation can only be read with the old keys. */
  async #keepOldKeys(keys: readonly EncryptionKey[]): Promise<void> {
    const { ports: { files }, directory } = this.options;
    const text = await this.newSecrets.readCurrent(oldEncryptionKeys);
    const added = keys.filter(({ secret }) => !text.includes(secret));
    // A person may have added a line without its end.
    const bytes = new TextEncoder().encode(
      text.replace(/.$/, "$&\n") + formatEncryptionKeys(added),
    );
    await files.writeAtomically(join(directory, oldEncryptionKeys), bytes, secretMode);
  }
}

/**
 * The key that signs the tokens of service accounts. `sa.pub` has the public keys of all accepted tokens. The line
 * `# until TIME` above the old key shows when it signed its last token.
 */
export class ServiceAccountKeyAssets extends SharedKeyAssets {
  async state(): Promise<RotationState | undefined> {
    const key = await this.newSecrets.read(signingKeyPath);
    if (key === undefined) return undefined;
    const own = await derivePublicKey(key);
    const accepted = await this.newSecrets.readCurrent(publicKeysPath);
    if (!accepted.includes(own)) return undefined;
    if (await this.newSecrets.readCurrent(signingKeyPath) !== key) return "accepted";
    return accepted === own ? "only" : "used";
  }

  async advance(): Promise<RotationState> {
    const { spec, directory, ports } = this.options;
    const state = nextState(await this.state());
    const create = async () => await privateKeyToPem((await generateKeyPair()).privateKey);
    const key = await this.newSecrets.ensure(signingKeyPath, create);
    const own = await derivePublicKey(key);
    const current = await this.newSecrets.readCurrent(publicKeysPath);
    const others = current.replace(own, "").replaceAll(/^#.*\n/gm, "");
    const now = ports.clock.now().toISOString();
    const accepted = {
      accepted: `${others}${own}`,
      used: `${own}# until ${now}\n${others}`,
      only: own,
    };
    await changeAssets(spec, directory, ports, async ({ writer }) => {
      // The public keys first: they always include the current key.
      await writer.put(publicKeysPath, accepted[state], publicMode);
      if (state !== "accepted") await writer.put(signingKeyPath, key, secretMode);
    });
    return state;
  }

  async finish(): Promise<void> {
    await this.newSecrets.finish(signingKeyPath);
  }

  /** When the old key signed its last token; undefined unless the state is `used`. */
  async replacedAt(): Promise<Date | undefined> {
    const time = /^# until (\S+)$/m.exec(await this.newSecrets.readCurrent(publicKeysPath))?.[1];
    return time === undefined ? undefined : new Date(time);
  }
}

async function derivePublicKey(pem: string): Promise<string> {
  const pair = await keyPairFromPem(pem);
  if (pair === undefined) throw new Error(`${signingKeyPath}.new is damaged`);
  return await publicKeyToPem(pair.publicKey);
}
