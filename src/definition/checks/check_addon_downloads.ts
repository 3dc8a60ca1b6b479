import { quote } from "../../text.ts";
import { type DefinitionDraft, draftRemotes, type LocatedRemote } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, errorAtKey, type FindingAt } from "../finding.ts";
import { checkAccess, checkUrl } from "./check_mirrors.ts";

const nameKeys = ["repository", "name", "version"] as const;

/** Checks the charts and manifests that are on servers, without asking these. */
export function checkAddonDownloads(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  return draftRemotes(draft).flatMap(({ path, remote }) => {
    const key = remote.url === undefined ? "repository" : "url";
    const url = remote[key];
    return [
      ...checkForm({ path, remote }),
      ...url ? [...checkUrl([...path, key], url), ...checkAccess(path, url, remote, deps)] : [],
    ];
  });
}

/** A chart has either a URL, or all three keys that name it. */
function checkForm({ path, remote }: LocatedRemote): FindingAt[] {
  const given = nameKeys.filter((key) => remote[key] !== undefined);
  const hint = 'write "repository", "name" and "version", or only the "url" of an archive';
  if (remote.url !== undefined) {
    return given.slice(0, 1).map((key) =>
      errorAtKey([...path, key], "addon-source", `the chart has both "url" and ${quote(key)}`, hint)
    );
  }
  const missing = given.length === 0 ? ["url"] : nameKeys.filter((key) => !given.includes(key));
  return missing.map((key) =>
    errorAt([...path, key], "missing-key", `the chart has no ${quote(key)}`, hint)
  );
}
