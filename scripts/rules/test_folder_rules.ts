import { posix } from "node:path";
import type { Finding } from "../finding.ts";
import { parseModule } from "../module_syntax.ts";
import type { SourceFile } from "../source_file.ts";

/** Checks that shared helpers import no test folder, and that plain `deno test` finds nothing in the lab. */
export function testFolderFindings(files: readonly SourceFile[]): Finding[] {
  const rule = "test-folders";
  return files.flatMap((file): Finding[] => {
    const { path } = file;
    if (/^tests\/lab\/.*_test\.ts$/.test(path)) {
      const message =
        "deno test would run this file: end its name in _e2e.ts, or move it to tests/cli/lab/";
      return [{ path, line: 1, rule, message }];
    }
    if (!/^tests\/support\/.*\.ts$/.test(path)) return [];
    return parseModule(file).imports.flatMap(({ specifier = "", line }) => {
      const target = posix.join(posix.dirname(path), specifier);
      const message = `a shared helper must not import ${target}: move that to tests/support/`;
      return /^tests\/(?!support\/)/.test(target) ? [{ path, line, rule, message }] : [];
    });
  });
}
