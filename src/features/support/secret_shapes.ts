/** Recognizes secrets without knowing them. A node chooses the text, so no pattern may search far and then fail. */

/** What stands in the place of a secret. */
const hidden = "[secret]";

const secretWord = "pass(?:word|wd|phrase)?|pwd|secret|token|credentials?|auth|authorization|" +
  "cookie|signature|sig|(?:api|access|private|secret|certificate|encryption|license)[_-]?key|_key|key-data";

/** The end of a name such as `password`, `DB_PASS`, `clientSecret` or `TOKEN_2`. */
const secretName = `(?:${secretWord})(?:_\\w{1,20})?`;

/** Whether a key or a variable with this name holds a secret. */
export function isSecretName(name: string): boolean {
  return new RegExp(`${secretName}$`, "i").test(name.slice(-100));
}

/** Quotes have backslashes in JSON that is quoted again. A value without its closing quote ends with its line. */
const value = String.raw`(?<quote>\\{0,7}["'])(?<quoted>.*?)(?:(?<!\\)\k<quote>|$)|(?<bare>\S+)`;

/** Each has the group `before`, and then a value. */
const assignments: readonly RegExp[] = [
  // A pair of name and value in YAML or JSON, as Helm and kubectl quote it from a manifest
  String.raw`${secretName}\\{0,7}["']?,?\s{0,40}\\{0,7}["']?value\\{0,7}["']?: ?`,
  String.raw`${secretName}\\{0,7}["']?[ \t]{0,9}[=:][ \t]{0,9}(?:(?:Bearer|Basic) )?`,
  String.raw`(?:--[\w-]{0,30}?${secretName}|--user|\bBearer) `,
].map((before) => new RegExp(`(?<before>${before})(?:${value})`, "gim"));

/** The login in a URL, as for a proxy. A password may have an `@` of its own. */
const urlLogin = /(?<=:\/\/)[^\s/]{1,2000}(?=@)/g;

const tokens: readonly RegExp[] = [
  // A log may have only the start of a key.
  /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(?:[^]{0,8000}?-----END [A-Z ]{0,20}PRIVATE KEY-----|.*)/g,
  /AGE-SECRET-KEY-\w+/gi,
  // Tokens of service accounts
  /\beyJ[\w-]{8}[\w.-]*/g,
  // Tokens of kubeadm
  /\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g,
  urlLogin,
];

/** Replaces everything that could be a secret, and prefers hiding too much. */
export function hideShapes(text: string): string {
  const withoutTokens = tokens.reduce((rest, pattern) => rest.replaceAll(pattern, hidden), text);
  const withoutValues = assignments.reduce(
    (rest, pattern) => rest.replaceAll(pattern, `$<before>$<quote>${hidden}$<quote>`),
    withoutTokens,
  );
  // The second pattern finds a key that is only a small part of a long path.
  return [/[\w+/-]{20,}={0,2}/g, /[A-Za-z0-9+]{20,}/g].reduce(
    (rest, pattern) => rest.replaceAll(pattern, (word) => looksRandom(word) ? hidden : word),
    withoutValues,
  );
}

/** Tells base64 from the long names, paths and checksums of a log, which consist of words, numbers and hex digits. */
function looksRandom(word: string): boolean {
  if (!/[a-z]/.test(word) || !/[A-Z]/.test(word)) return false;
  const rest = word.replaceAll(/[0-9a-f]{8,}|\d{4,}|[A-Z]?[a-z]{3,}|[_/=-]/g, "");
  return rest.length >= Math.max(7, word.length / 5);
}

/** The values that a script or a configuration gives to names of secrets, and the passwords in its URLs. */
export function assignedSecrets(text: string): string[] {
  const values = assignments.flatMap((pattern) => [...text.matchAll(pattern)])
    .map(({ groups }) => groups?.["quoted"] ?? groups?.["bare"] ?? "");
  const logins = text.match(urlLogin) ?? [];
  return [...values, ...logins.map((login) => login.slice(login.indexOf(":") + 1))];
}
