import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";

const headers: Readonly<Record<string, RegExp>> = {
  "age": /^(?:age-encryption\.org\/|-----BEGIN AGE )/,
  "PGP": /^-----BEGIN PGP MESSAGE/,
  "ansible-vault": /^\$ANSIBLE_VAULT;/,
  "git-crypt": /^\0GITCRYPT/,
};

/** Names the program that has encrypted a file, or values in it. */
export function encryptedWith(text: string): string | undefined {
  const whole = Object.keys(headers).find((name) => headers[name]?.test(text));
  if (whole !== undefined || !/!vault|sops/.test(text)) return whole;
  const { documents = [] } = readYaml(text, { rules: "kubernetes", allowsRepeatedKeys: true });
  // A longer text may have the tag, such as a playbook in a ConfigMap.
  if (text.includes("!vault") && JSON.stringify(documents).includes('"$ANSIBLE_VAULT;')) {
    return "ansible-vault";
  }
  return documents.filter(isObject).some(isEncryptedWithSops) ? "SOPS" : undefined;
}

/** What to do with an encrypted manifest, or with encrypted values. */
export const decryptHint = "decrypt it, and name the result in secretFile";

/**
 * Whether SOPS has encrypted a document, which stays valid YAML. A chart may have its own value `sops`, and an operator
 * in the cluster decrypts a SopsSecret.
 */
function isEncryptedWithSops({ sops, ...rest }: Record<string, unknown>): boolean {
  if (!isObject(sops) || rest["kind"] === "SopsSecret") return false;
  return "mac" in sops || "lastmodified" in sops ||
    JSON.stringify(rest).includes('"ENC[');
}
