import { Buffer } from "node:buffer";
import { UsageError } from "../../errors.ts";
import { parseJson } from "../../formats/read_json.ts";
import { isObject } from "../../json.ts";
import { type Credentials, type LoginFile, loginHost } from "../../spec/site/mirror_access.ts";

/** In bytes. The tokens of Google and Amazon have a few thousand, and Docker's file can have many of them. */
export const maxLoginSize: number = 256 * 1024;

/** What a login is for. */
export interface LoginUse {
  readonly urls: readonly string[];
  /** Whether it is for packages or S3, which take only `user:password` without spaces. */
  readonly isPlain?: boolean;
}

/**
 * Reads `user:password`, the JSON key of a service account at Google, or Docker's `config.json`.
 * @param subject names the file in messages
 * @throws UsageError that does not contain the text
 */
export function parseLoginFile(
  text: string,
  subject: string,
  { urls, isPlain }: LoginUse,
): LoginFile {
  const trimmed = text.trim();
  const login = parseLine(trimmed);
  if (login !== undefined && !(isPlain && trimmed.includes(" "))) return login;
  const json = isPlain ? undefined : parseJson(trimmed.replace(/^_json_key:/, ""));
  if (!isObject(json)) {
    throw new UsageError(`${subject} does not contain user:password`, [
      isPlain
        ? "write one line with ASCII characters and no spaces"
        : "write one line with ASCII characters, or name Docker's config.json or Google's JSON key",
    ]);
  }
  if (json["type"] === "service_account") {
    return { user: "_json_key", password: JSON.stringify(json) };
  }
  return {
    byHost: Object.fromEntries(
      urls.map(loginHost).map((host) => [host, dockerLogin(json, host, subject)]),
    ),
  };
}

/** JSON and YAML also have colons, and can have the logins of other servers. */
function parseLine(text: string): Credentials | undefined {
  const [, user, password] = /^(?![[{]+"[\w./-]{4})([!-9;-~]+):([!-~][ -~]*)$/.exec(text) ?? [];
  return user === undefined || password === undefined || /\bauths?["']?: *["'{]/.test(text)
    ? undefined
    : { user, password };
}

function dockerLogin(
  config: Readonly<Record<string, unknown>>,
  host: string,
  subject: string,
): Credentials {
  const entriesIn = (map: unknown): unknown[] =>
    Object.entries(isObject(map) ? map : {}).filter(([server]) => loginHost(server) === host).map((
      [, value],
    ) => value);
  // The older .dockercfg has its entries at the top.
  const entries = entriesIn(config["auths"] ?? config).filter(isObject);
  const [login] = entries.flatMap(({ auth, username = "", password = "", identitytoken }) => {
    const line = typeof auth === "string" && auth !== ""
      ? Buffer.from(auth, "base64").toString()
      : `${username}:${password}`;
    // Google's key has several lines.
    return identitytoken ? [] : parseLine(line.replaceAll(/[\r\n\t]/g, "")) ?? [];
  });
  if (login !== undefined) return login;
  const hint = "create a token that lasts, and write USER:TOKEN into a file of its own";
  if (entriesIn(config["credHelpers"]).length > 0 || config["credsStore"]) {
    throw new UsageError(
      `${subject} leaves the login for ${host} to a credential helper, which nodes do not have`,
      [hint],
    );
  }
  throw new UsageError(`${subject} has no user and password for ${host}`, [hint]);
}
