import type { HideOldSecrets } from "../../assets/preview_render.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { SecretMask, secretsInFile } from "../../runs/secret_mask.ts";
import {
  documentsWithSecret,
  mayHaveSecret,
  passwordValues,
  passwordVariables,
} from "./secret_patterns.ts";

const replacement = "(not shown, because it may be secret)";

/**
 * A secret that the user has just moved out of a copied file is still in the old assets, and in the last script of each
 * node. A diff would print it as a removed line.
 * @param secrets the texts of the user's secret files, and the old copies of files that Git ignores
 */
export function oldSecretHider(
  definition: ClusterDefinition,
  secrets: readonly string[],
): HideOldSecrets {
  const secretLines = new Set(secrets.flatMap(trimmedLines));
  let mask: SecretMask | undefined;
  return (path, before, after) => {
    if (path.startsWith(`${definition.scriptsDir}/lib/`)) return before;
    const known = mask ??= new SecretMask(secrets, secrets.flatMap(secretsInFile));
    const kept = new Set(trimmedLines(after));
    const suspect = new Set([
      ...before.match(/-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[^]*?(?:-----END|$)/g) ?? [],
      ...path.includes("/cluster/addons/")
        ? suspectsInAddon(path, before, after, definition)
        : droppedCopies(before, kept),
    ].flatMap(trimmedLines));
    const passwords = passwordsInAddon(path, before);
    return before.replaceAll(/^.+$/gm, (whole) => {
      const line = whole.trim();
      if (line === "" || kept.has(line)) return whole;
      const isSecret = suspect.has(line) || secretLines.has(line) || mayHaveSecret(line) ||
        known.hide(line) !== line || passwords.some((password) => line.includes(password));
      return isSecret ? replacement : whole;
    });
  };
}

function passwordsInAddon(path: string, text: string): string[] {
  if (/\/values(?:-\d+)?\.yaml$/.test(path)) return passwordValues(text);
  return path.includes("/cluster/addons/") ? passwordVariables(text).map(({ value }) => value) : [];
}

function trimmedLines(text: string): string[] {
  return text.split("\n").map((line) => line.trim());
}

/**
 * The text of each hook and file that a boot script no longer has. It may be gone because it was secret, and the user
 * may have replaced that secret at the same time.
 * @param kept the lines of the new script, which name the user's files in comments
 */
function droppedCopies(script: string, kept: ReadonlySet<string>): string[] {
  const copy =
    /^ *(# .+)\n(?:\w+\(\) \(\n)? *(?:run_hook|with_file .*) <<'(\w+)'\n([^]*?)(?:^\2$|(?![^]))/gm;
  return [...script.matchAll(copy)].flatMap(([, comment = "", , text = ""]) =>
    kept.has(comment) ? [] : [text]
  );
}

/** The Secrets of a manifest, and the values that may have moved into `secretFile`. */
function suspectsInAddon(
  path: string,
  before: string,
  after: string,
  { addons }: ClusterDefinition,
): string[] {
  const [, name] = /\/cluster\/addons\/([^/]+)\/values(?:-\d+)?\.yaml$/.exec(path) ?? [];
  if (name === undefined) {
    return documentsWithSecret(before).filter((one) =>
      /\bkind"?:\s*["']?Secret|secretGenerator/.test(one)
    );
  }
  if (!addons.some((addon) => addon.name === name && addon.secretFile !== undefined)) return [];
  // A key that only gets another plain value has not moved.
  const keyOf = (line: string): string | undefined =>
    /^[ -]*[\w.-]+:(?= +["']?[\w.-]+["']?\r?$)/.exec(line)?.[0];
  const old = new Set(before.split("\n"));
  const changed = new Set(
    after.split("\n").filter((line) => !old.has(line)).flatMap((line) => keyOf(line) ?? []),
  );
  return [...old].filter((line) => !changed.has(keyOf(line) ?? ""));
}
