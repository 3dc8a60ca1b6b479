import * as z from "zod";
import { jsonDocument } from "../../../json_document.ts";

export const definitionWrittenDocument = jsonDocument("DefinitionWritten", {
  commands: ["init"],
  meaning: "A definition was created.",
}, {
  path: z.string().optional().describe("The new file. Absent with `-`."),
  text: z.string().optional().describe("With `-`: the definition with its comments."),
});
