import { hakubeFromSource } from "../../../scripts/hakube_command.ts";
import { repositoryFiles, repositoryRoot } from "../../../scripts/repository_files.ts";

/** The command lines that start hakube. */
export interface BenchPrograms {
  readonly binary: readonly string[] | undefined;
  readonly source: readonly string[];
  /** The binary if it exists, otherwise the source. */
  readonly chosen: readonly string[];
  /** Describes the binary, and warns if it is older than the source. */
  readonly description: string;
}

/** Finds the binary at `HAKUBE_BIN` or in `dist/`, and the source. */
export async function findPrograms(): Promise<BenchPrograms> {
  const path = Deno.env.get("HAKUBE_BIN") ?? `${repositoryRoot}dist/hakube`;
  const source = hakubeFromSource();
  const builtAt = await modifiedAt(path);
  if (builtAt === undefined) {
    const description = "hakube from source, because there is no binary (run `deno task compile`)";
    return { binary: undefined, source, chosen: source, description };
  }
  const parts = (await repositoryFiles()).filter(({ path }) => /^(main|src|templates)\b/.test(path))
    .filter(({ path }) => !path.endsWith("_test.ts"));
  const times = await Promise.all(parts.map(({ path }) => modifiedAt(repositoryRoot + path)));
  const old = times.some((time = 0) => time > builtAt);
  const size = ((await Deno.stat(path)).size / 1e6).toFixed(1);
  const description = `hakube binary (${size} MB)` +
    (old ? ", OLDER THAN THE SOURCE (run `deno task compile`)" : "");
  return { binary: [path], source, chosen: [path], description };
}

/** Returns a file's modification time in milliseconds since 1970, or undefined if it does not exist. */
async function modifiedAt(path: string): Promise<number | undefined> {
  try {
    return (await Deno.stat(path)).mtime?.getTime();
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}
