import type { RenderedInputs } from "../../assets/rendered_inputs.ts";
import { archivePath } from "../../definition/cluster_definition.ts";
import type { LocalChart, ManifestDirectory } from "../../definition/definition_facts.ts";
import { fileReferences } from "../../definition/file_references.ts";
import { valueAt } from "../../definition/json_path.ts";
import type { ParsedDefinition } from "../../definition/parse_definition.ts";
import { addonFileNames } from "../../assets/scripts/addon_files.ts";

/** Takes the hooks and add-ons of a definition from the assets, instead of from the user's files. */
export interface Fallback {
  readonly assetsDir: string;
}

/** The ways to read the copies. */
export function fallbacks(assetsDir: string): Fallback[] {
  return [{ assetsDir }];
}

/** The content of the files that a definition names, by their path as it is written there. */
export interface FallbackFiles {
  readonly texts: Map<string, string>;
  readonly charts: Map<string, LocalChart>;
  readonly directories: Map<string, ManifestDirectory>;
}

/** These stand for files that were never rendered. They pass the checks, and no node ever gets them. */
const unknownHook = "false\n";
const unknownManifest = "kind: Unknown\n";
const unknownChart: LocalChart = { files: new Map([[archivePath, Uint8Array.of(0x1f, 0x8b)]]) };

/** Reads the rendered copies of all hooks, files for nodes, manifests and charts that a definition names by their path. */
export async function readFallbackFiles(
  parsed: ParsedDefinition,
  rendered: RenderedInputs,
): Promise<FallbackFiles> {
  const found: FallbackFiles = {
    texts: await rendered.texts(),
    charts: new Map(),
    directories: new Map(),
  };
  for (const { kind, reference } of fileReferences(parsed.value)) {
    if (kind !== "hook" && kind !== "text" || found.texts.has(reference)) continue;
    found.texts.set(reference, kind === "hook" ? unknownHook : "");
  }
  const addons = valueAt(parsed.value, ["addons"]);
  for (const addon of Array.isArray(addons) ? addons : []) await addAddon(addon, rendered, found);
  return found;
}

async function addAddon(
  addon: unknown,
  rendered: RenderedInputs,
  found: FallbackFiles,
): Promise<void> {
  const [name, manifest, chart, values] = ["name", "manifest", "chart", "values"].map((key) =>
    valueAt(addon, [key])
  );
  if (typeof name !== "string") return;
  const addText = async (reference: unknown, file: string, otherwise?: string): Promise<void> => {
    if (typeof reference !== "string") return;
    const text = await rendered.textOf(name, file) ?? otherwise;
    if (text !== undefined) found.texts.set(reference, text);
  };
  await addText(manifest, addonFileNames.manifest, unknownManifest);
  const ca = valueAt(chart ?? manifest, ["ca"]);
  // Another key may need more of this file than its certificates.
  if (!found.texts.has(`${ca}`)) await addText(ca, addonFileNames.ca);
  for (const [index, reference] of [values].flat().entries()) {
    await addText(reference, addonFileNames.values(index), "");
  }
  if (typeof chart === "string") {
    found.charts.set(chart, await rendered.chartOf(name) ?? unknownChart);
  }
  const content = await rendered.manifestFilesOf(name);
  if (typeof manifest === "string" && content) found.directories.set(manifest, { content });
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
