import { errorAt, type FindingAt } from "../finding.ts";
import { type JsonPath, pathLabel } from "../json_path.ts";

/** Finds values with bytes that were not UTF-8. The decoder has replaced them, and nodes would get the replacement. */
export function checkEncoding(value: unknown, path: JsonPath = []): FindingAt[] {
  if (typeof value === "object" && value !== null) {
    return Object.entries(value).flatMap(([key, item]) =>
      checkEncoding(item, [...path, Array.isArray(value) ? Number(key) : key])
    );
  }
  if (typeof value !== "string" || !value.includes("\ufffd")) return [];
  const message = `${pathLabel(path)} is not UTF-8, so it has lost characters`;
  return [errorAt(path, "not-utf-8", message, "save the definition as UTF-8")];
}
