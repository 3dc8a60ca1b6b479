import { quote, unprintable } from "../../text.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import type { JsonPath } from "../json_path.ts";
import { formatLimit, isLargerThan, maxHookSize } from "../limits.ts";
import { pathHint } from "./path_hint.ts";

/** Finds the reason why a file of the user cannot become part of a boot script. */
export function checkCopiedFile(
  path: JsonPath,
  rule: string,
  reference: string,
  deps: DefinitionDeps,
): FindingAt | undefined {
  const text = deps.fileText(reference);
  if (deps.isTooLarge(reference) || isLargerThan(text ?? "", maxHookSize)) {
    return errorAt(path, rule, `${quote(reference)} is larger than ${formatLimit(maxHookSize)}`);
  }
  if (text === undefined) {
    return errorAt(path, rule, `cannot read ${quote(reference)}`, pathHint(reference));
  }
  const problem = textProblem(text);
  return problem === undefined ? undefined : errorAt(path, rule, `${quote(reference)} ${problem}`);
}

function textProblem(text: string): string | undefined {
  const isText = !text.includes("\ufffd") && !unprintable.test(text.replaceAll(/\r?\n|\t/g, ""));
  return isText ? undefined : "is not UTF-8, or contains invisible characters";
}
