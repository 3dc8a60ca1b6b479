import { z } from "zod";
import { jsonDocument, problemShape } from "../../../json_document.ts";

export const validationDocument = jsonDocument("Validation", {
  commands: ["validate"],
  meaning:
    "The definition is valid. For an invalid one, the output is an `Error` with `problems`. " +
    "Each definition gets one document.",
}, {
  file: z.string().describe("The definition."),
  valid: z.literal(true).describe("Always true."),
  clusterName: z.string().describe("Name of the cluster."),
  kubernetesVersion: z.string().describe("Kubernetes version in the definition, or the default."),
  problems: z.array(problemShape).describe("Warnings."),
});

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

export const definitionSchemaDocument = jsonDocument("DefinitionSchema", {
  commands: ["schema"],
  meaning: "The schema of definitions. Without `--json`, only the schema is printed.",
}, {
  schema: z.record(z.string(), z.unknown()).describe("JSON Schema, draft 7."),
});
