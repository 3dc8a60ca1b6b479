import { posix } from "node:path";
import type { Finding } from "../finding.ts";
import { parseModule } from "../module_syntax.ts";
import { isTest, type SourceFile } from "../source_file.ts";

/** Checks that every exported function in `src/` and `scripts/` has a doc comment. */
export function docCommentFindings(files: readonly SourceFile[]): Finding[] {
  return files
    .filter((file) => /^(src|scripts)\/.*\.ts$/.test(file.path) && !isTest(file))
    .flatMap((file) =>
      parseModule(file).exportedFunctions
        .filter(({ documented }) => !documented)
        .map(({ name, line }) => ({
          path: file.path,
          line,
          rule: "doc-comment",
          message: `the exported function ${name} needs a doc comment`,
        }))
    );
}

/** Checks that one file in each folder of `src/` says what the folder is for. A newcomer starts to read there. */
export function folderCommentFindings(files: readonly SourceFile[]): Finding[] {
  const program = files.filter((file) => /^src\/.*\.ts$/.test(file.path) && !isTest(file));
  return [...Map.groupBy(program, ({ path }) => posix.dirname(path))].flatMap(
    ([folder, inFolder]) => {
      const count = inFolder.filter(({ text }) => /^\/\*\*(\n \*)? This folder /.test(text)).length;
      const message =
        `one file in ${folder} must start with a comment "This folder ...", but ${count} do`;
      return count === 1
        ? []
        : [{ path: inFolder[0]?.path ?? folder, line: 1, rule: "folder-comment", message }];
    },
  );
}
