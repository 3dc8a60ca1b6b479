import { UsageError } from "../errors.ts";
import { quote } from "../text.ts";

/** Decides whether an object with these labels is selected. */
export type LabelTest = (labels: Readonly<Record<string, string>>) => boolean;

const labelValue = /^([a-z\d]([\w.-]{0,61}[a-z\d])?)?$/i;

/** Parses a selector as kubectl takes it, such as `zone in (a,b),!gpu`. @throws UsageError */
export function parseLabelSelector(text: string): LabelTest {
  // A comma between parentheses separates values.
  const tests = text.split(/,(?![^(]*\))/).map((term) => {
    const test = parseTerm(term.trim());
    if (test !== undefined) return test;
    throw new UsageError(`${quote(text)} is not a selector of labels`, [
      "write for example: zone=a, zone!=a, 'zone in (a,b)', gpu or '!gpu'; join several with commas",
    ]);
  });
  return (labels) => tests.every((test) => test(labels));
}

function parseTerm(term: string): LabelTest | undefined {
  const [, not, key, rest = ""] =
    /^(!?)\s*((?:[a-z\d.-]+\/)?[A-Za-z\d][\w.-]*)\s*(.*)$/s.exec(term) ?? [];
  if (key === undefined) return undefined;
  if (rest === "") return (labels) => Object.hasOwn(labels, key) === (not === "");
  const [, operator, operand = ""] = /^(==?|!=|[<>])(.*)$/.exec(rest) ??
    /^(in|notin)\s*\((.*)\)$/.exec(rest) ?? [];
  const values = operand.split(",").map((value) => value.trim());
  if (not !== "" || operator === undefined || !values.every((value) => labelValue.test(value))) {
    return undefined;
  }
  if (operator === "<" || operator === ">") {
    const limit = wholeNumber(operand.trim());
    if (Number.isNaN(limit)) return undefined;
    return (labels) => Math.sign(wholeNumber(labels[key]) - limit) === (operator === "<" ? -1 : 1);
  }
  const isNegative = operator === "!=" || operator === "notin";
  return (labels) => values.some((value) => value === labels[key]) !== isNegative;
}

function wholeNumber(text = ""): number {
  return /^\d+$/.test(text) ? Number(text) : NaN;
}
