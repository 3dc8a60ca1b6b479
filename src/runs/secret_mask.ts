import { Buffer } from "node:buffer";
import { readYaml } from "../formats/read_yaml.ts";
import { secretValues } from "../spec/addons/addon_secrets.ts";
import type { UserSecrets } from "./bundle.ts";

/** Shorter pieces reveal nothing, and would match ordinary text too often. */
const minPieceLength = 16;

/** Longer pieces are split. */
const maxPieceLength = 4096;

const minPasswordLength = 6;

/** For a password in base64. Anything shorter could be part of a word. */
const minEncodedLength = 8;

/** No piece is shorter. */
const startLength = Math.min(minPieceLength, minPasswordLength, minEncodedLength);

const replacement = "[secret]";

/** The program `base64` wraps its output at this column. */
const base64Columns = 76;

/** Hides known secrets in text, in plain form and in base64, on one line or several. */
export class SecretMask {
  /** Pieces by their start, longest first. A pattern of them all is slow to compile, and each node has its own. */
  readonly #pieces: ReadonlyMap<string, readonly string[]>;
  /** How many characters at the end of a text may be the start of a secret that continues after it. */
  readonly reach: number;

  /**
   * @param secrets whole files: PEM keys, and documents that contain them
   * @param passwords also hidden inside lines and inside base64, unless they are very short
   */
  constructor(secrets: Iterable<string>, passwords: Iterable<string> = []) {
    const pieces = new Set<string>();
    for (const password of passwords) {
      if (password.length < minPasswordLength) continue;
      for (const piece of [password, ...inJson(password), ...encodedInside(password)]) {
        pieces.add(piece);
      }
    }
    for (const secret of secrets) {
      for (const piece of splitSecret(secret)) pieces.add(piece);
    }
    const longestFirst = [...pieces].sort((a, b) => b.length - a.length);
    this.reach = Math.max(0, (longestFirst[0]?.length ?? 0) - 1);
    this.#pieces = Map.groupBy(longestFirst, (piece) => piece.slice(0, startLength));
  }

  /** @param text a line, or several */
  hide(text: string): string {
    let hidden = "";
    let copied = 0;
    for (let at = 0; at + startLength <= text.length;) {
      const found = this.#pieces.get(text.slice(at, at + startLength))
        ?.find((piece) => text.startsWith(piece, at));
      if (found === undefined) {
        at++;
      } else {
        hidden += text.slice(copied, at) + replacement;
        at += found.length;
        copied = at;
      }
    }
    return hidden + text.slice(copied);
  }
}

/**
 * Creates the mask for a node's output, in a run or in its log.
 * @param secrets the secret files in the node's bundle
 * @param userSecrets are hidden even if this run does not get them, because the node may have them from another one
 */
export function createSecretMask(
  secrets: ReadonlyMap<string, Uint8Array>,
  userSecrets: UserSecrets,
): SecretMask {
  const { files, passwords } = userSecretTexts(userSecrets);
  return new SecretMask([...[...secrets.values()].map(decode), ...files], passwords);
}

/** What a mask has to hide of the user's secret files: whole files, and the single values in them. */
export function userSecretTexts(
  { credentials, cloudConfig = new Uint8Array(), addonFiles = new Map(), hostFiles = new Map() }:
    UserSecrets,
): { readonly files: string[]; readonly passwords: string[] } {
  const ofAddons = [...addonFiles.values()].map(decode);
  const ofHost = [...hostFiles.values()].map(decode);
  const passwords = [...credentials.values()].flatMap((file) =>
    "byHost" in file ? Object.values(file.byHost) : [file]
  ).map(({ password }) => password);
  return {
    files: [decode(cloudConfig), ...ofAddons, ...ofHost],
    passwords: [
      ...passwords,
      ...passwordsIn(decode(cloudConfig)),
      ...ofAddons.flatMap(secretValues),
      ...ofHost.flatMap(secretsInFile),
    ],
  };
}

/** The single values to hide of a secret file in any format. It can also be nothing but a password. */
export function secretsInFile(text: string): string[] {
  return [
    ...text.trim().includes("\n") ? [] : [text.trim()],
    ...passwordsIn(text),
    ...secretValues(text),
  ];
}

function decode(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

const passwordKey = /pass|secret|token|key/i;

/** Each cloud has its own format: INI, YAML or JSON. Its other values, such as a region, are needed to read a log. */
function passwordsIn(configuration: string): string[] {
  const inLines = configuration.split("\n").flatMap((line) => {
    const separator = line.search(/[=:]/);
    if (separator < 0 || !passwordKey.test(line.slice(0, separator))) return [];
    const value = line.slice(separator + 1).trim();
    const [beforeComment = ""] = /^"[^"]*"|^'[^']*'|^[^#;]*/.exec(value) ?? [];
    return [value, beforeComment].map((text) => text.trim().replace(/^["']|["']?,?$/g, ""));
  });
  return [...inLines, ...passwordsBelow(readYaml(configuration).documents)];
}

function passwordsBelow(value: unknown, key = ""): string[] {
  if (typeof value !== "object") return passwordKey.test(key) ? `${value}`.split("\n") : [];
  return Object.entries(value ?? {}).flatMap(([name, item]) => passwordsBelow(item, name));
}

/** Returns the lines of a secret that are long enough, the keys in them, and its base64. */
function* splitSecret(secret: string): Generator<string> {
  for (const line of secret.split("\n")) {
    const piece = line.trim();
    if (piece.length < minPieceLength || piece.startsWith("-----")) continue;
    yield* splitPiece(piece);
    for (const [word] of piece.matchAll(/[A-Za-z0-9+/_-]{20,}=*/g)) {
      if (looksRandom(word)) yield* splitPiece(word);
    }
  }
  // The end of the base64 depends on what follows the secret.
  const encoded = Buffer.from(secret).toString("base64").slice(0, -4);
  for (let at = 0; at < encoded.length; at += base64Columns) {
    const line = encoded.slice(at, at + base64Columns);
    if (line.length >= minPieceLength) yield line;
  }
  if (encoded.length >= minPieceLength && encoded.length <= maxPieceLength) yield encoded;
}

/** Splits a long piece, so that each part is found even if the rest is missing. */
function* splitPiece(piece: string): Generator<string> {
  for (let at = 0; at < piece.length; at += maxPieceLength) {
    const part = piece.slice(at, at + maxPieceLength);
    if (part.length >= minPieceLength) yield part;
  }
}

/** Distinguishes a key in a document, as in `secret: …`, from names such as `apiserver.config.k8s.io`. */
function looksRandom(word: string): boolean {
  return /[a-z]/.test(word) && /[A-Z]/.test(word) && /[0-9]/.test(word);
}

/** Returns a text as Go writes it into JSON, and as an error message quotes that JSON once more. */
function inJson(text: string): string[] {
  const quoted = (value: string): string => JSON.stringify(value).slice(1, -1);
  const once = quoted(text).replaceAll(
    /[&<>]/g,
    (sign) => `\\u00${sign.charCodeAt(0).toString(16)}`,
  );
  return [quoted(text), once, quoted(once)];
}

/** Returns the base64 of a text inside a longer one, as in `Authorization: Basic …`, for all three alignments. */
function* encodedInside(text: string): Generator<string> {
  for (const before of [0, 1, 2]) {
    const bytes = Buffer.from("\0".repeat(before) + text);
    // The first and last characters depend on the neighboring bytes.
    const from = Math.ceil(before * 8 / 6);
    const piece = bytes.toString("base64").slice(from, Math.floor(bytes.length * 8 / 6));
    if (piece.length >= minEncodedLength) yield piece;
  }
}
