import { isRenderedFrom } from "../assets/definition_digest.ts";
import { isInside, type Manifest, sharedScripts } from "../assets/manifest.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { hookKinds } from "../definition/hook_references.ts";
import type { Files } from "../ports.ts";
import { withNodeMirrors } from "../spec/cluster_spec.ts";
import { scriptReader } from "./scripts.ts";

/** A comment with the path, and then a hook or a file of `host` as a here document. */
const copyPattern =
  /^ *# (.*)\n(?:\w+\(\) \(\n {2}run_hook| {2}with_file .*) <<'(\w+)'\n([^]*?)^\2\n/gm;

/** Finds what `inputs` would be. Up to hakube 0.4.0, only the boot scripts have the hooks and the files of `host`. */
export async function recoverInputs(
  manifest: Manifest,
  directory: string,
  files: Pick<Files, "read">,
): Promise<Record<string, string>> {
  const read = scriptReader(files, directory);
  const shared = new Set(sharedScripts(manifest));
  const scripts = Object.keys(manifest.files)
    .filter((path) => path.endsWith(".sh") && !shared.has(path) && isInside(path));
  const copies = new Map<string, string>();
  for (const path of scripts) {
    for (const [, reference = "", , text = ""] of (await read(path)).matchAll(copyPattern)) {
      if (!copies.has(reference)) copies.set(reference, text);
    }
  }
  for (const [reference, text] of Object.entries(manifest.settingTexts ?? {})) {
    // A setting is exact. But of a file with certificates, a script can have more.
    if ((copies.get(reference) ?? `${text}\n`) === `${text}\n`) copies.set(reference, text);
  }
  return Object.fromEntries(copies);
}

/**
 * A boot script adds a missing line feed at the end of a hook. Only the digest shows which of the recovered hooks had none.
 * @returns the definition that fits the manifest; the given one if none does
 */
export function withExactHooks(
  definition: ClusterDefinition,
  manifest: Manifest | undefined,
): ClusterDefinition {
  if (manifest === undefined || manifest.inputs !== undefined) return definition;
  const variants = [definition];
  for (const kind of hookKinds) {
    const hook = definition.hooks[kind];
    if (hook?.source !== "file") continue;
    const trimmed = { ...hook, text: hook.text.slice(0, -1) };
    variants.push(...variants.map((one) => ({ ...one, hooks: { ...one.hooks, [kind]: trimmed } })));
  }
  return variants.find((one) => isRenderedFrom(manifest, withNodeMirrors(one))) ?? definition;
}
