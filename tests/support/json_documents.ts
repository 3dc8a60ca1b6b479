import { deepEqual, ok } from "node:assert/strict";
import { Ajv2020 } from "ajv/dist/2020.js";
import { publishedSchemas } from "../../scripts/reference/json_schema.ts";
import { allDocuments } from "../../scripts/reference/json_documents.ts";
import { withOlderNames } from "../../src/cli/output/json_names.ts";
import olderSchema from "./releases/surfaces/950bc4c.schema.json" with { type: "json" };

/** A JSON document that hakube printed. */
export type PrintedDocument = Readonly<Record<string, unknown>> & { readonly kind: string };

const ajv = new Ajv2020({ strict: true, allErrors: true, formats: { "date-time": isTime } });
const schemas = publishedSchemas();

/** The schemas that the older release published, without their descriptions. */
const olderSchemas: Readonly<Record<string, object>> = olderSchema.$defs;

function isTime(text: string): boolean {
  return /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/.test(text) && !isNaN(Date.parse(text));
}

function assertValid(document: object, schema: object | undefined): void {
  const line = JSON.stringify(document);
  ok(schema, `this kind has no schema: ${line}`);
  ok(ajv.validate(schema, document), `${line}\n${JSON.stringify(ajv.errors)}`);
}

/** Checks a document with the older kinds and values: it must match today's schema, and that of the older release. */
export function assertOlderDocument(document: Readonly<Record<string, unknown>>): void {
  const kind = String(document["kind"]);
  assertValid(document, schemas[kind]);
  if (kind in olderSchemas) assertValid(document, olderSchemas[kind]);
}

/**
 * Parses the output of `--json`. Every line must be a document that is described, without additional fields. With the
 * older names, it must also be valid for the older release.
 * @returns the documents without the older names of their fields
 */
export function documentsIn(stdout: string): PrintedDocument[] {
  ok(stdout.endsWith("\n"), `the last line is incomplete: ${stdout}`);
  return stdout.trimEnd().split("\n").map((line) => {
    const document = JSON.parse(line) as PrintedDocument;
    const described = allDocuments.find(({ kind }) => kind === document.kind);
    ok(described, `no module exports a document of this kind: ${line}`);
    assertValid(document, schemas[document.kind]);
    // zod removes fields that are not described.
    const current = described.schema.parse(document) as PrintedDocument;
    deepEqual(withOlderNames(current, "current"), document);
    assertOlderDocument(withOlderNames(current, "legacy"));
    return current;
  });
}

/** Parses the output of `--json`, which must be a single document. */
export function documentIn(stdout: string): PrintedDocument {
  const [document, ...others] = documentsIn(stdout);
  ok(document && others.length === 0, stdout);
  return document;
}
