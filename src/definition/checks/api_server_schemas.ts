import { expectedGoDuration } from "../../formats/duration.ts";
import { isObject } from "../../json.ts";
import { listAlternatives, quote } from "../../text.ts";
import { closestMatch } from "../suggest.ts";
import { namesAfter } from "./kubernetes_names.ts";
import { valueRules } from "./api_server_value_rules.ts";

/** Something in a file for the API server that its Go types or their rules do not allow. */
export interface Mismatch {
  /** The end of a sentence about the file. */
  readonly message: string;
  /** Not all releases refuse a field that they do not know. */
  readonly isUnknownField?: boolean;
}

interface Field {
  readonly type: string;
  readonly isRequired: boolean;
}

/** The fields of an object, or the values that a text can have. Both are empty for types that the table lacks. */
interface GoType {
  readonly fields: ReadonlyMap<string, Field>;
  readonly values: readonly string[];
}

const goTypes = new Map<string, GoType>();

function goType(name: string, release: string): GoType {
  const known = goTypes.get(`${release} ${name}`) ?? {
    fields: new Map(
      namesAfter(`${name}.`, "fileFields", release).map((entry) => {
        const [field = "", type = ""] = entry.split(/[:!]/);
        return [field, { type, isRequired: entry.endsWith("!") }];
      }),
    ),
    values: namesAfter(`${name}=`, "fileFields", release),
  };
  goTypes.set(`${release} ${name}`, known);
  return known;
}

/** What `typeof` says about the values of Go's simple types, and how a message calls them. */
const simpleTypes: Readonly<Record<string, readonly [string, string]>> = {
  string: ["string", "a text"],
  bool: ["boolean", "true or false"],
  int32: ["number", "a number"],
};

/**
 * Compares a value with a Go type of a minor release, and with the rules for that type.
 * @param place where the value is in its file; empty for the whole document
 */
export function* findMismatches(
  value: unknown,
  type: string,
  release: string,
  place = "",
): Generator<Mismatch> {
  if (value === null) return;
  const needs = (what: string): Mismatch => ({ message: `needs ${what} in ${place}` });
  const { fields, values } = goType(type, release);
  const [simple, name = ""] = simpleTypes[type] ?? [];
  if (type.startsWith("[]")) {
    if (!Array.isArray(value)) return yield needs("a list");
    for (const [index, item] of value.entries()) {
      yield* findMismatches(item, type.slice(2), release, `${place}[${index}]`);
    }
  } else if (fields.size > 0) {
    if (!isObject(value)) return yield needs("an object");
    yield* findInObject(value, type, release, place);
  } else if (values.length > 0) {
    const isKnown = value === "" || values.some((one) => one === value);
    if (!isKnown) yield needs(listAlternatives(values.map(quote)));
  } else if (type === "metav1.Duration") {
    const expected = expectedGoDuration(value);
    if (expected !== undefined) yield needs(expected);
  } else if (simple !== undefined) {
    const actual: string = typeof value;
    if (actual !== simple) yield needs(name);
  }
}

function* findInObject(
  object: Readonly<Record<string, unknown>>,
  type: string,
  release: string,
  place: string,
): Generator<Mismatch> {
  const { fields } = goType(type, release);
  const at = (key: string): string => place === "" ? key : `${place}.${key}`;
  for (const [key, value] of Object.entries(object)) {
    const field = fields.get(key);
    if (field !== undefined) {
      yield* findMismatches(value, field.type, release, at(key));
      continue;
    }
    const match = closestMatch(key, [...fields.keys()]);
    const hint = match === undefined ? "" : `; did you mean ${quote(match)}?`;
    const message = `has ${quote(at(key))}, which Kubernetes ${release} does not know${hint}`;
    yield { message, isUnknownField: true };
  }
  const { required = [], check } = valueRules[type] ?? {};
  for (const [key, { isRequired }] of fields) {
    if ((isRequired || required.includes(key)) && isEmpty(object[key])) {
      yield { message: `lacks ${at(key)}` };
    }
  }
  const missing = check?.(object);
  if (missing) yield { message: `needs ${missing} in ${place}` };
}

function isEmpty(value: unknown): boolean {
  return (value ?? "") === "" || Array.isArray(value) && value.length === 0;
}
