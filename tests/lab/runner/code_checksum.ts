import { createHash } from "node:crypto";
import { repositoryFiles } from "../../../scripts/repository_files.ts";

/** What hakube is made of. Unit tests are next to the code, but do not run in a cluster. */
const productPaths = /^(main\.ts$|deno\.lock$|templates\/|src\/(?!.*_test\.ts$))/;

/** The checksum of hakube in the working tree. */
export async function codeChecksum(): Promise<string> {
  const hash = createHash("sha256");
  for (const { path, text } of await repositoryFiles()) {
    if (productPaths.test(path)) hash.update(`${path}\0${text}\0`);
  }
  return hash.digest("hex").slice(0, 16);
}
