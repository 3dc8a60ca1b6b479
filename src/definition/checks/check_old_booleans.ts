import { quote } from "../../text.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import { type DefinitionText, type FindingAt, warningAt } from "../finding.ts";
import { type JsonPath, pathLabel } from "../json_path.ts";

/**
 * Finds words such as `no` in what belongs to Helm and Kubernetes. These read them as booleans, but a definition is
 * YAML 1.2, where they are text. Released definitions keep that meaning, so this is a warning.
 */
export function checkOldBooleans(
  { addons = [], podNetwork }: DefinitionDraft,
  { typedAt }: Pick<DefinitionText, "typedAt">,
): FindingAt[] {
  const check = (value: unknown, path: JsonPath): FindingAt[] => {
    if (typeof value === "object" && value !== null) {
      return Object.entries(value)
        .flatMap(([key, item]) => check(item, [...path, Array.isArray(value) ? Number(key) : key]));
    }
    const isWord = typeof value === "string" &&
      /^(?:[yYnN]|[yY]es|YES|[nN]o|NO|[oO]n|ON|[oO]ff|OFF)$/.test(value);
    if (!isWord || typedAt(path)?.text === undefined) return [];
    const meant = /^(y|on)/i.test(value);
    const message = `${pathLabel(path)} is the text ${
      quote(value)
    }, not ${meant} as in a file for Helm or kubectl`;
    return [
      warningAt(path, "old-boolean", message, `write ${meant}, or ${quote(value)} in quotes`),
    ];
  };
  return [
    ...addons.flatMap((addon, index) => [
      ...check(addon?.values, ["addons", index, "values"]),
      ...Array.isArray(addon?.manifest) ? check(addon.manifest, ["addons", index, "manifest"]) : [],
    ]),
    ...check(podNetwork?.values, ["podNetwork", "values"]),
  ];
}
