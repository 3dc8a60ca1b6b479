import assert from "node:assert/strict";

/** A node's files by path. */
export type ScriptFiles = Record<string, { mode: string; content: string }>;

/** Replaces `write`: prints the path, mode and content of a file, each followed by a NUL. */
const dump = `() {
  local text
  IFS= read -r -d '' text || true
  printf '%s\\0' "$1" "$2" "$text"
}`;

/** Only the lists in the script itself. Functions of the library with such names would change this machine. */
const callAll = `shopt -s extdebug
for f in $(compgen -A function | sed -n '/_files$/p'); do
  if [[ $(declare -F "$f") == *" $0" ]]; then "$f" dump; fi
done`;

/**
 * Parses a boot script that has a local library with bash, and calls all its functions that write files, but only prints the files.
 * @returns the files
 * @throws AssertionError when bash prints an error
 */
export async function parseScriptFiles(script: string): Promise<ScriptFiles> {
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    await Deno.writeTextFile(path, script);
    assert.equal(await runBash(["-n", path]), "");
    const parts = (await runBash(["-c", `. "$0" >/dev/null; ${callAll}`, path])).split("\0");
    const files: ScriptFiles = {};
    for (let at = 0; at + 2 < parts.length; at += 3) {
      const [file = "", mode = "", content = ""] = parts.slice(at, at + 3);
      files[file] = { mode, content };
    }
    return files;
  } finally {
    await Deno.remove(path);
  }
}

async function runBash(args: string[]): Promise<string> {
  const env = { "BASH_FUNC_dump%%": dump };
  const command = new Deno.Command("bash", { args, env, stdin: "null" });
  const { code, stdout, stderr } = await command.output();
  assert.equal(new TextDecoder().decode(stderr), "");
  assert.equal(code, 0);
  return new TextDecoder().decode(stdout);
}
