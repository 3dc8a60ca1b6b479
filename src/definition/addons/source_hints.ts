import { isObject } from "../../json.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { textFormats } from "../text_formats.ts";

/** Hints for people who write a chart as Helmfile, k0s, Flux or Argo CD take it. */

const repositoryKey = /^repo(sitory)?(url)?$/i;
const versionKey = /^((chart)?version|targetRevision)$/i;
const nameKey = /^chart(name)?$/i;

/** The hint for a path that is really an address. @param addon its name */
export function addressHint(
  kind: "chart" | "manifest",
  address: string,
  addon = "NAME",
): string | undefined {
  // An address with a login must not be repeated.
  const isAddress = /^(https?|oci):\/\/[^\s@?]+$/.test(address);
  const isShortName = kind === "chart" && /^[\w-]+(\/[\w-]+)?$/.test(address);
  if (!isAddress && !isShortName && !address.includes("://")) return undefined;
  const other = isShortName ? `REPOSITORY-URL/${address.split("/").at(-1)}` : "URL";
  const command = `hakube addons add DEFINITION ${addon} --${kind} ${
    isAddress ? quoteForShell(address) : other
  }`;
  return `${
    isShortName ? "if it is in a repository, " : ""
  }remove this add-on, and run: ${command}`;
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
