import { isNumberInGo } from "../../formats/yaml_syntax.ts";
import { quote } from "../../text.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import { type DefinitionText, errorAt, type FindingAt } from "../finding.ts";
import { bundledHookName, defaultNetworkProvider } from "../hook_references.ts";
import { type JsonPath, pathLabel } from "../json_path.ts";
import { whenApplied } from "./when_applied.ts";

/**
 * Refuses words such as `no` and numbers such as `1_000` in what belongs to Helm and Kubernetes. These read YAML 1.1, but
 * a definition is YAML 1.2, where both are text, and a chart takes any text as true. Converting them instead would change
 * running add-ons. The documents below `kubeadm` need no such check, because each of their fields has a type.
 */
export function checkUnquotedTexts(
  draft: DefinitionDraft,
  { typedAt }: Pick<DefinitionText, "typedAt">,
  deps: DefinitionDeps,
): FindingAt[] {
  const check = (value: unknown, path: JsonPath): FindingAt[] => {
    if (typeof value === "object" && value !== null) {
      return Object.entries(value)
        .flatMap(([key, item]) => check(item, [...path, Array.isArray(value) ? Number(key) : key]));
    }
    const meant = typeof value === "string" ? meantValue(value) : undefined;
    if (meant === undefined || typedAt(path)?.text === undefined) return [];
    const message = `${pathLabel(path)} would be the text ${quote(value)}, and not ${meant}`;
    const hint = `write ${meant}, or ${quote(value)} in quotes`;
    const finding = typeof meant === "boolean"
      ? errorAt(path, "old-boolean", message, hint)
      : errorAt(path, "old-number", message, hint);
    return [whenApplied(finding, deps)];
  };
  const { addons = [], podNetwork } = draft;
  return [
    ...addons.flatMap((addon, index) => [
      ...check(addon?.values, ["addons", index, "values"]),
      ...Array.isArray(addon?.manifest) ? check(addon.manifest, ["addons", index, "manifest"]) : [],
    ]),
    ...hasNestedValues(draft, deps) ? check(podNetwork?.values, ["podNetwork", "values"]) : [],
  ];
}

/** @returns undefined if the text looks like neither a boolean nor a number */
function meantValue(text: string): boolean | number | undefined {
  if (/^(?:y|yes|on|true)$/i.test(text)) return true;
  if (/^(?:n|no|off|false)$/i.test(text)) return false;
  if (!isNumberInGo(text)) return undefined;
  const digits = text.replaceAll(/^[-+]|_/g, "").replace(/^0(?=[0-7]+$)/, "0o");
  const number = Number(digits) * (text.startsWith("-") ? -1 : 1);
  return Math.abs(number) <= Number.MAX_SAFE_INTEGER ? number : undefined;
}

/** The values of the other pod networks are environment variables, which are always text. */
function hasNestedValues(
  { podNetwork, hooks }: DefinitionDraft,
  { networks }: DefinitionDeps,
): boolean {
  const name = bundledHookName(
    podNetwork?.provider ?? hooks?.networkProvider ?? defaultNetworkProvider,
  );
  return Object.hasOwn(networks, name) &&
    networks[name]?.features.includes("nestedValues") === true;
}
