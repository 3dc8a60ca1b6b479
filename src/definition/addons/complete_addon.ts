import { isObject, sortKeys } from "../../json.ts";
import type { Addon, AddonSource, JsonObject } from "../cluster_definition.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { wholeSeconds } from "../../formats/duration.ts";
import { type AddonInput, addonSchema, type RemoteInput } from "../keys/addon_keys.ts";
import { defaultsOf } from "../keys/key.ts";
import { extractCertificates } from "../certificates.ts";

type AddonDeps = Pick<DefinitionDeps, "fileText" | "localChart" | "manifestDirectory">;

/** Applies the defaults to an add-on that has passed all checks. */
export function completeAddon(input: AddonInput, deps: AddonDeps): Addon {
  const defaults = defaultsOf(addonSchema);
  return {
    name: input.name,
    kind: input.chart === undefined ? "manifest" : "chart",
    source: completeSource(input, deps),
    access: completeAccess(input, deps),
    namespace: input.namespace ?? defaults.namespace,
    // The parser returns only JSON values. The order of their keys must not cause an upgrade.
    values: sortKeys((isObject(input.values) ? input.values : {}) as JsonObject),
    valuesFiles: [input.values].flat().filter((one) => typeof one === "string")
      .map((reference) => ({ reference, text: deps.fileText(reference) ?? "" })),
    secretFile: input.secretFile,
    images: input.images,
    once: input.once ?? defaults.once,
    parallel: input.parallel ?? defaults.parallel,
    wait: input.wait ?? defaults.wait,
    skipSchemaValidation: input.skipSchemaValidation ?? defaults.skipSchemaValidation,
    timeoutSeconds: wholeSeconds(input.timeout ?? defaults.timeout),
  };
}

function completeSource({ name, chart, manifest }: AddonInput, deps: AddonDeps): AddonSource {
  const source = chart ?? manifest ?? [];
  if (Array.isArray(source)) return { from: "objects", objects: sortKeys(source as JsonObject[]) };
  if (typeof source !== "string") return completeRemote(source);
  if (chart === undefined) {
    const content = deps.manifestDirectory(source)?.content;
    if (content !== undefined) return { from: "manifest-files", reference: source, ...content };
    return { from: "manifest-file", reference: source, text: deps.fileText(source) ?? "" };
  }
  const { files } = deps.localChart(source);
  if (files === undefined) throw new Error(`no files for the chart of ${name}`);
  return { from: "chart-files", reference: source, files };
}

function completeRemote(input: RemoteInput): AddonSource {
  const { url, repository = "", name = "", version = "" } = input;
  const sha256 = input.sha256.toLowerCase();
  return url === undefined
    ? {
      from: "repository",
      repository: repository.replace(/\/(index\.yaml)?$/, ""),
      name,
      version,
      sha256,
    }
    : { from: "url", url, sha256 };
}

function completeAccess({ chart, manifest }: AddonInput, { fileText }: AddonDeps): Addon["access"] {
  const source = chart ?? manifest;
  if (typeof source !== "object" || Array.isArray(source)) return undefined;
  const { ca, credentialsFile } = source;
  if (ca === undefined && credentialsFile === undefined) return undefined;
  return { ca: ca && extractCertificates(fileText(ca) ?? ""), credentialsFile };
}
