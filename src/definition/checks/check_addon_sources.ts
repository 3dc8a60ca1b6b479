import { isDeepStrictEqual } from "node:util";
import { quote } from "../../text.ts";
import { decodeText } from "../../formats/decode_text.ts";
import { excludingRange, findChartProblem, schemaDownloads } from "../addons/check_chart.ts";
import { decryptHint, encryptedWith } from "../addons/encrypted_files.ts";
import { isDropped, isValidResource } from "../addons/kustomization.ts";
import {
  itemsOf,
  type KubernetesObject,
  type ManifestOptions,
  missingField,
  readManifest,
} from "../addons/read_manifest.ts";
import type { Addon, ClusterDefinition, JsonObject, ManifestFiles } from "../cluster_definition.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { type JsonPath, valueAt } from "../json_path.ts";
import { checkAcrossAddons, type ReadAddon } from "./check_across_addons.ts";
import { findSecretProblem } from "../addons/secret_problem.ts";
import { mergeValues, readValues } from "../addons/read_values.ts";

/** Reads the local manifests and charts by the rules of kubectl and Helm. That takes time, so not every command does it. */
export function checkAddonSources(
  definition: ClusterDefinition,
  deps: DefinitionDeps,
): FindingAt[] {
  const findings: FindingAt[] = [];
  const read = definition.addons.map((addon, index): ReadAddon => {
    const path = ["addons", index, addon.kind];
    const { objects, problems } = addon.kind === "chart"
      ? { objects: [], problems: checkChart(path, addon, definition, deps) }
      : checkManifest(path, addon, deps);
    const { values, problems: ofValues } = checkValues(["addons", index, "values"], addon);
    findings.push(...checkSkipped(path, addon, definition, deps), ...problems, ...ofValues);
    findings.push(...checkSecretFile(["addons", index, "secretFile"], addon, deps));
    return { addon: { ...addon, values }, path, objects };
  });
  return [
    ...findings,
    ...read.flatMap(checkRepeats),
    ...checkAcrossAddons(definition, read),
  ];
}

interface CheckedObjects {
  readonly objects: readonly KubernetesObject[];
  readonly problems: FindingAt[];
}

function checkManifest(
  path: JsonPath,
  { source }: Addon,
  deps: DefinitionDeps,
): CheckedObjects {
  if (source.from === "objects") {
    const objects = source.objects.flatMap(itemsOf).filter((one) =>
      missingField(one) === undefined
    );
    return { objects: objects as KubernetesObject[], problems: [] };
  }
  if (source.from === "manifest-file") return checkText(path, source.reference, source.text);
  if (source.from !== "manifest-files") return { objects: [], problems: [] };
  if (source.kustomization !== undefined) {
    return {
      objects: [],
      problems: checkKustomization(
        path,
        source,
        deps.manifestDirectory(source.reference)?.resources ?? [],
      ),
    };
  }
  const checked = Array.from(
    source.files,
    ([name, bytes]) =>
      checkText(
        path,
        `${source.reference.replace(/\/$/, "")}/${name}`,
        new TextDecoder().decode(bytes),
        { mayBeEmpty: true },
      ),
  );
  const [objects, problems] = [
    checked.flatMap((one) => one.objects),
    checked.flatMap((one) => one.problems),
  ];
  return objects.length + problems.length > 0
    ? { objects, problems }
    : checkText(path, source.reference, "");
}

/** Only a master builds it, so its objects are not known here. But each resource is a manifest. */
function checkKustomization(
  path: JsonPath,
  { files }: ManifestFiles,
  resources: readonly string[],
): FindingAt[] {
  return [...files].flatMap(([name, bytes]) => {
    const text = decodeText(bytes);
    const program = encryptedWith(text);
    if (program === undefined) {
      return resources.includes(name) ? checkResource(path, name, text) : [];
    }
    // The cluster would get the encrypted text, for example as a password.
    const message = `${quote(name)} in the kustomization is encrypted with ${program}`;
    return [errorAt(path, "addon-file", message, decryptHint)];
  });
}

/** A patch can still repair or delete an object that kubectl would refuse. So only what stops kustomize is an error. */
function checkResource(path: JsonPath, name: string, text: string): FindingAt[] {
  const isValid = isValidResource(text);
  const options = { mayBeEmpty: true, ...isValid && { skips: isDropped } };
  return checkText(path, name, text, options).problems
    .map((one) => isValid ? { ...one, severity: "warning" } : one);
}

function checkSkipped(
  path: JsonPath,
  { source }: Addon,
  { addons }: ClusterDefinition,
  deps: DefinitionDeps,
): FindingAt[] {
  if (source.from !== "manifest-files") return [];
  const used = addons.flatMap((one) =>
    ["reference" in one.source ? one.source.reference : [], one.secretFile ?? []].flat().map((
      file,
    ) => deps.localPath(file))
  );
  return (deps.manifestDirectory(source.reference)?.skipped ?? [])
    .filter((name) => !used.includes(deps.localPath(`${source.reference}/${name}`)))
    .map((name) =>
      warningAt(
        path,
        "addon-subdirectory",
        `manifest ${quote(source.reference)} has the ${name.endsWith("/") ? "directory" : "file"} ${
          quote(name.replace(/\/$/, ""))
        }, which is not applied`,
        name.endsWith("/")
          ? "make another add-on of it, or list the files in a kustomization.yaml"
          : "kubectl reads only plain files that end with .yaml, .yml or .json",
      )
    );
}

/** @returns also the merged values, for the checks that look into them */
function checkValues(
  path: JsonPath,
  addon: Addon,
): { readonly values: JsonObject; readonly problems: FindingAt[] } {
  const read = addon.valuesFiles.map(({ reference, text }) => ({ reference, ...readValues(text) }));
  return {
    values: read.map(({ values = {} }) => values).reduce(mergeValues, addon.values),
    problems: read.filter(({ problem }) => problem).map(({ reference, problem, hint, mayWork }) =>
      (mayWork ? warningAt : errorAt)(
        path,
        "addon-file",
        `values ${quote(reference)} ${problem}`,
        hint,
      )
    ),
  };
}

function checkText(
  path: JsonPath,
  file: string,
  text: string,
  options?: ManifestOptions,
): CheckedObjects {
  const { objects, problem, hint, mayWork, repeatedKey } = readManifest(text, options);
  if (problem === undefined && repeatedKey !== undefined) {
    const message = `manifest ${quote(file)} ${repeatedKey}`;
    const remedy = "kubectl takes the last value; remove the other one";
    return { objects, problems: [warningAt(path, "addon-file", message, remedy)] };
  }
  if (problem === undefined) return { objects, problems: [] };
  const message = `manifest ${quote(file)} ${problem}`;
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
  deps: DefinitionDeps,
): FindingAt[] {
  if (source.from !== "chart-files") return [];
  const { metadata, problem } = deps.localChart(source.reference).contents ?? {};
  const subject = `chart ${quote(source.reference)}`;
  const found = metadata
    ? findChartProblem(metadata)
    : problem && { message: problem, hint: "check it with helm lint" };
  if (found) return [errorAt(path, "addon-file", `${subject} ${found.message}`, found.hint)];
  if (metadata === undefined) return [];
  const findings: FindingAt[] = [];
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
function checkSecretFile(path: JsonPath, addon: Addon, deps: DefinitionDeps): FindingAt[] {
  const text = addon.secretFile && deps.fileText(addon.secretFile);
  const found = text === undefined ? undefined : findSecretProblem(addon, text);
  if (found === undefined) return [];
  return [
    warningAt(
      path,
      "addon-secret-file",
      `secretFile ${quote(addon.secretFile)} ${found.message}`,
      found.hint,
    ),
  ];
}

/** kubectl would replace the first with the last without a word. Two add-ons may share an object, because each one keeps its own fields. */
function checkRepeats({ addon, path, objects }: ReadAddon): FindingAt[] {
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
  return [errorAt(path, "addon-repeated-object", message, "remove or rename one")];
}
