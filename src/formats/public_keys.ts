/** The text forms of public keys and certificates. */
const publicForms: readonly RegExp[] = [
  // PEM, as in RFC 7468.
  /^-----BEGIN ((?:TRUSTED )?CERTIFICATE|(?:RSA )?PUBLIC KEY)-----[\w\s+/=]+-----END \1-----/gm,
  // RFC 4716, which PuTTY and `ssh-keygen -e` write.
  /^---- BEGIN SSH2 PUBLIC KEY ----\r?\n(?:Comment: .*\r?\n)?[\w\s+/=]+---- END SSH2 PUBLIC KEY ----/gm,
  // A key or a certificate of OpenSSH, with its comment.
  /^[ \t]*(?:ssh|ecdsa|sk)-[\w@.-]+[ \t]+AAAA[\w+/=]+(?:[ \t].*)?$/gm,
  // A recipient of age.
  /^age1[a-z\d]{58}$/gm,
];

/** Whether a text consists of public keys and certificates. Anything else in it, even a comment, may be secret. */
export function hasOnlyPublicKeys(text: string): boolean {
  const rest = publicForms.reduce((rest, form) => rest.replaceAll(form, ""), text);
  return rest !== text && rest.trim() === "";
}
