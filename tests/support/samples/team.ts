import { armor, Decrypter, generateX25519Identity, identityToRecipient } from "age-encryption";
import { unpackTree } from "../../../src/assets/archive/tar_archive.ts";

/** An age key pair. */
export interface AgePair {
  readonly identity: string;
  readonly recipient: string;
}

/** Does what `age-keygen` does. */
export async function agePair(): Promise<AgePair> {
  const identity = await generateX25519Identity();
  return { identity, recipient: await identityToRecipient(identity) };
}

/** The texts of the files in `secrets.age`, by path. */
export async function sealedTexts(
  text: string,
  { identity }: AgePair,
): Promise<Map<string, string>> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  const tree = await unpackTree(await decrypter.decrypt(armor.decode(text)), "secrets.age");
  return new Map(tree.map(({ path, bytes }) => [path, new TextDecoder().decode(bytes)]));
}
