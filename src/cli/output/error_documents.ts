import * as z from "zod";
import type { ErrorKind } from "../../errors.ts";
import { jsonDocument, problemShape } from "../../json_document.ts";

const kinds = [
  "usage",
  "definition",
  "assets",
  "connection",
  "script",
  "check-failed",
  "unfinished",
  "different",
  "interrupted",
  "bug",
] as const satisfies readonly (ErrorKind | "bug")[];

export const errorDocument = jsonDocument("Error", {
  commands: ["*"],
  meaning: "Why a command failed. This is the last document that the command prints.",
}, {
  exitCode: z.int().describe("See [exit codes](exit-codes.md)."),
  error: z.enum(kinds).describe("The kind of error. Each kind has its own exit code."),
  message: z.string().describe("One sentence."),
  hints: z.array(z.string()).describe("What to do, one sentence or command each."),
  problems: z.array(problemShape).optional().describe("All problems of an invalid definition."),
});
