import {
  type DefinitionDraft,
  draftHosts,
  draftMirrors,
  draftNodes,
  draftRemotes,
} from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { type FindingAt, warningAt } from "../finding.ts";
import { isHookPath } from "../hook_references.ts";
import { type JsonPath, pathLabel } from "../json_path.ts";
import { spaceHint } from "../odd_characters.ts";
import { quote } from "../../text.ts";
import { leadingVariable } from "./path_hint.ts";

/**
 * Checks that files with secrets exist. If not, this is only a warning: a CI system that validates and renders
 * does not need them, because only `install` reads them.
 */
export function checkSecretFiles(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const config = draft.hooks?.cloudProviderConfig;
  const credentials = draft.snapshots?.s3?.credentialsFile;
  const isFile = typeof config === "string" && isHookPath(config);
  return [
    ...[{ path: [], node: draft }, ...draftNodes(draft)].flatMap(({ path, node }) =>
      checkVariable([...path, "sshLoginKey"], node.sshLoginKey ?? "")
    ),
    ...draftMirrors(draft).flatMap(({ path, mirror }) => {
      const file = typeof mirror === "object" ? mirror.credentialsFile : undefined;
      return file === undefined ? [] : checkFile([...path, "credentialsFile"], file, deps);
    }),
    ...draftRemotes(draft).flatMap(({ path, remote: { credentialsFile: file } }) =>
      file === undefined ? [] : checkFile([...path, "credentialsFile"], file, deps)
    ),
    ...(credentials === undefined
      ? []
      : checkFile(["snapshots", "s3", "credentialsFile"], credentials, deps)),
    ...(isFile ? checkFile(["hooks", "cloudProviderConfig"], config, deps) : []),
    ...(draft.addons ?? []).flatMap(({ secretFile: file } = {}, index) =>
      file === undefined ? [] : checkFile(["addons", index, "secretFile"], file, deps)
    ),
    ...draftHosts(draft).flatMap(({ path, host }) =>
      Object.entries(host.files ?? {}).flatMap(([target, entry]) => {
        const file = typeof entry === "object" ? entry.secretFile : undefined;
        return file === undefined
          ? []
          : checkFile([...path, "files", target, "secretFile"], file, deps);
      })
    ),
  ];
}

function checkFile(path: JsonPath, file: string, deps: DefinitionDeps): FindingAt[] {
  if (deps.hasSecretFile(file)) return [];
  const variable = checkVariable(path, file);
  if (variable.length > 0) return variable;
  const message = `${pathLabel(path)} ${quote(file)} does not exist`;
  const hint = spaceHint(file) ?? "create it with mode 0600 before you run hakube install";
  return [warningAt(path, "secret-file-missing", message, hint)];
}

function checkVariable(path: JsonPath, file: string): FindingAt[] {
  const [variable] = leadingVariable.exec(file) ?? [];
  if (variable === undefined) return [];
  const message = `${pathLabel(path)} ${quote(file)} has a variable, which hakube does not expand`;
  const hint = /^\W+(?:HOME|USERPROFILE)\b/.test(variable)
    ? `write ${quote(`~${file.slice(variable.length).replaceAll("\\", "/")}`)}`
    : "write the path itself";
  return [warningAt(path, "path-variable", message, hint)];
}
