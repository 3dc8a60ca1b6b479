import { Buffer } from "node:buffer";

/** What is left of a private key that was given in the place of its path. */
export const hiddenKey = "(not shown)";

/**
 * Other tools take the key itself in a variable, so people try that here. Errors quote paths, and CI keeps errors. So the
 * key is replaced before any other code sees it.
 * @param word an argument, which may begin with its option, or the value of a variable
 */
export function hidePrivateKey(word: string): string {
  const key =
    /AGE-(?:SECRET-KEY|PLUGIN)-(?=[\w-]{20})|(?<=-----BEGIN [A-Z ]{0,20})PRIVATE KEY-(?=[^]{40})/i
      .exec(word);
  const option = /^(?:--\w[\w-]*=|-\w)?/.exec(word)?.[0] ?? "";
  // A command for a node may contain a key on purpose. A key file starts with the key, or with a comment.
  const isKeyFile = /^[\s"']*(?:#|-----BEGIN|AGE-)/i.test(word.slice(option.length));
  // Variables in CI often have a file in base64.
  const decoded = /^[A-Za-z0-9+/=\s]{80,}$/.test(word.slice(option.length))
    ? Buffer.from(word.slice(option.length), "base64").toString()
    : "";
  if (decoded.includes("AGE-SECRET-KEY-")) return `${option}AGE-SECRET-KEY-${hiddenKey}`;
  if (decoded.startsWith("-----BEGIN") && decoded.includes("PRIVATE KEY-")) {
    return `${option}PRIVATE KEY-${hiddenKey}`;
  }
  return key !== null && isKeyFile ? `${option}${key[0]}${hiddenKey}` : word;
}
