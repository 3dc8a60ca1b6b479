import { quote } from "../../text.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { wholeSeconds } from "../../formats/duration.ts";
import { checkCopiedFile } from "./check_copied_file.ts";
import { hookTextProblem } from "./check_hooks.ts";

/** Checks that the script of `applicationCheck` can run, and has a sensible time for that. */
export function checkApplicationCheck(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const { script, timeout } = draft.applicationCheck ?? {};
  return [
    ...script === undefined ? [] : checkScript(script, deps),
    ...timeout === undefined ? [] : checkTime(timeout),
  ];
}

function checkScript(script: string, deps: DefinitionDeps): FindingAt[] {
  const path = ["applicationCheck", "script"];
  const unusable = checkCopiedFile(path, "hook-file", script, deps);
  if (unusable !== undefined) return [unusable];
  const problem = hookTextProblem((deps.fileText(script) ?? "").replaceAll("\r\n", "\n"));
  return problem === undefined ? [] : [errorAt(path, "hook-text", `${quote(script)} ${problem}`)];
}

function checkTime(timeout: string): FindingAt[] {
  const seconds = wholeSeconds(timeout);
  if (seconds >= 10 && seconds <= 6 * 3600) return [];
  return [
    errorAt(
      ["applicationCheck", "timeout"],
      "out-of-range",
      `timeout ${quote(timeout)} is not from 10s to 6h`,
    ),
  ];
}
