import { dirname, join } from "node:path";
import type { MemoryFiles } from "../support/fakes/memory_files.ts";
import { outputOf } from "../support/run_program.ts";

/** The words of a guide before a file with a secret, which the reader creates or another program writes. */
const namedSecret = new RegExp(
  `(?:${
    [
      "age-keygen -o ",
      '(?:secretFile|credentialsFile|cloudProviderConfig)"?: "?',
      "--(?:identity|credentials|passphrase|\\w+-password)-file ",
      "--login \\S+=",
      "(?:hakube user-data|hakube kubeconfig|AGE_KEY)[^\\n>|]*> ?",
      "hakube kubeconfig[^\\n]* --output ",
    ].join("|")
  })([a-z.][\\w./-]*\\w)`,
  "g",
);

function hasSecret(path: string, text: string): boolean {
  return /PRIVATE KEY-----\n\w|client-key-data: \w|AGE-SECRET-KEY-1/.test(text) ||
    /(\.db|encryption\.key|password|secrets-seen\.json)$/.test(path);
}

/**
 * Runs `git add -A` with the real Git, as a reader would after a guide.
 * @param files what the guide's commands have left; relative paths are in the repository
 * @returns the files with secrets that Git has taken
 */
export async function stagedSecrets(guide: string, files: MemoryFiles): Promise<string[]> {
  const paths = [...files.files.keys()].filter((path) => !/^(\/|\.\.)/.test(path));
  const named = [...guide.matchAll(namedSecret)].map(([, path = ""]) => join(path));
  const secrets = [
    ...paths.filter((path) => hasSecret(path, files.text(path))),
    ...named.filter((path) => !/^\.\.|\.age$/.test(path)),
  ];
  const cwd = await Deno.makeTempDir();
  try {
    for (const path of [...secrets, ...paths.filter((one) => one.endsWith(".gitignore"))]) {
      await Deno.mkdir(dirname(join(cwd, path)), { recursive: true });
      await Deno.writeFile(join(cwd, path), await files.read(path) ?? new Uint8Array());
    }
    const ignoring = guide.match(/echo [\w.-]+ >>\.gitignore/g) ?? [];
    const script = ["git init -q", ...ignoring, "git -c core.excludesFile= add -A", "git ls-files"];
    const staged = await outputOf(["sh", "-ec", script.join("\n")], { cwd });
    return staged.split("\n").filter((path) => secrets.includes(path));
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}
