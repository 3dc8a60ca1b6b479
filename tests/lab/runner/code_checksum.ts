import { createHash } from "node:crypto";
import { basename, dirname, join } from "node:path/posix";
import type { SourceFile } from "../../../scripts/source_file.ts";

/** What hakube is made of. Unit tests are next to the code, but do not run in a cluster. */
const productPaths = /^(main\.ts$|deno\.lock$|templates\/|src\/(?!.*_test\.ts$))/;

/**
 * The checksum of the code that a test in the lab runs: the product, and the test's own files. A change to one scenario
 * therefore leaves the results of the others valid.
 * @param files all files of the repository
 * @param modules paths of the modules that define the test
 */
export function codeChecksum(files: readonly SourceFile[], modules: readonly string[]): string {
  const own = filesUsedBy(modules, files);
  const hash = createHash("sha256");
  for (const { path, text } of files) {
    if (productPaths.test(path) || own.has(path)) hash.update(`${path}\0${text}\0`);
  }
  return hash.digest("hex").slice(0, 16);
}

/** Follows imports below `tests/`, and the files and folders that a module names in `new URL()`. */
function filesUsedBy(modules: readonly string[], files: readonly SourceFile[]): Set<string> {
  const tests = files.filter(({ path }) => path.startsWith("tests/") && !isResult(path));
  const used = new Set(modules);
  // A loop over a set also visits what is added meanwhile.
  for (const module of used) {
    if (!module.endsWith(".ts")) continue;
    const text = tests.find(({ path }) => path === module)?.text ?? "";
    for (const [, name = ""] of text.matchAll(/(?:from |new URL\(\s*)"([^":]+)"/g)) {
      const target = join(dirname(module), name).replace(/\/$/, "");
      for (const { path } of tests) {
        if (path === target || path.startsWith(`${target}/`)) used.add(path);
      }
    }
  }
  return used;
}

/** Writing a result must not make it invalid. */
function isResult(path: string): boolean {
  return basename(path).endsWith("_record.json");
}
