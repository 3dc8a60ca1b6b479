import { isDeepStrictEqual } from "node:util";
import { changingCommands } from "../../src/cli/progress/run_documents.ts";
import { allDocuments } from "./json_documents.ts";
import type { JsonDocument } from "../../src/json_document.ts";
import { type Field, fieldsOf } from "./json_fields.ts";
import { documentSchemas, type JsonSchema } from "./json_schema.ts";
import { generatedNote, table } from "./markdown.ts";
import { olderNamesSection } from "./older_names_reference.ts";

/** Fields that are described once for all documents. */
const common = ["apiVersion", "kind", "time", "runId", "event"];

/** A field that at least this many documents and events have, with the same text, is described only once. */
const minUsers = 3;

const head = ["field", "type", "meaning"];

/** What the page has already described. */
interface Described {
  readonly shared: readonly Field[];
  /** A link to each nested object, by its fields as JSON. */
  readonly objects: Map<string, string>;
}

/** Creates `docs/reference/json.md`, which describes the output of `--json`. */
export function jsonReference(): string {
  const schemas = documentSchemas();
  const shared = sharedFields(Object.values(schemas).flatMap((schema) => schema.oneOf ?? [schema]));
  const described = { shared, objects: new Map<string, string>() };
  return [
    "# JSON",
    generatedNote("src/cli/"),
    "With `--output json` or `--json`, a command prints one JSON document to standard output. " +
    "Commands that take longer print one event per line instead. `--output yaml` prints the same " +
    "documents as YAML. Only `--help` and `--version` still print text.",
    "Ignore fields that you do not know: `hakube/v1` never removes fields, but can get new ones. " +
    "[json.schema.json](json.schema.json) describes the same documents as JSON Schema. " +
    "Renamed fields are printed under their [older names](#older-names) too.",
    table(head, [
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
    "## Shared fields",
    "`string[]` is a list of strings, and an optional field can be absent. " +
    "Each document below lists which of these fields it also has:",
    table(head, rowsOf(shared, "", "Shared fields", described)),
    ...allDocuments.flatMap((one) => sectionOf(one, schemas[one.kind] ?? {}, described)),
    ...olderNamesSection(),
  ].join("\n\n") + "\n";
}

function ownFields(schema: JsonSchema): Field[] {
  return fieldsOf(schema).filter(({ name }) => !common.includes(name));
}

function isAmong(fields: readonly Field[], field: Field): boolean {
  return fields.some((other) => isDeepStrictEqual(other, field));
}

/** Documents refer to these fields by name, so each name is used only once. */
function sharedFields(schemas: readonly JsonSchema[]): Field[] {
  const users = schemas.map(ownFields);
  return users.flat()
    .filter((field) => users.filter((fields) => isAmong(fields, field)).length >= minUsers)
    .filter(({ name }, index, all) => all.findIndex((other) => other.name === name) === index);
}

function sectionOf(
  { kind, commands, meaning }: JsonDocument,
  schema: JsonSchema,
  described: Described,
): string[] {
  const by = commands.map((name) => {
    if (name === changingCommands) return "every command that runs scripts on nodes";
    return name === "*" ? "every command" : `\`hakube ${name}\``;
  });
  const events = schema.oneOf?.flatMap((event) => [
    `### ${event.properties?.["event"]?.const}`,
    event.description ?? "",
    ...fieldBlocks(event, kind, described),
  ]);
  return [
    `## ${kind}`,
    `Printed by ${by.join(", ")}. ${meaning}`,
    ...events ?? fieldBlocks(schema, kind, described),
  ];
}

function fieldBlocks(schema: JsonSchema, kind: string, described: Described): string[] {
  const { shared = [], own = [] } = Object.groupBy(
    ownFields(schema),
    (field) => isAmong(described.shared, field) ? "shared" : "own",
  );
  const names = shared.map(({ name }) => `\`${name}\``).join(", ");
  return [
    ...own.length === 0 ? [] : [table(head, rowsOf(own, "", kind, described))],
    ...names === "" ? [] : [`[Shared fields](#shared-fields): ${names}`],
  ];
}

/** An object with the same fields as an earlier one gets a link to it, instead of rows. */
function rowsOf(
  fields: readonly Field[],
  parent: string,
  heading: string,
  described: Described,
): string[][] {
  return fields.flatMap(({ name, type, meaning, prefix, inner }) => {
    const row = [`\`${parent}${name}\``, type];
    if (inner.length === 0) return [[...row, meaning]];
    const key = JSON.stringify(inner);
    const earlier = described.objects.get(key);
    if (earlier !== undefined) return [[...row, `${meaning} Fields: as ${earlier}.`]];
    const anchor = heading.toLowerCase().replaceAll(" ", "-");
    described.objects.set(key, `\`${parent}${prefix}\` in [${heading}](#${anchor})`);
    return [[...row, meaning], ...rowsOf(inner, `${parent}${prefix}.`, heading, described)];
  });
}
