import type { Finding } from "../finding.ts";
import type { SourceFile } from "../source_file.ts";

/** A page of the documentation in a message, not in a comment. */
const pageInMessage = /(?<!(?:\/\/|\*|#).*)\bdocs\/[\w./-]+\.md\b/g;

/** Finds messages that name a page of the documentation, which users of the binary do not have. */
export function pageFindings(files: readonly SourceFile[]): Finding[] {
  const program = /^(?:src|templates)\/(?!.*_test\.ts$)/;
  return files.filter(({ path }) => program.test(path)).flatMap(({ path, text }) =>
    text.split("\n").flatMap((line, index) =>
      [...line.matchAll(pageInMessage)].map(([found]) => ({
        path,
        line: index + 1,
        rule: "page-in-message",
        message: `"${found}": write what to do, or a command such as "hakube help etcd"`,
      }))
    )
  );
}
