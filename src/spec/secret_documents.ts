import { toYaml } from "./yaml_documents.ts";

/** A key that encrypts Secrets in etcd. */
export interface EncryptionKey {
  /** The API server stores this name with each Secret, to find the key again. */
  readonly name: string;
  /** 32 random bytes in base64. */
  readonly secret: string;
}

/**
 * The API server's EncryptionConfiguration. Secrets are encrypted with secretbox (XSalsa20 and Poly1305), the strongest
 * provider that needs no key server. Unencrypted Secrets stay readable, because a cluster may have been created without
 * encryption.
 * @param keys the first one encrypts; all of them decrypt
 * @param encrypts whether new Secrets are encrypted, too. If not, they can only be read
 */
export function encryptionConfig(keys: readonly EncryptionKey[], encrypts: boolean): string {
  const secretbox = { secretbox: { keys: keys.map(({ name, secret }) => ({ name, secret })) } };
  const identity = { identity: {} };
  return toYaml([{
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{
      resources: ["secrets"],
      // The first provider writes.
      providers: encrypts ? [secretbox, identity] : [identity, secretbox],
    }],
  }]);
}
