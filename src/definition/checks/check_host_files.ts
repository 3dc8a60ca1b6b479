import { normalize } from "node:path/posix";
import { quote } from "../../text.ts";
import { type DefinitionDraft, draftHosts } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { fileReferences, pathsOfKind } from "../file_references.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { checkCopiedFile } from "./check_copied_file.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks that the files in `host` can become part of the boot scripts. */
export function checkHostFiles(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  // With an anchor, hundreds of nodes can name the same file.
  const checked = new Set<string>();
  const secretFiles = pathsOfKind(fileReferences(draft), "secret").map(normalize);
  return draftHosts(draft).flatMap(({ path: owner, host }) =>
    Object.entries(host.files ?? {}).flatMap(([target, file]) => {
      const reference = typeof file === "object" ? file.source : file;
      if (reference === undefined || checked.has(reference)) return [];
      checked.add(reference);
      const path = [...owner, "files", target];
      const unusable = checkCopiedFile(path, "host-file", reference, deps);
      if (unusable !== undefined) return [unusable];
      if (secretFiles.includes(normalize(reference))) {
        return [
          errorAt(
            path,
            "host-file",
            `${
              quote(reference)
            } is a secret file of this definition, but boot scripts are not kept secret`,
          ),
        ];
      }
      const line = (deps.fileText(reference) ?? "").split("\n").findIndex(hasLogin) + 1;
      if (line === 0) return [];
      const message = `${
        quote(reference)
      } has a password or a key in line ${line}, but boot scripts are not kept secret`;
      const hint =
        "copy this file to the nodes yourself; for a registry, use credentialsFile in mirrors.images";
      return [whenApplied(errorAt(path, "host-file", message, hint), deps)];
    })
  );
}

const secretName =
  'password(?:_in)?|_pass|authtok|passphrase|secret|token|psk|authorization|["\\s]auth' +
  "|(?:private|preshared|api|auth|secret|access)[_-]?key";

/** Switches, timeouts, paths, variables and functions have such names too. */
const harmlessValue = "[/$]|(?:yes|no|true|false|none|on|off|null|\\d{1,5})\\b|[\\w.]{1,80}\\(";

const logins: readonly RegExp[] = [
  new RegExp(
    `(?:${secretName})["']?\\s{0,80}[=:]\\s{0,80}["']?(?!${harmlessValue})[^\\s"']{4}`,
    "i",
  ),
  /^\s*(?:password|bindpw) \S+$/,
  /\bkey ?= ?[A-Za-z0-9+/]{30}/,
  /\blogin \S{1,200} password \S/,
  /:\/\/[^\s/:@]{1,200}:[^\s/@$]{1,200}@/,
];

/** The files of many packages have example passwords in their comments. */
function hasLogin(line: string): boolean {
  return !/^\s*[#;]/.test(line) && logins.some((pattern) => pattern.test(` ${line}`));
}
