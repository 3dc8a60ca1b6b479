import { localPaths } from "../local_paths.ts";

/** The files with which a team shares its secrets, relative to the assets directory. Git sees the first two. */
export const sealedPaths = {
  encrypted: "secrets.age",
  /** It keeps Git from changing line endings, which would change every checksum. */
  attributes: ".gitattributes",
  /** The version that this computer has last read or written. */
  seen: localPaths.secrets,
  /** Where an earlier release has kept it. Only a tracked file protects it there. */
  seenBefore: ".secrets-seen.json",
  /** It exists from when a clone gets its keys until its first render. */
  received: ".secrets-received",
} as const;

/**
 * Whether a file of the assets belongs into the encrypted file. Certificates do too, because they must fit their keys.
 * Only the name decides, so that neither a definition nor a manifest from Git can add other files.
 */
export function isSealed(path: string): boolean {
  if (/^replaced-\d|^\.\.\/|(^|\/)\.git\/|(^|\/)\.[^/]*$|\/cluster\/addons\/|\.sh$/i.test(path)) {
    return false;
  }
  // The definition can move the keys of etcd and SSH to other directories.
  return path.startsWith("pki/") || /(\.pem|_ed25519)(\.new|\.pub)?$/.test(path);
}

/** Whether a sealed file is a certificate or a public key. */
export function isPublic(path: string): boolean {
  return /(\.crt|\.pub|(?<!-key)\.pem)$/.test(path);
}

/** Whether a file of the assets, or of a copy in them, has a private key or a password. */
export function isPrivateAsset(path: string): boolean {
  const name = path.replace(/^replaced-[^/]+\/((mine|theirs|others)\/)?/, "");
  return isSealed(name) && !isPublic(name) || name === sealedPaths.seen ||
    name === sealedPaths.seenBefore;
}

/** What to do with an old copy of the assets, if the definition has recipients. */
export const pullHint = "a colleague has newer keys; when they are pushed, get them: git pull";

/** What to do if an encrypted file needs an identity. */
export const identityHint =
  "name your age identity with --identity-file FILE, or in HAKUBE_IDENTITY_FILE";
