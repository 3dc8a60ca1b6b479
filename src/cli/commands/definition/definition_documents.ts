import * as z from "zod";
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

export const definitionSchemaDocument = jsonDocument("DefinitionSchema", {
  commands: ["schema"],
  meaning: "The schema of definitions. Without `--json`, only the schema is printed.",
}, {
  schema: z.record(z.string(), z.unknown()).describe("JSON Schema, draft 7."),
});
