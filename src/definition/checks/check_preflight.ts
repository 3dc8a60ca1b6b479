import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { quote } from "../../text.ts";
import { didYouMean } from "../suggest.ts";

/** Checks that the ignored preflight checks exist. */
export function checkPreflight(
  draft: DefinitionDraft,
  { preflightChecks }: Pick<DefinitionDeps, "preflightChecks">,
): FindingAt[] {
  return (draft.ignorePreflight ?? []).flatMap((name, index) => {
    if (name === undefined || preflightChecks.includes(name)) return [];
    const message = `there is no preflight check ${quote(name)}`;
    const hint = didYouMean(name, preflightChecks);
    return [errorAt(["ignorePreflight", index], "unknown-check", message, hint)];
  });
}
