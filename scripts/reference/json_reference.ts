import { changingCommands } from "../../src/cli/progress/run_documents.ts";
import { allDocuments } from "./json_documents.ts";
import type { JsonDocument } from "../../src/json_document.ts";
import { documentSchemas, type JsonSchema } from "./json_schema.ts";
import { generatedNote, table } from "./markdown.ts";
import { olderNamesSection } from "./older_names_reference.ts";

/** Fields that are described once for all documents. */
const common = ["apiVersion", "kind", "time", "runId", "event"];

/** Creates `docs/reference/json.md`, which describes the output of `--json`. */
export function jsonReference(): string {
  const schemas = documentSchemas();
  return [
    "# JSON",
    generatedNote("src/cli/"),
    "With `--output json` or `--json`, a command prints one JSON document to standard output. " +
    "Commands that take longer print one event per line instead. `--output yaml` prints the same " +
    "documents as YAML. Only `--help` and `--version` still print text.",
    "Ignore fields that you do not know: `hakube/v1` never removes fields, but can get new ones. " +
    "[json.schema.json](json.schema.json) describes the same documents as JSON Schema. " +
    "Renamed fields are printed under their [older names](#older-names) too.",
    table(["field", "type", "meaning"], [
      ["`apiVersion`", '`"hakube/v1"`', "Version of the format. Part of every document."],
      [
        "`kind`",
        "string",
        "Type of the document: one of the headings below. Part of every document.",
      ],
      [
        "`time`",
        "time",
        "In events: when hakube received it, in UTC. In logs: the time on the node.",
      ],
      [
        "`runId`",
        "string",
        "In events: identifies the call of the command, or the run on the node.",
      ],
      ["`event`", "string", "In events: the type of the event."],
    ]),
    ...allDocuments.flatMap((document) => sectionOf(document, schemas[document.kind] ?? {})),
    ...olderNamesSection(),
  ].join("\n\n") + "\n";
}

function sectionOf({ kind, commands, meaning }: JsonDocument, schema: JsonSchema): string[] {
  const by = commands.map((name) => {
    if (name === changingCommands) return "every command that runs scripts on nodes";
    return name === "*" ? "every command" : `\`hakube ${name}\``;
  });
  const head = [`## ${kind}`, `Printed by ${by.join(", ")}. ${meaning}`];
  if (schema.oneOf === undefined) return [...head, ...fieldTable(schema)];
  return [...head, ...schema.oneOf.flatMap(eventSection)];
}

function eventSection(schema: JsonSchema): string[] {
  const name = schema.properties?.["event"]?.const;
  return [`### ${name}`, schema.description ?? "", ...fieldTable(schema)];
}

function fieldTable(schema: JsonSchema): string[] {
  const rows = fieldRows(schema, "").filter(([path = ""]) => !common.includes(plain(path)));
  return rows.length === 0 ? [] : [table(["field", "type", "meaning"], rows)];
}

function plain(path: string): string {
  return path.replaceAll("`", "");
}

function fieldRows({ properties = {}, required = [] }: JsonSchema, prefix: string): string[][] {
  return Object.entries(properties).flatMap(([name, field]) => {
    const path = prefix + name;
    const type = typeOf(field) + (required.includes(name) ? "" : ", or absent");
    const meaning = field.description ?? "";
    if (field.deprecated) return [[`\`${path}\``, type, `Deprecated. ${meaning}`]];
    return [[`\`${path}\``, type, meaning], ...innerRows(field, path)];
  });
}

/** Returns the fields of an object, of the objects in a list, or of an object whose keys are names. */
function innerRows(field: JsonSchema, path: string): string[][] {
  const { additionalProperties: values } = field;
  if (field.items !== undefined) return innerRows(field.items, `${path}[]`);
  if (typeof values === "object") return innerRows(values, `${path}.<name>`);
  const shapes = field.oneOf ?? field.anyOf ?? [];
  return [...fieldRows(field, `${path}.`), ...shapes.flatMap((shape) => innerRows(shape, path))];
}

const typeNames: Readonly<Record<string, string>> = {
  array: "list",
  boolean: "boolean",
  integer: "integer",
  null: "null",
  number: "number",
  object: "object",
  string: "string",
};

function typeOf(schema: JsonSchema & { readonly format?: string }): string {
  if (schema.const !== undefined) return `\`${JSON.stringify(schema.const)}\``;
  if (schema.enum !== undefined) {
    return schema.enum.map((value) => `\`${JSON.stringify(value)}\``).join(", ");
  }
  const shapes = schema.oneOf ?? schema.anyOf;
  if (shapes !== undefined) return [...new Set(shapes.map(typeOf))].join(" or ");
  if (schema.format === "date-time") return "time";
  if (schema.items !== undefined) return `list of: ${typeOf(schema.items)}`;
  return typeNames[schema.type ?? ""] ?? "anything";
}
