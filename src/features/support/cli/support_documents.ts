import * as z from "zod";
import { jsonDocument } from "../../../json_document.ts";

export const supportArchiveDocument = jsonDocument("SupportArchive", {
  commands: ["support"],
  meaning: "The archive for a bug report was written.",
}, {
  path: z.string().describe("The new file."),
  bytes: z.int().describe("Its size."),
  files: z.array(z.object({
    path: z.string().describe("Path in the archive."),
    about: z.string().describe("What the file has."),
    bytes: z.int().describe("Its size."),
    isShortened: z.boolean().describe("Whether it has only the end of its source."),
  })).describe("The files in the archive, apart from `README.txt`, which lists them."),
  missing: z.array(z.object({
    what: z.string().describe("A file, a directory or a report."),
    reason: z.string().describe("Why hakube could not get it."),
  })).describe("What the archive lacks."),
});
