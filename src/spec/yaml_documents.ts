import { Document, visit } from "yaml";
import type { JsonObject } from "../definition/cluster_definition.ts";
import { isNumberInGo } from "../formats/yaml_syntax.ts";

/**
 * Formats YAML for Kubernetes: block style, keys in the given order, no aliases, no folded lines.
 * @param documents separated by `---`
 * @returns text that ends with a line feed
 */
export function toYaml(documents: readonly JsonObject[]): string {
  return documents.map((document) => {
    const entries = Object.entries(document).filter(([, value]) => value !== undefined);
    return entries.length === 0 ? toYamlValue(document) : entries.map(formatEntry).join("");
  }).join("---\n");
}

/** The documents of hundreds of nodes differ in few keys, and the library is slow. */
const recentEntries = new Map<string, string>();
const maxRecentEntries = 256;

function formatEntry([key, value]: readonly [string, unknown]): string {
  const json = JSON.stringify([key, value]);
  const text = recentEntries.get(json) ?? toYamlValue({ [key]: value });
  if (recentEntries.size === maxRecentEntries) recentEntries.clear();
  recentEntries.set(json, text);
  return text;
}

/** Formats any value as YAML, in the same style as {@link toYaml}. */
export function toYamlValue(value: unknown): string {
  return documentOf(value).toString({ lineWidth: 0 });
}

/** Formats a JSON patch as YAML, with one operation in each line. */
export function toYamlPatch(operations: readonly object[]): string {
  const document = documentOf(operations);
  visit(document, { Map: (_, map) => void (map.flow = true) });
  return document.toString({ lineWidth: 0 });
}

function documentOf(value: unknown): Document {
  // Kubernetes reads YAML 1.1, where an unquoted `on`, `yes` or `12:30` is not a string.
  const document = new Document(value, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === "string" && isNumberInGo(scalar.value)) {
        scalar.type = "QUOTE_DOUBLE";
      }
    },
  });
  return document;
}
