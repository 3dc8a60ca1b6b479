import { Buffer } from "node:buffer";
import { encryptedWith } from "../../definition/addons/encrypted_files.ts";
import { itemsOf, readDocuments } from "../../definition/addons/read_manifest.ts";
import { valueAt } from "../../definition/json_path.ts";
import { hasOnlyPublicKeys } from "../../formats/public_keys.ts";
import { quote } from "../../text.ts";
import type { Copy } from "./copies.ts";

/** Recognizes secrets by how they look. No message has a part of a secret. */

/** With the value "true", this annotation says that an object has only settings that anybody may read. */
export const publicAnnotation = "hakube.internal/not-secret";

/** A secret in a copy. */
export interface FoundSecret {
  /** For the end of a sentence: `a private key`. */
  readonly what: string;
  /** It is in an object of Kubernetes, which an annotation can declare harmless. */
  readonly isObject?: boolean;
}

/** Finds the first secret in a copy. Published charts have sample keys and default passwords, which are no secrets. */
export function findSecret({ use, text, isPacked }: Copy): FoundSecret | undefined {
  if (isPacked) return undefined;
  const object = use === "manifest"
    ? findSecretObject(text) ?? findPasswordVariable(text)
    : undefined;
  if (object !== undefined) return { what: object, isObject: true };
  const isOfAddon = use === "chart" || use === "manifest" || use === "values";
  const what = ((isOfAddon ? wholeKey : partOfKey).test(text) && "a private key") ||
    (!isOfAddon && awsKey.test(text) && "an AWS access key") ||
    (use === "values" && findPasswordValue(text)) ||
    (use === "host" && findLoginLine(text, logins)) ||
    (use === "script" && findLoginLine(text, loginsInScripts));
  return what ? { what } : undefined;
}

/** Whether a single line of any file may have a secret. It says yes more often than {@link findSecret}. */
export function mayHaveSecret(line: string): boolean {
  return [partOfKey, awsKey, ...logins].some((pattern) => pattern.test(` ${line}`));
}

const partOfKey = /PRIVATE KEY-----|client-key-data:|AGE-SECRET-KEY-1|PuTTY-User-Key-File/;

/** Schemas and comments of other people's add-ons quote the first line of a key. */
const wholeKey =
  /PRIVATE KEY-----(?:\s|\\[rn]){1,200}[A-Za-z0-9+/]{40}|client-key-data: *["']?[A-Za-z0-9+/]{40}|AGE-SECRET-KEY-1[A-Z0-9]{58}/;

const awsKey = /aws_secret_access_key\s*=\s*["']?[A-Za-z0-9+/]{40}/i;

const secretName =
  'password(?:_in)?|_pass|authtok|passphrase|secret|token|psk|authorization|["\\s]auth' +
  "|(?:private|preshared|api|auth|secret|access)[_-]?key";

/** Switches, timeouts, paths, variables and functions have such names too. */
const harmlessValue = "\\$|/[\\w./*%{}$-]*(?:[\\s\"';,:]|$)|(?:bearer|basic|token) +[\"']?\\$" +
  "|(?:yes|no|true|false|none|on|off|null|\\d{1,5})\\b|[\\w.]{1,80}\\(";

const loginInUrl = /:\/\/[^\s/:@]{1,200}:[^\s/@$]{1,200}@/;

const logins: readonly RegExp[] = [
  new RegExp(
    `(?:${secretName})["']?\\s{0,80}[=:]\\s{0,80}["']?(?!${harmlessValue})[^\\s"']{4}`,
    "i",
  ),
  /^\s*(?:password|bindpw) \S+$/,
  /\bkey ?= ?[A-Za-z0-9+/]{30}/,
  /\blogin \S{1,200} password \S/,
  loginInUrl,
];

/** A script also has such words in its messages and options, so only a variable with a fixed value counts. */
const loginsInScripts: readonly RegExp[] = [
  new RegExp(
    `\\s\\w{0,80}(?:pass(?:word|wd|phrase)|token|(?:api|auth|secret|access)_?key|client_secret)=["']?` +
      `(?!${harmlessValue})[^\\s"'$\`]{8,200}(?:["'\\s;]|$)`,
    "i",
  ),
  loginInUrl,
];

/** The files of many packages have example passwords in their comments. */
function findLoginLine(text: string, patterns: readonly RegExp[]): string | undefined {
  const index = text.split(/\r?\n/).findIndex((line) =>
    !/^\s*[#;]/.test(line) && patterns.some((pattern) => pattern.test(` ${line}`))
  );
  return index < 0 ? undefined : `a password or a key in line ${index + 1}`;
}

function findPasswordValue(text: string): string | undefined {
  // The checks of the definition report an encrypted file.
  if (encryptedWith(text)) return undefined;
  const [first] = passwordsIn(readDocuments(text, true).documents?.[0], []);
  return first && `a password or a token in ${quote(first.key)}`;
}

/** The lines of the passwords in the values of a chart. */
export function passwordValues(text: string): string[] {
  return passwordsIn(readDocuments(text, true).documents?.[0], [])
    .flatMap(({ value }) => value.split("\n")).filter(Boolean);
}

function passwordsIn(value: unknown, path: readonly string[]): { key: string; value: string }[] {
  if (typeof value !== "object") {
    return isPassword(`${value}`, path) ? [{ key: path.join("."), value: `${value}` }] : [];
  }
  // A variable of a container has its name in a field of its own.
  const name = valueAt(value, ["name"]);
  return Object.entries(value ?? {}).flatMap(([key, inner]) =>
    passwordsIn(inner, [...path, key === "value" && typeof name === "string" ? name : key])
  );
}

/** A path, a variable, a hash, a placeholder, a template, or an entry of a vault. */
const reference = /^\/[\w./-]*$|^\$(?:[{(_]|[A-Z][A-Z\d_]*$|[\w-]+[.:$])|^<|\{\{|^(?:vault:|ref\+)/;

/** Most values with such names only say where the secret is: in a Secret, a file, a variable or a vault. */
function isPassword(value: string, path: readonly string[]): boolean {
  const [, option, argument = ""] = /^--?([\w.-]+)=(.*)/.exec(value) ?? [];
  if (option !== undefined) return isPassword(argument, [option]);
  if (reference.test(value) || /^(?:yes|no|true|false|none|on|off|undefined)?$/i.test(value)) {
    return false;
  }
  if (loginInUrl.test(value)) return true;
  const [key = "", parent = ""] = path.toReversed();
  if (/existing/i.test(parent + key) || /(?:keys|ref|mapping|annotations|labels)$/i.test(parent)) {
    return false;
  }
  if (/pass(?:word|wd|phrase)$/i.test(key)) return value.length >= 4;
  // The name of a Secret has lowercase words with hyphens.
  return /(?:token|(?:api|access|secret)[_-]?key|client[_-]?secret)$/i.test(key) &&
    /^(?=.*\d)\S{12,}$/.test(value) && !/^[a-z]+(?:[.-](?:[a-z]+\d?|\d+|k8s))+$/.test(value);
}

/** The documents of a manifest that may have a Secret. To parse the others too would take seconds for a large one. */
export function documentsWithSecret(text: string): string[] {
  return text.split(/^---(?=\s)/m).filter((one) =>
    /\bSecret(?:List)?\b|[sS]ecretGenerator/.test(one) &&
    !/^kind: CustomResourceDefinition\r?$/m.test(one)
  );
}

function findSecretObject(text: string): string | undefined {
  for (const document of documentsWithSecret(text).filter((one) => !encryptedWith(one))) {
    const { documents } = readDocuments(document, true);
    // kubectl reads some texts that hakube cannot.
    if (documents === undefined && /\bkind"?: *["']?Secret\b/.test(document)) return "a Secret";
    for (const object of (documents ?? []).flatMap(itemsOf)) {
      if (generatesSecret(object)) return "a secretGenerator";
      if (!isFilledSecret(object)) continue;
      const name = valueAt(object, ["metadata", "name"]);
      return typeof name === "string" ? `the Secret ${quote(name)}` : "a Secret";
    }
  }
  return undefined;
}

function findPasswordVariable(text: string): string | undefined {
  const [first] = passwordVariables(text);
  return first && `a password or a token in the variable ${first.key.split(".").at(-1)}`;
}

/** Finds the passwords among the variables of the containers in a manifest. Only documents with such a name are parsed. */
export function passwordVariables(text: string): { key: string; value: string }[] {
  const name = /\bname"?: *["']?\w{0,80}(?:PASS(?:WORD|WD|PHRASE)|TOKEN|_KEY|_SECRET)\b/;
  return text.split(/^---(?=\s)/m).filter((one) => name.test(one) && !encryptedWith(one))
    .flatMap((one) => readDocuments(one, true).documents ?? []).flatMap(itemsOf)
    .filter((object) => !isMarkedPublic(valueAt(object, ["metadata"])))
    .flatMap((object) => passwordsIn(object, []))
    .filter(({ key }) => /\.env\.\d+\.\w+$/.test(key));
}

/** Many published manifests have a Secret with empty values, which a controller fills. */
function isFilledSecret(object: unknown): boolean {
  if (valueAt(object, ["kind"]) !== "Secret" || isMarkedPublic(valueAt(object, ["metadata"]))) {
    return false;
  }
  const valuesOf = (key: string): string[] =>
    Object.values(valueAt(object, [key]) ?? {}).map((value) => `${value ?? ""}`).filter(Boolean);
  return [
    ...valuesOf("stringData"),
    ...valuesOf("data").map((value) => Buffer.from(value, "base64").toString()),
  ].some((value) => !hasOnlyPublicKeys(value));
}

function generatesSecret(object: unknown): boolean {
  const generators = valueAt(object, ["kind"]) === "SecretGenerator"
    ? [object]
    : [valueAt(object, ["secretGenerator"]) ?? []].flat();
  return generators.some((one) => !isMarkedPublic(valueAt(one, ["options"])));
}

function isMarkedPublic(metadata: unknown): boolean {
  return valueAt(metadata, ["annotations", publicAnnotation]) === "true";
}
