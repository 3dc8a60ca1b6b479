import { isObject } from "../../json.ts";
import { valueAt } from "../json_path.ts";
import type { ParsedDefinition } from "../parse_definition.ts";
import { textFormats } from "../text_formats.ts";

/** Stands for a checksum that is not known yet. No file has it. */
export const noChecksum: string = "0".repeat(64);

/** Lets a definition pass its checks before `hakube addons pin` has filled it in. Its problems keep their lines. */
export function withPlaceholderChecksums(parsed: ParsedDefinition): ParsedDefinition {
  const value = structuredClone(parsed.value);
  for (const addon of [valueAt(value, ["addons"])].flat().filter(isObject)) {
    const source = addon["chart"] ?? addon["manifest"];
    if (!isObject(source) || textFormats.sha256.pattern.test(String(source["sha256"]))) continue;
    Object.assign(source, { sha256: noChecksum });
  }
  return { ...parsed, value };
}
