import * as z from "zod";
import { jsonDocument, problemShape } from "../../../json_document.ts";

const changeShape = z.object({
  kind: z.enum(["changed", "note"]).describe(
    "`note` means that the text is unchanged, but its meaning has changed.",
  ),
  path: z.string().describe("JSON Pointer into the old text. Empty for the whole text."),
  subject: z.string().describe("Readable form of the path, for example `hooks.cloudProvider`."),
  what: z.string().describe("What was changed."),
  why: z.string().describe("Reason for the change."),
});

export const migrationDocument = jsonDocument("Migration", {
  commands: ["migrate"],
  meaning: "A definition of hakube-installer, converted to the current format.",
}, {
  changes: z.array(changeShape).describe("Changes, most important first."),
  remaining: z.array(problemShape).describe("Errors that you have to fix in the new text."),
  text: z.string().optional().describe("The new text. Absent with `--output`."),
  path: z.string().optional().describe("With `--output`: the new file."),
});
