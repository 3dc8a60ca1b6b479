import { Buffer } from "node:buffer";
import { join } from "node:path";
import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import type { Files } from "../ports.ts";
import { type Manifest, sharedScripts } from "./manifest.ts";

/**
 * The assets have a copy of each file that a definition names, except for secrets. With these copies, a backup or a login
 * does not depend on the user's own files, which other people edit.
 */

/** Add-ons have their values in files of their own. A file of `host` counts as the nodes get it, or not at all. */
const storedOtherwise = /^(addons\.\d+\.values|(\w+\.\d+\.)?host\.files)\b/;

/** The texts that a render copies into scripts, by their path as the definition has it. The manifest stores them. */
export function inputTexts(definition: ClusterDefinition): Record<string, string> {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  const textsOf = (...kinds: string[]): [string, string][] =>
    (definition.copiedFiles ?? [])
      .filter(({ kind, path }) => kinds.includes(kind) && !storedOtherwise.test(path.join(".")))
      .map(({ reference, copy }) => [reference, decoder.decode(copy)]);
  const onNodes = allNodes(definition).flatMap(({ host }) => host?.files ?? [])
    .flatMap(({ reference, text }) => reference ? [[reference, text]] : []);
  // If two keys name one file, its most complete form counts.
  return Object.fromEntries([
    ...textsOf("certificates"),
    ...onNodes,
    ...textsOf("text", "hook", "setting"),
  ]);
}

/** The files that the last render wrote for an add-on, by their path in its directory. See `addonFiles()`. */
export async function readAddonFiles(
  addon: string,
  manifest: Manifest | undefined,
  directory: string,
  files: Pick<Files, "read">,
): Promise<Map<string, Uint8Array>> {
  const marker = `/cluster/addons/${addon}/`;
  const found = new Map<string, Uint8Array>();
  for (const path of sharedScripts(manifest ?? { files: {} })) {
    const bytes = path.includes(marker) && await files.read(join(directory, path));
    if (!bytes) continue;
    const name = path.slice(path.indexOf(marker) + marker.length);
    const [, binary] = /^base64\/(.+)/.exec(name) ?? [];
    found.set(
      binary ?? name,
      binary ? Buffer.from(Buffer.from(bytes).toString(), "base64") : bytes,
    );
  }
  return found;
}
