import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import type { JsonObject } from "../cluster_definition.ts";
import { decryptHint, encryptedWith } from "./encrypted_files.ts";

/** Helm gets each file of values as it is. hakube reads them only to find mistakes. */

/** The values in a file, or the end of a sentence about it. */
export interface ValuesContent {
  readonly values?: JsonObject;
  readonly problem?: string;
  readonly hint?: string | undefined;
  /** Helm may accept the file in spite of the problem. */
  readonly mayWork?: boolean;
  /** Helm 4 merges them, but Helm 3 reads only the first one. */
  readonly hasSeveralDocuments?: boolean;
}

/** Reads a file as `helm --values` does. */
export function readValues(text: string): ValuesContent {
  const program = encryptedWith(text);
  if (program !== undefined) return { problem: `is encrypted with ${program}`, hint: decryptHint };
  const { documents, problem, kind } = readYaml(text, { rules: "kubernetes" });
  if (documents === undefined) return { problem, mayWork: kind !== "invalid" };
  if (!documents.every(isObject)) {
    return { problem: "has no keys", hint: 'write lines such as "replicas: 2"' };
  }
  return {
    values: (documents as readonly JsonObject[]).reduce(mergeValues, {}),
    hasSeveralDocuments: documents.length > 1,
  };
}

/** Merges objects key by key, and replaces everything else, as `MergeMaps` in github.com/helm/helm does. */
export function mergeValues(earlier: JsonObject, later: JsonObject): JsonObject {
  const merged = Object.entries(later).map(([key, value]) => {
    const old = earlier[key];
    return [
      key,
      isObject(old) && isObject(value)
        ? mergeValues(old as JsonObject, value as JsonObject)
        : value,
    ];
  });
  return { ...earlier, ...Object.fromEntries(merged) };
}
