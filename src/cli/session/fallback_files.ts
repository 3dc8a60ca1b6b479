import { RenderedInputs } from "../../assets/rendered_inputs.ts";
import { archivePath } from "../../definition/cluster_definition.ts";
import type { LocalChart } from "../../definition/definition_facts.ts";
import { hookKinds, hookReferences, isHookPath } from "../../definition/hook_references.ts";
import { valueAt } from "../../definition/json_path.ts";
import type { ParsedDefinition } from "../../definition/parse_definition.ts";
import type { Files } from "../../ports.ts";

/** Takes the hooks and add-ons of a definition from the assets, instead of from the user's files. */
export interface Fallback {
  readonly assetsDir: string;
  /** A boot script does not show whether a hook had a line feed at its end. Each bit says that one had none. */
  readonly trimmedHooks: number;
}

/** The ways to read the copies, starting with the usual one. The digest of the definition shows which one is right. */
export function fallbacks(assetsDir: string): Fallback[] {
  return Array.from(
    { length: 2 ** hookKinds.length },
    (_, trimmedHooks) => ({ assetsDir, trimmedHooks }),
  );
}

/** The content of the files that a definition names, by their path as it is written there. */
export interface FallbackFiles {
  readonly texts: Map<string, string>;
  readonly charts: Map<string, LocalChart>;
}

/** These stand for files that were never rendered. They pass the checks, and no node ever gets them. */
const unknownHook = "false\n";
const unknownManifest = "kind: Unknown\n";
const unknownChart: LocalChart = { files: new Map([[archivePath, Uint8Array.of(0x1f, 0x8b)]]) };

/** Reads the rendered copies of all hooks, manifests and charts that a definition names by their path. */
export async function readFallbackFiles(
  parsed: ParsedDefinition,
  { assetsDir, trimmedHooks }: Fallback,
  files: Pick<Files, "read">,
): Promise<FallbackFiles> {
  const rendered = await RenderedInputs.open(files, assetsDir);
  const found: FallbackFiles = { texts: new Map(), charts: new Map() };
  const hooks = hookReferences(parsed).filter(({ reference }) => isHookPath(reference));
  for (const [index, { reference }] of hooks.entries()) {
    const text = await rendered.hook(reference) ?? unknownHook;
    found.texts.set(reference, trimmedHooks >> index & 1 ? text.slice(0, -1) : text);
  }
  const addons = valueAt(parsed.value, ["addons"]);
  for (const addon of Array.isArray(addons) ? addons : []) {
    const [name, manifest, chart] = ["name", "manifest", "chart"].map((key) =>
      valueAt(addon, [key])
    );
    if (typeof name !== "string") continue;
    if (typeof manifest === "string") {
      found.texts.set(manifest, await rendered.manifestOf(name) ?? unknownManifest);
    }
    if (typeof chart === "string") {
      found.charts.set(chart, await rendered.chartOf(name) ?? unknownChart);
    }
  }
  return found;
}
