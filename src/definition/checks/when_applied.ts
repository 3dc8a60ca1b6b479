import type { DefinitionDeps } from "../definition_deps.ts";
import type { FindingAt } from "../finding.ts";

/**
 * Makes an error stop only the commands that would apply the setting. A running cluster can have it from an earlier
 * hakube, and still needs backups, restores and logins.
 */
export function whenApplied(
  error: FindingAt,
  { changesSettings }: Pick<DefinitionDeps, "changesSettings">,
): FindingAt {
  return changesSettings ? error : { ...error, severity: "warning" };
}
