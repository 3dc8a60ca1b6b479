import { AssetsError, noModesHint } from "../errors.ts";

/** Another person's repository can contain a link to any of the user's files, at a path that hakube will write. */
export async function assertNoLink(path: string): Promise<void> {
  if (!(await absentAs(undefined, Deno.lstat(path)))?.isSymlink) return;
  throw Object.assign(new Error(`${path} is a symbolic link`), { code: "IsLink" });
}

/** Reads a mode back, because on some file systems `chmod` succeeds without any effect. */
export async function assertPrivate(path: string): Promise<void> {
  if ((((await Deno.stat(path)).mode ?? 0) & 0o077) === 0) return;
  throw Object.assign(new Error(`${path} has kept its mode`), { code: "NoModes" });
}

/** Returns `absent` if there is nothing at the path. */
export async function absentAs<Value, Absent>(
  absent: Absent,
  work: Promise<Value>,
): Promise<Value | Absent> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return absent;
    throw error;
  }
}

/** Runs `work`, and turns errors of the operating system into messages that help the user. */
export async function withReadableErrors<Value>(
  verb: string,
  path: string,
  work: () => Promise<Value>,
): Promise<Value> {
  try {
    return await work();
  } catch (error) {
    const reason = reasons[errorCode(error)] ?? otherReason(error, verb);
    if (reason === undefined) throw error;
    throw new AssetsError(`cannot ${verb} ${path}: ${reason.cause}`, [reason.hint], {
      cause: error,
    });
  }
}

/** For example `ENOSPC`; empty for errors that come neither from the operating system nor from Deno's permissions. */
export function errorCode(error: unknown): string {
  if (error instanceof Deno.errors.NotCapable) return "NotCapable";
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

/** The system's own words for an error, for example of a file server. @returns undefined for a bug in hakube */
function otherReason(error: unknown, verb: string): { cause: string; hint: string } | undefined {
  const [, text] = /^(.+?) \(os error \d+\)/.exec(error instanceof Error ? error.message : "") ??
    [];
  if (text === undefined) return undefined;
  const hint = verb === "lock"
    ? "this file system may not support locks: use a directory on a local disk (--assets-dir)"
    : "check the disk, or the connection to the file server";
  return { cause: text.charAt(0).toLowerCase() + text.slice(1), hint };
}

/** What the error codes mean, and what to do. */
const reasons: Readonly<Record<string, { cause: string; hint: string }>> = {
  ENOSPC: { cause: "the disk is full", hint: "free some space and run the same command again" },
  EDQUOT: {
    cause: "the disk quota is used up",
    hint: "free some space and run the same command again",
  },
  EACCES: { cause: "permission denied", hint: "check the owner and the mode of the directory" },
  EPERM: {
    cause: "operation not permitted",
    hint: "check the owner and the mount options of the directory",
  },
  EROFS: { cause: "the file system is read-only", hint: "choose another directory" },
  EISDIR: { cause: "it is a directory", hint: "move the directory, or choose another path" },
  ENOTDIR: { cause: "a part of the path is not a directory", hint: "choose another path" },
  EEXIST: { cause: "the path already exists", hint: "move it, or choose another path" },
  ENOENT: { cause: "no such file or directory", hint: "check the path" },
  IsLink: {
    cause: "it is a symbolic link",
    hint: "remove it; someone may have added the link to the repository",
  },
  NoModes: {
    cause: "its file system ignores the change, so other users could read the keys",
    hint: `${noModesHint}, or add --assets-dir DIRECTORY`,
  },
  ELOOP: { cause: "its symbolic links form a loop", hint: "choose another path" },
  ENAMETOOLONG: { cause: "the name is too long", hint: "choose a shorter path" },
  // Deno opens paths in /dev, /proc and /sys only for programs with all permissions.
  NotCapable: {
    cause: "hakube cannot open anything below /dev, /proc or /sys",
    hint: "use a regular file; to keep it in memory, put it into $XDG_RUNTIME_DIR",
  },
};
