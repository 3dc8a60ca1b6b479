import { quote } from "../../text.ts";
import { UsageError } from "../../errors.ts";
import { isObject } from "../../json.ts";
import {
  type JsonNames,
  jsonNamesVariable,
  olderNames,
  olderRelease,
  splitPath,
} from "../../earlier/json_names.ts";

type Environment = (name: string) => string | undefined;
type Fields = Readonly<Record<string, unknown>>;

/** Returns the names that the user selected. A wrong value selects the current ones, so that its error can be printed. */
export function selectedJsonNames(environment: Environment): JsonNames {
  const value = environment(jsonNamesVariable);
  return value === "legacy" || value === olderRelease ? "legacy" : "current";
}

/** Checks the variable that selects the names. @throws UsageError for a wrong value */
export function assertJsonNames(environment: Environment): void {
  const value = environment(jsonNamesVariable);
  if (!value || selectedJsonNames(environment) === "legacy") return;
  throw new UsageError(`${jsonNamesVariable} ${quote(value)} is not a valid value`, [
    `for the kinds and values of hakube's first release: export ${jsonNamesVariable}=legacy`,
    `for the current ones: unset ${jsonNamesVariable}`,
  ]);
}

/** Returns a copy of a document with its older fields, and with the selected kind and values. */
export function withOlderNames(document: Fields, names: JsonNames): Fields {
  const { kind, fields = {}, values = {} } = olderNames[String(document["kind"])] ?? {};
  let result = document;
  // Values come first, so that both names of a field have the same content.
  if (names === "legacy") {
    if (kind !== undefined) result = { ...result, kind };
    for (const [path, renames] of Object.entries(values)) {
      result = changeField(result, path, (value, name) => {
        const isRenamed = typeof value === "string" && Object.hasOwn(renames, value);
        return isRenamed ? { [name]: renames[value] } : {};
      });
    }
  }
  for (const [path, older] of Object.entries(fields)) {
    result = changeField(result, path, (value) => ({ [older]: value }));
  }
  return result;
}

/** @param change returns the fields to set in each object that has the field */
function changeField(
  document: Fields,
  path: string,
  change: (value: unknown, name: string) => Fields,
): Fields {
  const { parents, name } = splitPath(path);
  const visit = (value: unknown, [next, ...rest]: readonly string[]): unknown => {
    if (next === "[]") return Array.isArray(value) ? value.map((item) => visit(item, rest)) : value;
    if (!isObject(value) || value[next ?? name] === undefined) return value;
    if (next === undefined) return { ...value, ...change(value[name], name) };
    return { ...value, [next]: visit(value[next], rest) };
  };
  return visit(document, parents) as Fields;
}
