import { bugExitCode, type ErrorKind, exitCodes } from "../../../errors.ts";
import type { ReferencePage } from "../reference_page.ts";

const meanings: Readonly<Record<ErrorKind, string>> = {
  usage: "The command line is invalid, or an option is missing.",
  definition: "The cluster definition has errors, which are listed with line numbers.",
  assets: "The assets cannot be written, or do not match the definition or the cluster.",
  connection: "A node is unreachable, or the SSH login or a download failed.",
  script: "A script failed on a node. This takes precedence over code 5.",
  "check-failed": "A check found a problem with the cluster, a machine or a download.",
  unfinished: "Scripts are still running on nodes: the connection was lost, or you detached.",
  different: "`diff --exit-code` found differences.",
  interrupted: "You pressed Ctrl-C, or answered a question with no.",
};

/** Builds the page about exit codes. */
export function exitCodesPage(): ReferencePage {
  const kinds = (Object.keys(meanings) as ErrorKind[]).sort((a, b) => exitCodes[a] - exitCodes[b]);
  const rows = [
    ["0", "", "Success."],
    [`${bugExitCode}`, "`bug`", "A bug in hakube. Please report it with the stack trace."],
    ...kinds.map((kind) => [`${exitCodes[kind]}`, `\`${kind}\``, meanings[kind]]),
  ];
  return {
    name: "exit-codes",
    title: "Exit codes",
    source: "src/cli/reference/pages/exit_codes_page.ts",
    blocks: [
      { kind: "table", head: ["code", "`error`", "meaning"], rows },
      {
        kind: "text",
        text:
          "hakube prints errors and hints to standard error. With `--json`, it prints a document " +
          "of the kind `Error` to standard output instead. Its `error` field has a value from the " +
          "second column.",
      },
      {
        kind: "text",
        text:
          "`hakube ssh` returns the exit code of the command on the node. `hakube preflight` reports an unreachable node as a failed check, with code 7.",
      },
    ],
  };
}
