import * as z from "zod";
import { parseJson } from "../formats/read_json.ts";
import { isObject } from "../json.ts";
import { isIpv6 } from "./address.ts";
import { errorAt, errorAtKey, type FindingAt, maxProblems } from "./finding.ts";
import { type JsonPath, pathLabel, valueAt } from "./json_path.ts";
import { exampleAt, formsAt, keysAt } from "./keys/schema_at.ts";
import { extraSignHint, oddCharacterHint, spaceHint } from "./odd_characters.ts";
import { listAlternatives, quote, quoteAll } from "../text.ts";
import { closestMatch } from "./suggest.ts";
import { type TextFormat, textFormat } from "./text_formats.ts";
import { keysWithOtherName, unknownKeyFinding } from "./unknown_keys.ts";
import { addonListHint, namedAddonHint } from "./addons/preset_hints.ts";
import { addonValueHint } from "./addons/source_hints.ts";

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
export function schemaFindings(issue: Issue, value: unknown): FindingAt[] {
  const path = issue.path as JsonPath;
  const input = valueAt(value, path);
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.slice(0, maxProblems).map((key) =>
        unknownKeyFinding([...path, key], value)
      );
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
): FindingAt {
  const format = textFormat(formatName);
  const expected = format?.expected ?? "valid";
  const subject = makeFinding === errorAtKey ? "key" : pathLabel(path);
  const text = String(input);
  const message = `${subject} ${quote(withoutSecret(text))} is not ${expected}`;
  const hint = addonValueHint(path) ?? (format && formatHint(text, format)) ??
    (formatName === "duration" ? exampleHint(path) : undefined);
  return makeFinding(path, format?.rule ?? formatName, message, hint);
}

/** An error can end up in the log of a CI job, so it leaves out keys and passwords. */
function withoutSecret(text: string): string {
  const key = /AGE-SECRET-KEY-|PRIVATE KEY-----/i.exec(text)?.[0].toUpperCase();
  if (key !== undefined) return `${key}...`;
  return text.replace(
    /((?:^|,)(?:(?:pass(?:word2?)?|secret)=|user(?:name)?=[^,%]*%)).+/s,
    "$1***",
  );
}

/** Names the cause. What is hard to see comes first. */
function formatHint(text: string, { advice = [], pattern }: TextFormat): string | undefined {
  const start = text.slice(0, 300);
  const [, known] = advice.find(([mistake]) => mistake.test(start)) ?? [];
  const hint = typeof known === "function" ? known(start) : known;
  // Advice about a whole file that was pasted is better than one about its lines.
  if (text.trim().includes("\n")) return /^(?:-----BEGIN|#!)/.test(text) && hint || spaceHint(text);
  // Paths can have any letter.
  const odd = oddCharacterHint(pattern.test("./\u00e9") ? text.replaceAll(/\p{L}/gu, "a") : text);
  return spaceHint(text) ?? odd ?? hint ?? extraSignHint(text, pattern);
}

/** Reports a value of another type than expected, or a missing one. */
export function typeFinding(path: JsonPath, expected: string, input: unknown): FindingAt {
  const label = pathLabel(path);
  if (input === undefined) {
    const hint = path.length === 1 && path[0] === "masterLoadBalancerAddress"
      ? addressHint
      : addonValueHint(path) ?? `add ${quote(path.at(-1))} (${expected})`;
    return errorAt(path, "missing-key", `${label} is missing`, hint);
  }
  const hint = addonValueHint(path) ?? shortFormHint(path, input) ??
    quotesHint(path, expected, input) ??
    listHint(path, expected, input) ??
    commaHint(path, expected, input) ?? keysHint(path, expected, input);
  return mustBe(path, "wrong-type", expected, input, hint);
}

/** Other tools take the bare name of an add-on, or have an object with a count or with hosts in place of a list of nodes. */
function shortFormHint([top, entry, ...inner]: JsonPath, input: unknown): string | undefined {
  if (top === "addons" && inner.length === 0) {
    return entry === undefined ? addonListHint(input) : namedAddonHint(input);
  }
  const isNodeList = (top === "masters" || top === "workers") && entry === undefined;
  return isNodeList && typeof input !== "string"
    ? 'list the address of each machine, for example ["10.20.0.10", "10.20.0.11"]'
    : undefined;
}

/** Reports a value as the user typed it: `1.30`, and not `1.3`. */
function mustBe(
  path: JsonPath,
  rule: string,
  expected: string,
  input: unknown,
  hint?: string,
): FindingAt {
  const start = `${pathLabel(path)} must be ${expected}`;
  const finding = errorAt(path, rule, `${start}, not ${quote(input)}`, hint);
  if (typeof input === "string") return finding;
  const asTyped: FindingAt["asTyped"] = ({ text }) => {
    if (text === undefined || text.length > 60) return {};
    if (text === "") return { message: `${start}, but it is empty`, hint: hint ?? emptyHint(path) };
    return {
      message: `${start}, not ${text}`,
      ...(hint === putInQuotes && { hint: `${putInQuotes}: ${quote(text)}` }),
    };
  };
  return { ...finding, asTyped };
}

function emptyHint(path: JsonPath): string {
  return path.at(-2) === "labels" ? 'for an empty label, write ""' : "write a value, or remove it";
}

const putInQuotes = "put it in double quotes";

const addressHint =
  "add the address of your load balancer, for keepalived an unused address in the masters' network; " +
  'or, to do without both, write "loadBalancer": { "type": "local" }';

/** Suggests an object to those who wrote a string, for example `"loadBalancer": "keepalived"`. */
function keysHint(path: JsonPath, expected: string, input: unknown): string | undefined {
  if (path.join() === "podNetwork" && typeof input === "string") {
    return /\/\d+$/.test(input)
      ? 'did you mean "podNetworkCIDR"?'
      : `write { "provider": ${quote(input)} }`;
  }
  const keys = expected === typeNames["object"] && path.length > 0 ? keysAt(path) : [];
  const key = typeof input === "string"
    ? keys.find((name) => allowedValuesAt([...path, name]).includes(input))
    : undefined;
  if (key !== undefined) return `write { ${quote(key)}: ${quote(input)} }`;
  return keys.length > 0 ? `its keys are ${quoteAll(keys)}` : undefined;
}

/** YAML needs no brackets around a single text, so users forget them. */
function listHint(path: JsonPath, expected: string, input: unknown): string | undefined {
  if (expected !== typeNames["array"] || typeof input !== "string") return undefined;
  if (/^[-–—]/.test(input)) return 'start each entry with a hyphen and a space: "- "';
  const items = input.slice(0, 300).split(/[\s,]+/).filter((item) => item !== "");
  return input.length > 300 || items.length === 0 || !accepts(path, items)
    ? undefined
    : `write [${quoteAll(items)}]`;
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
  const [only, ...others] = Array.isArray(input) ? input.slice(0, 2) : [];
  // In YAML, [fd00::9] is a list.
  if (
    path.at(-1) === "masterLoadBalancerAddress" && others.length === 0 &&
    typeof only === "string" && isIpv6(only)
  ) {
    return `put the address in quotes: "[${only}]"`;
  }
  if (typeof input === "string") {
    if (expected === typeNames["boolean"] && /^(?:yes|on|no|off)$/i.test(input)) {
      return `write ${/^(?:yes|on)$/i.test(input)}`;
    }
    const isOther = expected !== typeNames["string"] && /^(?:true|false|\d+)$/.test(input) &&
      accepts(path, parseJson(input));
    return isOther ? "remove the quotes" : undefined;
  }
  const isPlain = typeof input === "number" || typeof input === "boolean";
  if (!isPlain || expected !== typeNames["string"]) return undefined;
  if (path[0] === "etcd" && /^\d+$/.test(`${input}`) && accepts(path, `${input}ms`)) {
    return `add the unit: ${input}ms`;
  }
  // In YAML, 1.36 is a number.
  if (/[vV]ersion$/.test(String(path.at(-1)))) return "write all three parts of the version";
  if (path.at(-1) === "mode" && typeof input === "number") {
    return "write four digits in double quotes";
  }
  return accepts(path, `${input}`) ? putInQuotes : exampleHint(path);
}

function accepts(path: JsonPath, value: unknown): boolean {
  const forms = formsAt(path);
  return forms.length === 0 || forms.some((form) => z.safeParse(form, value).success);
}

/** Shows a number with its unit. Keys with the same format can have other limits, so the example is that of the key. */
function exampleHint(path: JsonPath): string | undefined {
  const example = exampleAt(path);
  return !/^\d+[A-Za-z]+$/.test(example ?? "") ? undefined : `for example, write ${quote(example)}`;
}

function valueFinding(path: JsonPath, values: readonly unknown[], input: unknown): FindingAt {
  const expected = listAlternatives(values.map(quote));
  if (input === undefined) return typeFinding(path, expected, input);
  if (
    path[0] === "definitionVersion" && typeof input === "number" &&
    input > Math.max(...values.map(Number))
  ) {
    const hint =
      "this definition is for a newer hakube: update hakube, and leave the number as it is";
    return mustBe(path, "unknown-value", expected, input, hint);
  }
  if (typeof input !== "string") return mustBe(path, "unknown-value", expected, input);
  const match = closestMatch(input, values.map(String));
  const similar = match === input
    ? "remove the quotes"
    : match && `did you mean ${quote(values.find((one) => `${one}` === match))}?`;
  const hint = spaceHint(input) ?? oddCharacterHint(input) ?? similar;
  return mustBe(path, "unknown-value", expected, input, hint);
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
function unionFindings(issue: z.core.$ZodIssueInvalidUnion, value: unknown): FindingAt[] {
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
  // Other words of other tools, such as `version`, are in too many kinds of files.
  const namesNodes = (key: string): boolean =>
    keysWithOtherName(key, ["masters", "workers"]).length > 0;
  return keys.length > 0 && keys.length < 20 &&
    keys.every((key) => closestMatch(key, known) === undefined && !namesNodes(key));
}

/** Returns the strings allowed at a path, or none if any string is allowed. */
function allowedValuesAt(path: JsonPath): string[] {
  return formsAt(path).flatMap((form) => form instanceof z.ZodEnum ? form.options.map(String) : []);
}
