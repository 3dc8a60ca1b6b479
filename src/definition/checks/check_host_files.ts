import { type DefinitionDraft, draftHosts } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import type { JsonPath } from "../json_path.ts";
import { checkCopiedFile } from "./check_copied_file.ts";

/** Checks that the files in `host` can reach the nodes. */
export function checkHostFiles(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  // With an anchor, hundreds of nodes can name the same file.
  const checked = new Set<string>();
  return draftHosts(draft).flatMap(({ path: owner, host }) =>
    Object.entries(host.files ?? {}).flatMap(([target, file]) => {
      const path = [...owner, "files", target];
      const problems = typeof file === "object" ? checkKeys(path, Object.keys(file), draft) : [];
      const reference = typeof file === "object" ? file.source : file;
      if (problems.length > 0 || reference === undefined || checked.has(reference)) return problems;
      checked.add(reference);
      return checkCopiedFile(path, "host-file", reference, deps) ?? [];
    })
  );
}

/** @param keys of an entry in its long form */
function checkKeys(path: JsonPath, keys: readonly string[], draft: DefinitionDraft): FindingAt[] {
  const target = `${path.at(-1)}`;
  const error = (message: string, hint: string): FindingAt[] => [
    errorAt(path, "host-file", message, hint),
  ];
  const isSecret = keys.includes("secretFile");
  if (isSecret === keys.includes("source")) {
    return error(
      `${target} ${isSecret ? 'has both "source" and' : 'needs "source" or'} "secretFile"`,
      "name your file in secretFile if it has a secret, and otherwise in source",
    );
  }
  if (!isSecret) return [];
  // The checks that keep a disk from hiding data have to read the unit.
  if (target.endsWith(".mount")) {
    return error(
      `the mount unit ${target} cannot be a secretFile`,
      "use host.mounts, and name a secret file on the node with the option credentials=",
    );
  }
  if (path[0] !== "host" || draft.autoscaling === undefined) return [];
  return error(
    `machines that join by themselves cannot get the secret ${target}, because others can read their user data`,
    "move this entry into the key host of each master and worker that needs it",
  );
}
