import { isObject } from "../../json.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { textFormats } from "../text_formats.ts";
import { pathHint } from "../checks/path_hint.ts";
import type { JsonPath } from "../json_path.ts";

/** Hints for people who write a chart as Helmfile, k0s, Flux or Argo CD take it. */

const repositoryKey = /^repo(sitory)?(url)?$/i;
const versionKey = /^((chart)?version|targetRevision)$/i;
const nameKey = /^chart(name)?$/i;

/** The hint for a chart or a manifest that does not exist. Often its path is really an address. */
export function missingSourceHint(
  kind: "chart" | "manifest",
  address: string,
  addon: Readonly<Record<string, unknown>>,
): string | undefined {
  if (!address.includes("://") && !(kind === "chart" && /^[\w-]+(\/[\w-]+)?$/.test(address))) {
    return address.includes("*") ? "name the directory, without a pattern" : pathHint(address);
  }
  // The hint for that key has the whole answer.
  if (
    kind === "chart" &&
    Object.keys(addon).some((key) => repositoryKey.test(key) || versionKey.test(key))
  ) return undefined;
  // An address with a login must not be repeated.
  const url = /^(https?|oci):\/\/[^\s@?"]+$/.test(address) ? address : undefined;
  if (kind === "manifest" || /\.(tgz|tar\.gz)$/.test(address)) {
    return `instead, write "${kind}": { "url": "${
      url ?? "URL"
    }" }, and run: hakube addons pin DEFINITION`;
  }
  const { name = "NAME", chart: _, namespace, values, ...others } = addon;
  if (url === undefined || isObject(values) || Object.keys(others).length > 0) {
    return addonKeyHint("version", addon);
  }
  const words = [
    name,
    "--chart",
    url,
    ...namespace ? ["--namespace", namespace] : [],
    ...[values ?? []].flat().flatMap((file) => ["--values", file]),
  ];
  return `remove this add-on, and run: hakube addons add DEFINITION ${
    words.map(String).map(quoteForShell).join(" ")
  }`;
}

/**
 * The hint for an unknown key of an add-on.
 * @param addon as written; the hint has its values
 */
export function addonKeyHint(key: string, addon: unknown): string | undefined {
  if (/^values?[_-]?files?$/i.test(key)) return '"values" takes a file, or a list of files';
  if (/^kustomiz/i.test(key)) return '"manifest" takes a directory with a kustomization.yaml';
  if (!isObject(addon) || "manifest" in addon) return undefined;
  if (![repositoryKey, versionKey, nameKey].some((pattern) => pattern.test(key))) return undefined;
  const entries = Object.entries({ ...addon, ...isObject(addon["chart"]) && addon["chart"] });
  const [repository, version, chart = ""] = [repositoryKey, versionKey, nameKey].map((pattern) =>
    entries.flatMap(([name, value]) =>
      pattern.test(name) && typeof value === "string" ? value : []
    )[0]
  );
  if (/^[./]/.test(chart)) return "remove it: a local chart has its name and version in Chart.yaml";
  const slash = chart.lastIndexOf("/");
  const name = chart.slice(slash + 1) || String(Object.fromEntries(entries)["name"]);
  const fields = [
    field("repository", repository ?? chart.slice(0, slash)),
    field("name", name),
    field("version", version),
  ];
  return `instead, write "chart": { ${fields.join(", ")} }, and run: hakube addons pin DEFINITION`;
}

function field(key: "repository" | "name" | "version", value = ""): string {
  return `"${key}": "${
    textFormats[`chart-${key}`].pattern.test(value) ? value : key.toUpperCase()
  }"`;
}

/** The hint for a value of an add-on that has the wrong type or format. */
export function addonValueHint([top, , key, inner]: JsonPath): string | undefined {
  if (top !== "addons") return undefined;
  if (inner === "sha256") return "to fill it in, run: hakube addons pin DEFINITION";
  if (key === "values") {
    return 'write a file, a list of files, or the values themselves, without "|"';
  }
  return key === "manifest" && typeof inner === "number"
    ? "for several files, name their directory"
    : undefined;
}
