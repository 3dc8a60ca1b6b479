import { quote } from "../../text.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionFacts } from "../definition_facts.ts";
import { errorAt, type Finding } from "../finding.ts";
import { wholeSeconds } from "../../formats/duration.ts";
import { checkCopiedFile } from "./check_copied_file.ts";
import { hookTextProblem } from "./check_hooks.ts";

/** Checks that the script of `applicationCheck` can run, and has a sensible time for that. */
export function checkApplicationCheck(draft: DefinitionDraft, facts: DefinitionFacts): Finding[] {
  const { script, timeout } = draft.applicationCheck ?? {};
  return [
    ...script === undefined ? [] : checkScript(script, facts),
    ...timeout === undefined ? [] : checkTime(timeout),
  ];
}

function checkScript(script: string, facts: DefinitionFacts): Finding[] {
  const path = ["applicationCheck", "script"];
  const unusable = checkCopiedFile(path, "hook-file", script, facts);
  if (unusable !== undefined) return [unusable];
  const problem = hookTextProblem((facts.fileText(script) ?? "").replaceAll("\r\n", "\n"));
  return problem === undefined ? [] : [errorAt(path, "hook-text", `${quote(script)} ${problem}`)];
}

function checkTime(timeout: string): Finding[] {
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
