// Every command loads this file, and the whole package takes much longer to load.
// @ts-types="@types/semver/functions/satisfies.d.ts"
import satisfies from "semver/functions/satisfies.js";
// @ts-types="@types/semver/ranges/valid.d.ts"
import validRange from "semver/ranges/valid.js";
import type { Finding } from "../../finding.ts";
import { parseJson } from "../../formats/read_json.ts";
import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import { listNames, quote } from "../../text.ts";
import { valueAt } from "../json_path.ts";
import type { ChartMetadata } from "./chart_contents.ts";

/**
 * Finds what keeps Helm from loading a chart: `Metadata.Validate` and `CheckDependencies` in its source. The message is
 * the end of a sentence about the chart.
 */
export function findChartProblem(metadata: ChartMetadata): Finding | undefined {
  const text = metadata.get("Chart.yaml");
  if (text === undefined) {
    const hint =
      "name an archive of helm package or helm pull, and not one with the project's source";
    return { message: "has no Chart.yaml in its top directory", hint };
  }
  const { documents: [chart] = [], problem, kind } = readYaml(text, { rules: "kubernetes" });
  // Helm takes the last one of equal keys.
  if (kind === "strict" || kind === "duplicate-key") return undefined;
  const hint = "correct it, and check it with helm lint";
  if (problem !== undefined) return { message: `has a Chart.yaml that ${problem}`, hint };
  const missing = ["name", "version"].find((key) => (valueAt(chart, [key]) ?? "") === "");
  if (missing !== undefined) return { message: `has no ${missing} in its Chart.yaml`, hint };
  if (valueAt(chart, ["type"]) === "library") {
    return {
      message: "is a library, which Helm cannot install",
      hint: "name a chart that uses it",
    };
  }
  const values = readYaml(metadata.get("values.yaml") ?? "", { rules: "kubernetes" });
  if (values.kind === "invalid") {
    return { message: `has a values.yaml that ${values.problem}`, hint };
  }
  const absent = missingDependencies(metadata);
  return absent.length === 0 ? undefined : {
    message: `lacks ${absent.length === 1 ? "its dependency" : "its dependencies"} ${
      listNames(absent.map(quote), 3)
    }`,
    hint: "run helm dependency build in its directory, or name the published archive",
  };
}

function missingDependencies(metadata: ChartMetadata): string[] {
  const present = [...metadata.keys()].filter((path) => /^charts\/[^/]+\/Chart\.yaml$/.test(path))
    .map((path) => valueAt(documentOf(metadata, path), ["name"]));
  // One that hakube cannot read could be any of them.
  if (present.includes(undefined)) return [];
  const names = ["Chart.yaml", "requirements.yaml"]
    .flatMap((path) => valueAt(documentOf(metadata, path), ["dependencies"]) ?? [])
    .map((dependency) => valueAt(dependency, ["name"]));
  return [...new Set(names)].filter((name) => typeof name === "string" && !present.includes(name))
    .map(String);
}

/** @returns the chart's `kubeVersion` if it excludes this version */
export function excludingRange(
  metadata: ChartMetadata,
  kubernetesVersion: string,
): string | undefined {
  return rangeWithout(
    valueAt(documentOf(metadata, "Chart.yaml"), ["kubeVersion"]),
    kubernetesVersion,
  );
}

/** @returns this value of `kubeVersion` if it excludes the version */
export function rangeWithout(range: unknown, kubernetesVersion: string): string | undefined {
  if (typeof range !== "string" || range.length > 200) return undefined;
  // Helm's library also joins conditions with commas. What this one does not understand is left to the master.
  const understood = validRange(range.replaceAll(",", " "), { loose: true });
  return understood === null || satisfies(kubernetesVersion, understood) ? undefined : range;
}

/** The URLs from which Helm would load parts of the chart's schemas. */
export function schemaDownloads(metadata: ChartMetadata): string[] {
  const urlsIn = (value: unknown): string[] => {
    if (Array.isArray(value)) return value.flatMap(urlsIn);
    return Object.entries(isObject(value) ? value : {}).flatMap(([key, inner]) =>
      key === "$ref" && typeof inner === "string" && /^https?:/.test(inner)
        ? [inner]
        : urlsIn(inner)
    );
  };
  return [...metadata].filter(([path]) => path.endsWith("values.schema.json"))
    .flatMap(([, text]) => urlsIn(parseJson(text)));
}

function documentOf(metadata: ChartMetadata, path: string): unknown {
  return readYaml(metadata.get(path) ?? "", { rules: "kubernetes" }).documents?.[0];
}
