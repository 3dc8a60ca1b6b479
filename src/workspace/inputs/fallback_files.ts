import type { Manifest } from "../../assets/manifest.ts";
import { readAddonFiles } from "../../assets/rendered_inputs.ts";
import { archivePath } from "../../definition/cluster_definition.ts";
import type { LocalChart } from "../../definition/definition_deps.ts";
import { fileReferences } from "../../definition/file_references.ts";
import { valueAt } from "../../definition/json_path.ts";
import type { ParsedDefinition } from "../../definition/parse_definition.ts";
import { addonFileNames } from "../../assets/scripts/addon_files.ts";
import { recoverInputs } from "../../earlier/inputs.ts";
import type { Files } from "../../ports.ts";
import type { NamedFiles } from "./named_files.ts";

/** These stand for files that were never rendered. They pass the checks, and no node ever gets them. */
const unknownHook = "false\n";
const unknownManifest = "kind: Unknown\n";
const unknownChart: LocalChart = { files: new Map([[archivePath, Uint8Array.of(0x1f, 0x8b)]]) };

/** Reads the rendered copies of all hooks, files for nodes, manifests and charts that a definition names by their path. */
export async function readFallbackFiles(
  parsed: ParsedDefinition,
  manifest: Manifest | undefined,
  directory: string,
  files: Pick<Files, "read">,
): Promise<NamedFiles> {
  const inputs = manifest && (manifest.inputs ?? await recoverInputs(manifest, directory, files));
  const texts = new Map(Object.entries(inputs ?? {}));
  const found: NamedFiles = { texts, charts: new Map(), directories: new Map() };
  for (const { kind, reference } of fileReferences(parsed.value)) {
    if (kind !== "hook" && kind !== "text" || found.texts.has(reference)) continue;
    found.texts.set(reference, kind === "hook" ? unknownHook : "");
  }
  const addons = valueAt(parsed.value, ["addons"]);
  for (const addon of Array.isArray(addons) ? addons : []) {
    const name = `${valueAt(addon, ["name"])}`;
    addAddon(addon, await readAddonFiles(name, manifest, directory, files), found);
  }
  return found;
}

/** @param rendered its files in the assets */
function addAddon(addon: unknown, rendered: Map<string, Uint8Array>, found: NamedFiles): void {
  const [manifest, chart, values] = ["manifest", "chart", "values"].map((key) =>
    valueAt(addon, [key])
  );
  const textOf = (file: string): string | undefined =>
    rendered.has(file) ? new TextDecoder().decode(rendered.get(file)) : undefined;
  const addText = (reference: unknown, text: string | undefined): void => {
    if (typeof reference === "string" && text !== undefined) found.texts.set(reference, text);
  };
  addText(manifest, textOf(addonFileNames.manifest) ?? unknownManifest);
  const ca = valueAt(chart ?? manifest, ["ca"]);
  // Another key may need more of this file than its certificates.
  addText(ca, found.texts.get(`${ca}`) ?? textOf(addonFileNames.ca));
  for (const [index, reference] of [values].flat().entries()) {
    addText(reference, textOf(addonFileNames.values(index)) ?? "");
  }
  if (typeof chart === "string") {
    // The digest of a definition depends on the order in which a chart is read: one level after another.
    const files = filesBelow(
      "chart",
      rendered,
      (path) => `${String(path.split("/").length).padStart(4)}${path.replaceAll("/", "\0")}`,
    );
    found.charts.set(chart, files.size === 0 ? unknownChart : { files });
  }
  const files = filesBelow("manifest", rendered, (path) => path);
  if (typeof manifest !== "string" || files.size === 0) return;
  const kustomization = textOf(addonFileNames.kustomization)?.slice(0, -1);
  found.directories.set(manifest, { content: { files, kustomization } });
}

/** The files below a directory of an add-on, or the archive that stands in its place. */
function filesBelow(
  directory: string,
  rendered: Map<string, Uint8Array>,
  sortKey: (path: string) => string,
): Map<string, Uint8Array> {
  const files = [...rendered].flatMap(([name, bytes]): [string, Uint8Array][] => {
    const [, top, inside = archivePath] = /^(\w+)(?:\.tgz|\/(.+))$/.exec(name) ?? [];
    return top === directory ? [[inside, bytes]] : [];
  });
  return new Map(files.sort(([one], [other]) => sortKey(one) < sortKey(other) ? -1 : 1));
}

/**
 * Leaves out the keys whose file is neither there nor in the manifest, as with the assets of an earlier release. The result no
 * longer fits the assets, so only a command that changes no setting accepts it.
 */
export function withoutMissingSettings(
  parsed: ParsedDefinition,
  texts: ReadonlyMap<string, string | undefined>,
): ParsedDefinition {
  const value = structuredClone(parsed.value);
  for (const { kind, path, reference } of fileReferences(value).toReversed()) {
    if (kind !== "setting" && kind !== "certificates" || texts.has(reference)) continue;
    // A check cannot do without its script.
    const removed = path[0] === "applicationCheck" ? path.slice(0, 1) : path;
    const [parent, key = ""] = [valueAt(value, removed.slice(0, -1)), removed.at(-1)];
    if (Array.isArray(parent)) parent.splice(Number(key), 1);
    else Reflect.deleteProperty(parent as object, key);
  }
  return { ...parsed, value };
}
