import { errorAt, type FindingAt } from "../finding.ts";
import { type JsonPath, pathLabel } from "../json_path.ts";
import { quote } from "../../text.ts";

/** Keys with free text, where such a word can be a real value. */
const freeTextKeys = ["labels", "taints", "kubeadm", "kubeletConfiguration", "values"];

/**
 * Finds placeholders such as `TODO`, which the schema often accepts, for example as the name of a host.
 * @param value the definition as written; any value is accepted
 */
export function checkPlaceholders(value: unknown, path: JsonPath = []): FindingAt[] {
  if (typeof value === "string") {
    if (!isPlaceholder(value)) return [];
    const message = `${pathLabel(path)} ${quote(value)} is a placeholder`;
    return [
      errorAt(path, "placeholder", message, "replace it with the real value, or remove the key"),
    ];
  }
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => checkPlaceholders(item, [...path, index]));
  }
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value)
    .filter(([key]) => !freeTextKeys.includes(key))
    .flatMap(([key, item]) => checkPlaceholders(item, [...path, key]));
}

// Only whole words in capital letters, so that real names do not match.
const placeholderWord = /(?<![A-Za-z0-9])(?:TODO|FIXME|CHANGE_?ME|REPLACE_?ME)(?![A-Za-z0-9])/;

/** Returns true if a text contains a placeholder such as `TODO`. */
function isPlaceholder(text: string): boolean {
  return placeholderWord.test(text);
}
