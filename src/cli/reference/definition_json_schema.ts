import * as z from "zod";
import { writtenDefinitionSchema } from "../../definition/definition_schema.ts";
import { defaultText, type KeyNotes, notesOf } from "../../definition/keys/key.ts";
import { textFormat } from "../../definition/text_formats.ts";
import { canBeEmpty, ignoredKey } from "../../definition/tidy_definition.ts";
import { releaseCatalog } from "../../spec/release_catalog.ts";
import { plainText, withoutLinks } from "./inline_markdown.ts";

export type JsonSchema = z.core.JSONSchema.BaseSchema;

/** The start of the schema. `hakube init` recognizes its own files by the comment. */
const heading = {
  $schema: "http://json-schema.org/draft-07/schema#",
  title: "hakube cluster definition",
  $comment: "Made by `hakube schema`. Do not edit.",
  description:
    "Describes a cluster. Comments and trailing commas are allowed. `hakube validate` finds " +
    "more problems than this schema.",
  // Not part of the standard, but the language server of VS Code supports them.
  allowComments: true,
  allowTrailingCommas: true,
} as const;

/** Generates the JSON Schema for definitions. It uses draft 7, which all editors support. */
export function definitionJsonSchema(): JsonSchema {
  const generated = z.toJSONSchema(writtenDefinitionSchema, {
    target: "draft-7",
    io: "input",
    reused: "inline",
    override: ({ zodSchema, jsonSchema }) => {
      // Editors do not know hakube's formats, but show this message if the pattern does not match.
      const expected = textFormat(jsonSchema.format ?? "")?.expected;
      if (expected !== undefined) jsonSchema["patternErrorMessage"] = `This is not ${expected}.`;
      delete jsonSchema.format;
      if (canBeEmpty(zodSchema)) {
        const { anyOf, type } = jsonSchema;
        Object.assign(
          jsonSchema,
          anyOf ? { anyOf: [...anyOf, { type: "null" }] } : { type: [type, "null"] },
        );
      }
      const notes = notesOf(zodSchema, releaseCatalog);
      if (notes !== undefined) Object.assign(jsonSchema, annotations(notes, zodSchema));
    },
  });
  return { ...heading, ...generated, patternProperties: { [ignoredKey.source]: {} } };
}

/** Returns the schema as `hakube schema` prints it. */
export function definitionJsonSchemaText(): string {
  return `${JSON.stringify(definitionJsonSchema(), undefined, 2)}\n`;
}

function annotations(notes: KeyNotes, schema: z.core.$ZodType): JsonSchema {
  const { meaning, otherwise, fixed, default: value, example = value } = notes;
  const isConstant = value !== undefined && otherwise === undefined;
  const hasDefault = schema instanceof z.ZodOptional || otherwise !== undefined;
  const text = meaning + (hasDefault && !isConstant ? ` Default: ${defaultText(notes)}.` : "") +
    (fixed === undefined ? "" : ` Cannot change later${fixed === true ? "" : `, ${fixed}`}.`);
  return {
    description: plainText(text),
    markdownDescription: withoutLinks(text),
    ...(isConstant && { default: value }),
    examples: [example],
  };
}
