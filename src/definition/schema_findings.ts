import { z } from "zod";
import { isObject } from "../json.ts";
import { definitionSchema } from "./definition_schema.ts";
import { errorAt, errorAtKey, type Finding, maxProblems } from "./finding.ts";
import { type JsonPath, pathLabel, valueAt } from "./json_path.ts";
import { listAlternatives, quote, quoteAll } from "./quote.ts";
import { closestMatch, didYouMean } from "./suggest.ts";
import { textFormat } from "./text_formats.ts";

type Issue = z.core.$ZodIssue;

const typeNames: Readonly<Record<string, string>> = {
  array: "a list",
  boolean: "true or false",
  int: "a whole number",
  number: "a number",
  object: "an object",
  record: "an object",
  string: "a string",
};

/** Returns the number of problems that a zod issue reports. */
export function countFindings(issue: Issue): number {
  return issue.code === "unrecognized_keys" ? issue.keys.length : 1;
}

/** Returns the paths of the values that a zod issue rejects. */
export function invalidPaths(issue: Issue): JsonPath[] {
  const path = issue.path as JsonPath;
  return issue.code === "unrecognized_keys" ? issue.keys.map((key) => [...path, key]) : [path];
}

/**
 * Turns a zod issue into findings with readable messages. Returns at most {@link maxProblems}, because
 * describing a problem takes longer than finding it.
 * @param value the whole document, to quote from
 */
export function schemaFindings(issue: Issue, value: unknown): Finding[] {
  const path = issue.path as JsonPath;
  const input = valueAt(value, path);
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.slice(0, maxProblems).map((key) => unknownKeyFinding([...path, key]));
    case "invalid_key":
      return [formatFinding([...path], issueFormat(issue.issues[0]), path.at(-1), errorAtKey)];
    case "invalid_format":
      return [formatFinding(path, issue.format, input, errorAt)];
    case "invalid_type":
      return [typeFinding(path, typeNames[issue.expected] ?? issue.expected, input)];
    case "invalid_union":
      return unionFindings(issue, value);
    case "invalid_value":
      return [valueFinding(path, issue.values, input)];
    case "too_small":
    case "too_big":
      return [errorAt(path, "out-of-range", rangeMessage(pathLabel(path), issue, input))];
    default:
      return [errorAt(path, "invalid-value", `${pathLabel(path)} ${quote(input)} is not valid`)];
  }
}

function issueFormat(issue: Issue | undefined): string {
  return issue?.code === "invalid_format" ? issue.format : "";
}

function formatFinding(
  path: JsonPath,
  formatName: string,
  input: unknown,
  makeFinding: typeof errorAt,
): Finding {
  const format = textFormat(formatName);
  const expected = format?.expected ?? "valid";
  const advice = format?.advice?.find(([pattern]) => pattern.test(String(input).slice(0, 300)));
  const subject = makeFinding === errorAtKey ? "key" : pathLabel(path);
  const value = /AGE-SECRET-KEY-/i.test(String(input)) ? "AGE-SECRET-KEY-..." : input;
  const message = `${subject} ${quote(value)} is not ${expected}`;
  return makeFinding(path, formatName, message, advice?.[1]);
}

/** Reports a value of another type than expected, or a missing one. */
export function typeFinding(path: JsonPath, expected: string, input: unknown): Finding {
  const label = pathLabel(path);
  if (input === undefined) {
    const hint = path.length === 1 && path[0] === "masterLoadBalancerAddress"
      ? addressHint
      : `add ${quote(path.at(-1))} (${expected})`;
    return errorAt(path, "missing-key", `${label} is missing`, hint);
  }
  const message = `${label} must be ${expected}, not ${quote(input)}`;
  const hint = quotesHint(path, expected, input) ?? listHint(expected, input) ??
    commaHint(path, expected, input) ?? keysHint(path, expected, input);
  return errorAt(path, "wrong-type", message, hint);
}

const addressHint =
  "add the address of your load balancer, for keepalived an unused address in the masters' network; " +
  'or, to do without both, write "loadBalancer": { "type": "local" }';

/** Suggests an object to those who wrote a string, for example `"loadBalancer": "keepalived"`. */
function keysHint(path: JsonPath, expected: string, input: unknown): string | undefined {
  const keys = expected === typeNames["object"] && path.length > 0 ? keysAt(path) : [];
  const key = typeof input === "string"
    ? keys.find((name) => allowedValuesAt([...path, name]).includes(input))
    : undefined;
  if (key !== undefined) return `write { ${quote(key)}: ${quote(input)} }`;
  return keys.length > 0 ? `its keys are ${quoteAll(keys)}` : undefined;
}

/** YAML needs no brackets around a single text, so users forget them. */
function listHint(expected: string, input: unknown): string | undefined {
  if (expected !== typeNames["array"] || typeof input !== "string") return undefined;
  const items = input.slice(0, 300).split(/[\s,]+/).filter((item) => item !== "");
  return input.length > 300 || items.length === 0 ? undefined : `write [${quoteAll(items)}]`;
}

/** Some texts can have several parts, for example the two addresses of a dual-stack node. */
function commaHint(path: JsonPath, expected: string, input: unknown): string | undefined {
  const hasParts = ["privateIP", "podNetworkCIDR", "serviceCIDR", "sshJumpHost"]
    .some((key) => key === path.at(-1));
  const isList = Array.isArray(input) && input.every((item) => typeof item === "string");
  return hasParts && isList && expected === typeNames["string"]
    ? `write ${quote(input.join(","))}`
    : undefined;
}

function quotesHint(path: JsonPath, expected: string, input: unknown): string | undefined {
  if (typeof input === "string") {
    const isOther = expected !== typeNames["string"] && /^(?:true|false|\d+)$/.test(input);
    return isOther ? "remove the quotes" : undefined;
  }
  const isPlain = typeof input === "number" || typeof input === "boolean";
  if (!isPlain || expected !== typeNames["string"]) return undefined;
  // In YAML, 1.36 is a number.
  return /Version$/.test(String(path.at(-1)))
    ? 'write all three parts in double quotes, such as "1.2.3"'
    : "put it in double quotes";
}

function valueFinding(path: JsonPath, values: readonly unknown[], input: unknown): Finding {
  const expected = listAlternatives(values.map(quote));
  if (input === undefined) return typeFinding(path, expected, input);
  const message = `${pathLabel(path)} must be ${expected}, not ${quote(input)}`;
  if (
    path[0] === "definitionVersion" && typeof input === "number" &&
    input > Math.max(...values.map(Number))
  ) {
    const hint =
      "this definition is for a newer hakube: update hakube, and leave the number as it is";
    return errorAt(path, "unknown-value", message, hint);
  }
  const match = typeof input === "string" ? closestMatch(input, values.map(String)) : undefined;
  const hint = match === undefined ? undefined : `did you mean ${quote(match)}?`;
  return errorAt(path, "unknown-value", message, hint);
}

function rangeMessage(
  label: string,
  issue: z.core.$ZodIssueTooSmall | z.core.$ZodIssueTooBig,
  input: unknown,
): string {
  const limit = issue.code === "too_small"
    ? `minimum ${issue.minimum}`
    : `maximum ${issue.maximum}`;
  if (Array.isArray(input)) return `${label} has ${input.length} entries (${limit})`;
  const size = issue.code === "too_small" ? "small" : "large";
  return `${label} ${quote(input)} is too ${size} (${limit})`;
}

/** Reports on the branch of the union that has the type of the value. */
function unionFindings(issue: z.core.$ZodIssueInvalidUnion, value: unknown): Finding[] {
  const path = issue.path as JsonPath;
  const isAboutType = (nested: Issue) => nested.code === "invalid_type" && nested.path.length === 0;
  const branch = issue.errors.find((issues) => !issues.some(isAboutType));
  if (branch !== undefined) {
    return branch.flatMap((nested) =>
      schemaFindings({ ...nested, path: [...issue.path, ...nested.path] }, value)
    );
  }
  const expected = issue.errors.flat().filter(isAboutType).map((nested) =>
    nested.code === "invalid_type" ? typeNames[nested.expected] ?? nested.expected : ""
  );
  return [typeFinding(path, expected.join(" or "), valueAt(value, path))];
}

/** Returns true if an object has keys, but none that could be a key of a definition, even a misspelled one. */
export function isOtherDocument(value: unknown): boolean {
  const keys = isObject(value) ? Object.keys(value) : [];
  const known = keysAt([]);
  return keys.length > 0 && keys.length < 20 &&
    keys.every((key) => closestMatch(key, known) === undefined);
}

/** Reports an unknown key and suggests a similar one. */
function unknownKeyFinding(path: JsonPath): Finding {
  const key = String(path.at(-1));
  return errorAtKey(path, "unknown-key", `unknown key ${quote(key)}`, unknownKeyHint(path, key));
}

function unknownKeyHint(path: JsonPath, key: string): string {
  if (path[0] === "mirrors" && key === "keyFingerprint") {
    return 'use "sha256": this file is verified by its checksum';
  }
  if (path[0] === "mirrors" && key === "sha256") {
    return path[1] === "images"
      ? "remove it: images are verified by their digests"
      : 'use "keyFingerprint": packages are verified by their signature';
  }
  const siblings = keysAt(path.slice(0, -1));
  const isTopLevelKey = Object.hasOwn(definitionSchema.shape, key);
  if (closestMatch(key, siblings) === undefined && path.length > 1 && isTopLevelKey) {
    return `move ${quote(key)} to the top level of the definition`;
  }
  return didYouMean(key, siblings);
}

/** Returns the keys that the object at a path can have. */
function keysAt(path: JsonPath): string[] {
  return schemaKeys(definitionSchema, path);
}

/** Returns the strings allowed at a path, or none if any string is allowed. */
function allowedValuesAt(path: JsonPath): string[] {
  const schema = path.reduce(
    (outer: z.core.$ZodType | undefined, part) => innerSchema(outer, part),
    definitionSchema,
  );
  const inner = schema instanceof z.ZodOptional ? schema.unwrap() : schema;
  return inner instanceof z.ZodEnum ? inner.options.map(String) : [];
}

function innerSchema(
  outer: z.core.$ZodType | undefined,
  part: string | number,
): z.core.$ZodType | undefined {
  const schema = outer instanceof z.ZodOptional ? outer.unwrap() : outer;
  if (schema instanceof z.ZodArray) return schema.element;
  if (!(schema instanceof z.ZodObject)) return undefined;
  const shape: Readonly<Record<string, z.core.$ZodType>> = schema.shape;
  return shape[part];
}

function schemaKeys(schema: z.core.$ZodType, path: JsonPath): string[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable) {
    return schemaKeys(schema.unwrap(), path);
  }
  if (schema instanceof z.ZodUnion) {
    return schema.options.flatMap((option) => schemaKeys(option, path));
  }
  const [part, ...rest] = path;
  if (schema instanceof z.ZodObject) {
    const shape: Readonly<Record<string, z.core.$ZodType>> = schema.shape;
    if (part === undefined) return Object.keys(shape);
    const next = shape[part];
    return next === undefined ? [] : schemaKeys(next, rest);
  }
  if (part === undefined) return [];
  if (schema instanceof z.ZodArray) return schemaKeys(schema.element, rest);
  if (schema instanceof z.ZodRecord) return schemaKeys(schema.valueType, rest);
  return [];
}
