/**
 * This folder has `hakube init`. It makes a draft of a definition from answers, or from the files of other tools.
 */

import { formatCount } from "../../text.ts";
import { type Problem, UsageError } from "../../errors.ts";
import type { Draft } from "../../definition/edit/new_definition.ts";
import type { Finding } from "../../finding.ts";

/** What the file of another tool says about a cluster. */
export interface ImportedCluster {
  /** The nodes. If they are invalid, nothing is imported. */
  readonly draft: Draft;
  /** The outputs that the nodes come from. */
  readonly origins: readonly string[];
  /** Added one after the other, because hakube may not accept every value. */
  readonly settings: readonly ImportedSetting[];
  /** What hakube leaves out, or does differently. */
  readonly warnings: readonly Finding[];
  /** Names of all other variables or outputs. */
  readonly unused: readonly string[];
}

export interface ImportedSetting {
  /** The variables or outputs that it comes from. */
  readonly origins: readonly string[];
  /** The key of the definition that it sets. */
  readonly key: string;
  readonly addTo: (draft: Draft) => Draft;
}

/** Finds the problems of a draft, including those for missing answers. */
export interface DraftProblems {
  problems(draft: Draft): Promise<readonly Problem[]>;
  /** Returns the errors that a change has caused. */
  newErrors(before: Draft, after: Draft): Promise<readonly Problem[]>;
}

/** A draft with all settings that hakube accepts, and what to tell the user about it. */
export interface ImportResult extends Pick<ImportedCluster, "draft" | "warnings" | "unused"> {
  readonly used: readonly string[];
  /** The variables or outputs that lose against an option. */
  readonly replaced: readonly string[];
}

/** A setting for one key of the cluster. @returns nothing if the value is undefined */
export function setting(
  origins: readonly string[],
  key: string,
  value: unknown,
): ImportedSetting[] {
  if (value === undefined) return [];
  return [{ origins, key, addTo: (draft) => ({ ...draft, [key]: value }) }];
}

/** Later questions ask for anything that these rules require. */
const postponedRules = ["no-master", "too-many-problems"];
const rangeRules = ["address-in-network", "pod-network-too-small"];

function findError(problems: readonly Problem[], hasRanges = false): Problem | undefined {
  return problems.find(({ severity, rule, path }) =>
    severity === "error" && !postponedRules.includes(rule) &&
    !(rule === "missing-key" && path.lastIndexOf("/") === 0) &&
    (hasRanges || !rangeRules.includes(rule))
  );
}

/**
 * Checks the nodes, and adds each setting that keeps the draft valid.
 * @param givenKeys the keys of the definition that options set
 * @throws UsageError when the nodes are not valid
 */
export async function acceptImport(
  imported: ImportedCluster,
  source: string,
  checker: DraftProblems,
  givenKeys: ReadonlySet<string>,
): Promise<ImportResult> {
  let { draft } = imported;
  const invalid = findError(await checker.problems(draft));
  if (invalid !== undefined) {
    const message = `${source} does not contain a valid definition: ${invalid.message}`;
    throw new UsageError(message, invalid.hint === undefined ? [] : [invalid.hint]);
  }
  const roles = (["masters", "workers"] as const).filter((role) => !givenKeys.has(role));
  const used = [
    ...roles.map((role) => formatCount(draft[role]?.length ?? 0, role.slice(0, -1))),
    ...imported.origins,
  ];
  const replaced: string[] = [];
  const rejected: Finding[] = [];
  for (const { origins, key, addTo } of imported.settings) {
    if (givenKeys.has(key)) {
      replaced.push(...origins);
      continue;
    }
    const next = addTo(draft);
    const error = findError(await checker.newErrors(draft, next), key.endsWith("CIDR"));
    if (error === undefined) {
      draft = next;
      used.push(...origins);
    } else rejected.push({ message: `${origins.join(" and ")} not used: ${error.message}` });
  }
  return {
    draft,
    used: [...new Set(used)],
    replaced: [...new Set(replaced)].filter((origin) => !used.includes(origin)),
    warnings: [...rejected, ...imported.warnings],
    unused: imported.unused,
  };
}
