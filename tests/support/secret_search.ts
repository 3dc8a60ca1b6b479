import { Buffer } from "node:buffer";

/** All files below a directory. */
export async function* walk(directory: string): AsyncGenerator<string> {
  for await (const entry of Deno.readDir(directory)) {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory) yield* walk(path);
    else if (entry.isFile) yield path;
  }
}

/** Shorter pieces could match by chance. */
const minPieceLength = 20;

/** The start of the first line of every ed25519 key from OpenSSH. */
const opensshHeader = "b3BlbnNzaC1rZXktdjE";

/**
 * All secrets in an assets directory in the forms in which they could leak: single lines, and base64 of the whole text.
 */
export async function secretPieces(assets: string): Promise<string[]> {
  const pieces = new Set<string>();
  for await (const path of walk(assets)) {
    const text = await Deno.readTextFile(path);
    const isSecret = text.includes("PRIVATE KEY") ||
      path.endsWith("/encryption.key");
    if (!isSecret) continue;
    for (const line of text.split("\n")) {
      const isCommon = line.startsWith("-----") || line.startsWith(opensshHeader);
      if (line.length >= minPieceLength && !isCommon) pieces.add(line);
    }
    pieces.add(Buffer.from(text.trim()).toString("base64").slice(0, 64));
  }
  return [...pieces];
}

/**
 * Searches a directory for secrets.
 * @param patterns file with the secrets, one per line
 * @param excluded paths below the directory that may contain secrets, without a leading slash
 * @returns the files with secrets
 */
export async function filesWithSecrets(
  directory: string,
  patterns: string,
  excluded: readonly string[],
): Promise<string[]> {
  const prune = excluded.flatMap((path) => ["-path", `${directory}/${path}`, "-prune", "-o"]);
  const find = [directory, "-xdev", ...prune, "-type", "f", "-size", "+0", "-print0"];
  const { stdout } = await new Deno.Command("bash", {
    args: ["-c", `find "$@" | xargs -0 grep -lFf '${patterns}' -- || true`, "-", ...find],
    stderr: "null",
  }).output();
  return new TextDecoder().decode(stdout).split("\n").filter((line) => line !== "");
}

/**
 * Searches the command lines and environments of all processes on this host, including those on the machines, until
 * stopped. Uses a shell, because Deno cannot read other processes' files in /proc.
 * @param patterns file with the secrets, one per line
 * @returns a function that stops the search, and returns the lines with secrets and the number of scans
 */
export function watchProcesses(patterns: string): () => Promise<{ found: string; scans: number }> {
  const script = `
    while read -t 0.2 -r; [ $? -gt 128 ]; do
      cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null | tr '\\0' '\\n' | grep -aFf "$1" >&2
      echo
    done`;
  const child = new Deno.Command("bash", {
    args: ["-c", script, "-", patterns],
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const output = child.output();
  return async () => {
    await child.stdin.close();
    const { stdout, stderr } = await output;
    return { found: new TextDecoder().decode(stderr), scans: stdout.length };
  };
}
