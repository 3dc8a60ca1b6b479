import { Buffer } from "node:buffer";
import { HakubeError } from "../../errors.ts";
import type { Files } from "../../ports.ts";

const heading = "# Files with secrets, from hakube. assets/ has its own .gitignore.";

/** The names that the guides give to keys, logins and other secrets. Encrypted files (`*.age`) belong in Git. */
export const secretPatterns: readonly string[] = [
  "*.key",
  "keys.txt",
  "*.login",
  "kubeconfig",
  "*.kubeconfig",
  "*.hakube-backup",
  "*.db",
  "*.secret.yaml",
  "cloud.conf",
  "user-data",
  "user-data.gz",
];

/** Creates a `.gitignore`, or adds what it lacks. All bytes of the user stay. */
export async function ignoreSecrets(
  files: Files,
  path: string,
): Promise<"written" | "unchanged" | "failed"> {
  try {
    const kind = (await files.stat(path))?.kind;
    // Git does not follow a symbolic link with this name.
    if (kind !== undefined && kind !== "file") return "failed";
    // Latin-1 keeps every byte, whatever the encoding is.
    const old = Buffer.from(await files.read(path) ?? []).toString("latin1");
    // Git cannot read UTF-16, and lines in another encoding would spoil the file for editors too.
    if (old.includes("\0")) return "failed";
    const text = withPatterns(old);
    if (text === old) return "unchanged";
    const bytes = new Uint8Array(Buffer.from(text, "latin1"));
    if (kind === undefined) return await files.createNew(path, bytes, 0o644) ? "written" : "failed";
    await files.rewrite(path, bytes, 0o644);
    return "written";
  } catch (error) {
    if (error instanceof HakubeError) return "failed";
    throw error;
  }
}

/** In Git the last matching line decides, so the new lines come first, and the user's exceptions still apply. */
function withPatterns(text: string): string {
  const [, byteOrderMark = "", rules = ""] = /^(\xef\xbb\xbf)?(.*)$/s.exec(text) ?? [];
  const lines = rules.split(/\r?\n/);
  const missing = secretPatterns.filter((pattern) => !lines.includes(pattern));
  // Below an existing heading, a line is missing because the user has removed it.
  if (missing.length === 0 || lines.includes(heading)) return text;
  return byteOrderMark + [heading, ...missing, "", ...(rules === "" ? [] : [rules])]
    .join(rules.includes("\r\n") ? "\r\n" : "\n");
}
