import { decryptHint, encryptedWith } from "../addons/encrypted_files.ts";
import { archivePath } from "../cluster_definition.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, errorAtKey, type FindingAt } from "../finding.ts";
import { wholeSeconds } from "../../formats/duration.ts";
import { bundledHookName, defaultNetworkProvider } from "../hook_references.ts";
import type { JsonPath } from "../json_path.ts";
import { formatLimit, maxFileSize } from "../limits.ts";
import { quote } from "../../text.ts";
import { namedAddonHint } from "../addons/preset_hints.ts";
import { missingSourceHint } from "../addons/source_hints.ts";
import { pathHint } from "./path_hint.ts";
import { missingField } from "../addons/read_manifest.ts";

type AddonDraft = NonNullable<NonNullable<DefinitionDraft["addons"]>[number]>;

/** Checks `addons`. `check_addon_sources.ts` looks into their files. */
export function checkAddons(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const network = bundledHookName(draft.hooks?.networkProvider ?? defaultNetworkProvider);
  const names = new Set<string>();
  return (draft.addons ?? []).flatMap((addon, index) => {
    if (addon === undefined) return [];
    const path = ["addons", index];
    return [
      ...checkName([...path, "name"], addon.name, names, network),
      ...checkKeys(path, addon),
      ...checkChart([...path, "chart"], addon, deps),
      ...checkManifest([...path, "manifest"], addon, deps),
      ...checkValuesFiles([...path, "values"], addon, deps),
      ...checkTimeout([...path, "timeout"], addon.timeout),
    ];
  });
}

/** @param names of the earlier add-ons; gets this one too */
function checkName(
  path: JsonPath,
  name: string | undefined,
  names: Set<string>,
  network: string,
): FindingAt[] {
  if (name === undefined) return [];
  if (names.has(name)) {
    const message = `another add-on is named ${quote(name)} too`;
    return [errorAt(path, "duplicate-addon", message, "give each add-on its own name")];
  }
  names.add(name);
  if (name !== network) return [];
  const message = `${quote(name)} is the pod network, which hakube installs already`;
  return [errorAt(path, "addon-is-network", message, "remove the add-on, or rename it")];
}

function checkKeys(path: JsonPath, addon: AddonDraft): FindingAt[] {
  const [hasChart, hasManifest] = ["chart", "manifest"].map((key) => Object.hasOwn(addon, key));
  const subject = addon.name === undefined ? "an add-on" : `add-on ${quote(addon.name)}`;
  if (hasChart === hasManifest) {
    const [message, hint] = hasChart
      ? [`${subject} has both "chart" and "manifest"`, "make two add-ons of it"]
      : [`${subject} needs "chart" or "manifest"`, namedAddonHint(addon.name)];
    return [errorAt(path, "addon-source", message, hint)];
  }
  if (hasChart || addon.values === undefined) return [];
  const message = `${subject} is a manifest, but only charts have values`;
  return [errorAtKey([...path, "values"], "values-without-chart", message, "remove values")];
}

function checkChart(
  path: JsonPath,
  addon: AddonDraft,
  deps: DefinitionDeps,
): FindingAt[] {
  const { chart } = addon;
  if (typeof chart !== "string") return [];
  const { files, problem, hint } = deps.localChart(chart);
  const error = (text: string, hint: string | undefined): FindingAt[] => [
    errorAt(path, "addon-file", `chart ${quote(chart)} ${text}`, hint),
  ];
  if (problem !== undefined) return error(problem, hint ?? "name an archive instead: helm package");
  if (files === undefined) {
    return error("does not exist", missingSourceHint("chart", chart, addon));
  }
  const archive = files.get(archivePath);
  if (archive === undefined) {
    return files.has("Chart.yaml") ? [] : error(
      "has no Chart.yaml",
      files.has(".helmignore")
        ? "name the chart's directory, and check its .helmignore"
        : "name the chart's directory",
    );
  }
  const isGzip = archive[0] === 0x1f && archive[1] === 0x8b;
  return isGzip ? [] : error("is not an archive", "name a .tgz file, or the chart's directory");
}

function checkManifest(
  path: JsonPath,
  addon: AddonDraft,
  deps: DefinitionDeps,
): FindingAt[] {
  const { manifest } = addon;
  if (manifest === undefined) return [];
  if (typeof manifest === "string") return checkLocalManifest(path, manifest, addon, deps);
  if (!("length" in manifest)) return [];
  if (manifest.length === 0) {
    return [errorAt(path, "addon-object", "manifest has no objects", "remove the add-on")];
  }
  return manifest.flatMap((object, index) => {
    const missing = missingField(object);
    if (missing === undefined) return [];
    const hint = "each entry of the list is one Kubernetes object";
    return [errorAt([...path, index], "addon-object", `the object has no ${missing}`, hint)];
  });
}

function checkLocalManifest(
  path: JsonPath,
  file: string,
  addon: AddonDraft,
  deps: DefinitionDeps,
): FindingAt[] {
  const text = deps.fileText(file);
  const error = (problem: string, hint: string | undefined): FindingAt[] => [
    errorAt(path, "addon-file", `manifest ${quote(file)} ${problem}`, hint),
  ];
  const directory = deps.manifestDirectory(file);
  if (directory !== undefined) {
    return directory.problem ? error(directory.problem, directory.hint) : [];
  }
  if (deps.isTooLarge(file)) {
    return error(`is larger than ${formatLimit(maxFileSize)}`, "write url and sha256 instead");
  }
  if (text === undefined) {
    return error("is not a file or a directory", missingSourceHint("manifest", file, addon));
  }
  if (text.trim() === "") return error("is empty", "write Kubernetes objects into it");
  if (/[\0\ufffd]/.test(text) && encryptedWith(text)) {
    return error(`is encrypted with ${encryptedWith(text)}`, decryptHint);
  }
  if (text.includes("\0")) return error("is not text", 'for an archive, use the key "chart"');
  if (text.includes("\ufffd")) return error("is not UTF-8", "save it as UTF-8");
  return [];
}

function checkValuesFiles(
  path: JsonPath,
  { values }: AddonDraft,
  deps: DefinitionDeps,
): FindingAt[] {
  return [values].flat().flatMap((file, index) => {
    if (typeof file !== "string") return [];
    const place = Array.isArray(values) ? [...path, index] : path;
    const error = (problem: string, hint: string): FindingAt[] => [
      errorAt(place, "addon-file", `values ${quote(file)} ${problem}`, hint),
    ];
    const text = deps.fileText(file);
    if (text === undefined && /\n|: /.test(file)) {
      return [
        errorAt(
          place,
          "addon-file",
          "values is a text with YAML, and not the path of a file",
          'write the values themselves, without "|" or quotes',
        ),
      ];
    }
    if (deps.isTooLarge(file)) {
      return error(`is larger than ${formatLimit(maxFileSize)}`, "check that it is the right file");
    }
    if (text === undefined) {
      return error(
        "is not a file",
        file.includes("://") ? "download it, and write its path" : pathHint(file),
      );
    }
    if (!/[\0\ufffd]/.test(text)) return [];
    const program = encryptedWith(text);
    return program
      ? error(`is encrypted with ${program}`, decryptHint)
      : error("is not UTF-8", "save it as UTF-8");
  });
}

function checkTimeout(path: JsonPath, timeout: string | undefined): FindingAt[] {
  if (timeout === undefined) return [];
  const seconds = wholeSeconds(timeout);
  if (seconds >= 10 && seconds <= 7200) return [];
  return [errorAt(path, "out-of-range", `timeout ${quote(timeout)} is not from 10s to 2h`)];
}
