import { fileURLToPath } from "node:url";
import { outputOf } from "../../../support/run_program.ts";

/** The directory of the provider. */
export const provider = fileURLToPath(
  new URL("../../../../infra-providers/nspawn", import.meta.url),
);

/**
 * Runs shell commands that can use functions of the provider, like `machines` does.
 * @param parts files in its `lib` directory, without `.sh`
 * @returns standard output and standard error
 */
export async function runShell(
  parts: readonly string[],
  script: string,
  options: { readonly here?: string; readonly enter?: readonly string[] } = {},
): Promise<string> {
  const here = options.here ?? provider;
  const sources = parts.map((part) => `. "$here/lib/${part}.sh"\n`).join("");
  const text = `exec 2>&1\nset -euo pipefail\nhere=${here}\n${sources}${script}`;
  return await outputOf([...(options.enter ?? []), "bash", "-c", text]);
}
