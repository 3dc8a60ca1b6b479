import { isDeepStrictEqual } from "node:util";
import { quote } from "../../text.ts";
import { excludingRange, findChartProblem, schemaDownloads } from "../addons/check_chart.ts";
import {
  itemsOf,
  type KubernetesObject,
  missingField,
  readManifest,
} from "../addons/read_manifest.ts";
import type { Addon, ClusterDefinition } from "../cluster_definition.ts";
import type { DefinitionFacts } from "../definition_facts.ts";
import { errorAt, type Finding, warningAt } from "../finding.ts";
import { type JsonPath, valueAt } from "../json_path.ts";
import { checkAcrossAddons, type ReadAddon } from "./check_across_addons.ts";
import { whenApplied } from "./when_applied.ts";
import { findSecretProblem } from "../addons/secret_problem.ts";

/** Reads the local manifests and charts by the rules of kubectl and Helm. That takes time, so not every command does it. */
export function checkAddonSources(
  definition: ClusterDefinition,
  facts: DefinitionFacts,
): Finding[] {
  const findings: Finding[] = [];
  const read = definition.addons.map((addon, index): ReadAddon => {
    const path = ["addons", index, addon.kind];
    const { objects, problems } = addon.kind === "chart"
      ? { objects: [], problems: checkChart(path, addon, definition, facts) }
      : checkManifest(path, addon);
    findings.push(
      ...problems.map((one) => one.severity === "error" ? whenApplied(one, facts) : one),
    );
    findings.push(...checkSecretFile(["addons", index, "secretFile"], addon, facts));
    return { addon, path, objects };
  });
  return [
    ...findings,
    ...read.flatMap(checkSecrets),
    ...read.flatMap(checkRepeats),
    ...checkAcrossAddons(definition, read),
  ];
}

function checkManifest(
  path: JsonPath,
  { source }: Addon,
): { readonly objects: readonly KubernetesObject[]; readonly problems: Finding[] } {
  if (source.from === "objects") {
    const objects = source.objects.flatMap(itemsOf).filter((one) =>
      missingField(one) === undefined
    );
    return { objects: objects as KubernetesObject[], problems: [] };
  }
  if (source.from !== "manifest-file") return { objects: [], problems: [] };
  const { objects, problem, hint, mayWork } = readManifest(source.text);
  if (problem === undefined) return { objects, problems: [] };
  const message = `manifest ${quote(source.reference)} ${problem}`;
  const finding = mayWork
    ? warningAt(
      path,
      "addon-file",
      message,
      "kubectl may still accept it, but hakube cannot check its objects",
    )
    : errorAt(path, "addon-file", message, hint);
  return { objects, problems: [finding] };
}

function checkChart(
  path: JsonPath,
  { source, skipSchemaValidation }: Addon,
  { kubernetesVersion, pack, mirrors }: ClusterDefinition,
  facts: DefinitionFacts,
): Finding[] {
  if (source.from !== "chart-files") return [];
  const { metadata, problem } = facts.localChart(source.reference).contents ?? {};
  const subject = `chart ${quote(source.reference)}`;
  const found = metadata
    ? findChartProblem(metadata)
    : problem && { problem, hint: "check it with helm lint" };
  if (found) return [errorAt(path, "addon-file", `${subject} ${found.problem}`, found.hint)];
  if (metadata === undefined) return [];
  const findings: Finding[] = [];
  const range = excludingRange(metadata, kubernetesVersion);
  if (range !== undefined) {
    const message = `${subject} has the kubeVersion ${
      quote(range)
    }, so Helm refuses it for Kubernetes ${kubernetesVersion}`;
    findings.push(
      warningAt(path, "addon-kubernetes-version", message, "use another version of the chart"),
    );
  }
  const [url] = schemaDownloads(metadata);
  if (url !== undefined && !skipSchemaValidation && (pack ?? mirrors.helmReleases) !== undefined) {
    const message = `${subject} has a schema for which Helm downloads ${quote(url)}`;
    const hint = 'if the masters cannot reach it, add "skipSchemaValidation": true';
    findings.push(warningAt(path, "addon-schema", message, hint));
  }
  return findings;
}

/** A machine that only validates and renders may have the file encrypted. So only `apply` refuses it. */
function checkSecretFile(path: JsonPath, addon: Addon, facts: DefinitionFacts): Finding[] {
  const text = addon.secretFile && facts.fileText(addon.secretFile);
  const found = text === undefined ? undefined : findSecretProblem(addon, text);
  if (found === undefined) return [];
  return [
    warningAt(
      path,
      "addon-secret-file",
      `secretFile ${quote(addon.secretFile)} ${found.problem}`,
      found.hints[0],
    ),
  ];
}

function checkSecrets({ addon: { source }, path, objects }: ReadAddon): Finding[] {
  const hasContent = (object: KubernetesObject): boolean =>
    ["data", "stringData"].some((key) => Object.keys(valueAt(object, [key]) ?? {}).length > 0);
  const secret = objects.find((object) => object["kind"] === "Secret" && hasContent(object));
  if (secret === undefined) return [];
  const index = source.from === "objects" ? source.objects.findIndex((one) => one === secret) : -1;
  const subject = "reference" in source ? `manifest ${quote(source.reference)}` : "the manifest";
  const message = `${subject} has a Secret, but hakube diff and inspect show it`;
  const place = index < 0 ? path : [...path, index];
  return [warningAt(place, "addon-secret", message, "move the Secret into secretFile")];
}

/** kubectl applies both without a word. Two add-ons may share an object, because each one keeps its own fields. */
function checkRepeats({ addon, path, objects }: ReadAddon): Finding[] {
  const versions = Map.groupBy(objects, (object) => {
    const { name, namespace = addon.namespace } = object["metadata"] as Record<string, unknown>;
    return JSON.stringify([object["apiVersion"], object["kind"], namespace, name]);
  });
  const [first] =
    versions.values().find((same) => same.some((one) => !isDeepStrictEqual(one, same[0]))) ?? [];
  if (first === undefined) return [];
  const name = quote(valueAt(first, ["metadata", "name"]));
  const message = `add-on ${quote(addon.name)} has two different objects of the kind ${
    quote(first["kind"])
  } with the name ${name}`;
  return [
    warningAt(
      path,
      "addon-repeated-object",
      message,
      "remove or rename one; otherwise the last one replaces the first",
    ),
  ];
}
