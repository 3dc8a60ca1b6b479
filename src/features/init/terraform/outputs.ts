import { UsageError } from "../../../errors.ts";
import { isObject } from "../../../json.ts";
import { limitError, maxOutputs, terraformFormat } from "../input_limits.ts";
import { parseToolOutput } from "../tool_output.ts";
import { isMachine } from "./machines.ts";
import { meaningOf, type NameMeaning } from "./output_names.ts";

/** An output, or a part of one such as `cluster.master_ips`. */
export interface Output {
  readonly name: string;
  readonly meaning: NameMeaning;
  readonly value: unknown;
  /** Terraform hides its value. */
  readonly isSensitive: boolean;
}

/**
 * Parses the output of `terraform output -json`.
 * @param source name of the file, for error messages
 * @throws UsageError
 */
export function parseOutputs(text: string, source: string): Output[] {
  const { value: document, reason } = parseToolOutput(text, source, terraformFormat);
  const entries = Object.entries(isObject(document) ? document : {});
  if (entries.length > maxOutputs) throw limitError(source, `${maxOutputs} outputs`);
  const outputs = entries.flatMap(([name, output]) =>
    isObject(output) && Object.hasOwn(output, "value")
      ? [toOutput(name, output["value"], output["sensitive"] === true)]
      : []
  );
  if (isObject(document) && outputs.length === entries.length) return outputs;
  const isState = isObject(document) && Object.hasOwn(document, "terraform_version");
  const cause = isState
    ? "it is a state or a plan"
    : reason ?? "it is JSON, but has another structure";
  throw new UsageError(`${source} is not the output of terraform output -json: ${cause}`, [
    "run it without the name of an output: terraform output -json >outputs.json",
  ]);
}

function toOutput(name: string, value: unknown, isSensitive: boolean): Output {
  return { name, meaning: meaningOf(name), value, isSensitive };
}

/** Splits an object such as `{ master_ips = [...], worker_ips = [...] }`. Other outputs have only one part. */
export function partsOf(output: Output): Output[] {
  const { name, meaning, value, isSensitive } = output;
  if (!isObject(value)) return [output];
  const entries = Object.entries(value);
  if (meaning.topic !== "api" && !entries.some(([key, item]) => isPart(key, item))) return [output];
  return entries.flatMap(([key, item]) => partsOf(toOutput(`${name}.${key}`, item, isSensitive)));
}

/** Whether a key names a list of machines or their addresses, and not one machine or its field. */
function isPart(key: string, item: unknown): boolean {
  const { topic, isAddress, pool } = meaningOf(key);
  const isList = Array.isArray(item) && item.every((text) => typeof text === "string");
  if (topic === "masters" || topic === "workers") {
    if (isAddress || pool !== "") return isAddress;
    return Array.isArray(item) ||
      isObject(item) && (!isMachine(item) || Object.values(item).some(Array.isArray));
  }
  // One list for each kind of address. A whole machine has such lists too, but with these names.
  return isAddress && isList && item.length > 1 && !/secondary|ipv[46]_addresses/.test(key);
}
