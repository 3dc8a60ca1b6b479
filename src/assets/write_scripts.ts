import { mapLimit } from "../concurrency.ts";
import { type ClusterSpec, scriptPath, sharedScriptPath } from "../spec/spec.ts";
import { fileConcurrency, publicMode } from "./asset_inventory.ts";
import type { AssetWriter } from "./asset_writer.ts";
import { isRenderedFrom } from "./definition_digest.ts";
import { sha256 } from "./digest.ts";
import type { Manifest } from "./manifest.ts";
import type { ScriptRenderer } from "./render_script.ts";

/** The paths in the assets of the files that all scripts share. */
export function sharedPaths(
  { definition }: ClusterSpec,
  { sharedFiles }: ScriptRenderer,
): string[] {
  return [...sharedFiles.keys()].map((name) => sharedScriptPath(definition, name));
}

/** The scripts that were kept, although they differ from new ones. */
export interface KeptScripts {
  /** The paths of those that no person has edited, but that do not match the definition. */
  readonly outdated: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * Writes the boot scripts and their library.
 * @param sshKeys the lines for authorized_keys, by node name
 * @param keeps with it, existing scripts stay. It has the manifest of the last render
 */
export async function writeScripts(
  spec: ClusterSpec,
  renderer: ScriptRenderer,
  writer: AssetWriter,
  sshKeys: ReadonlyMap<string, string>,
  keeps?: { readonly manifest: Manifest | undefined },
): Promise<KeptScripts> {
  const { definition, nodes } = spec;
  const { files = {}, outdatedScripts = [] } = keeps?.manifest ?? {};
  const isCurrent = keeps?.manifest !== undefined &&
    await matches(keeps.manifest, spec, writer, sshKeys);
  const [edited, outdated, earlier]: [string[], string[], string[]] = [[], [], []];
  const write = async (path: string, text: string): Promise<void> => {
    const existing = keeps && await writer.readText(path);
    if (existing === undefined || existing === text) {
      return await writer.put(path, text, publicMode);
    }
    const isUntouched = sha256(existing) === files[path];
    const staysValid = isUntouched && isCurrent;
    (staysValid ? earlier : isUntouched || outdatedScripts.includes(path) ? outdated : edited).push(
      path,
    );
    // With the digest of the rendered script, `install` notices the difference.
    writer.keep(path, new TextEncoder().encode(staysValid ? existing : text));
  };
  await mapLimit(
    [...renderer.sharedFiles],
    fileConcurrency,
    ([name, text]) => write(sharedScriptPath(definition, name), text),
  );
  await mapLimit(nodes, fileConcurrency, (node) => {
    const { nodeName } = node.node;
    const text = renderer.bootScript(node, sshKeys.get(nodeName) ?? "");
    return write(scriptPath(definition, nodeName), text);
  });
  const warn = (paths: readonly string[], what: string): string[] =>
    paths.toSorted().map((path) => `${writer.fullPath(path)} ${what}, and was kept`);
  return {
    outdated: outdated.toSorted(),
    warnings: [
      ...warn(edited, "was edited"),
      ...warn(outdated, "is from an earlier render"),
      ...earlier.length === 0
        ? []
        : [`the scripts in ${writer.directory} are from an earlier hakube, and were kept`],
    ],
  };
}

/** Whether the last render was for the same definition and SSH keys. A new boot script would not fit its library. */
async function matches(
  manifest: Manifest,
  { definition, nodes }: ClusterSpec,
  writer: AssetWriter,
  sshKeys: ReadonlyMap<string, string>,
): Promise<boolean> {
  if (!isRenderedFrom(manifest, definition)) return false;
  const hasKey = await mapLimit(nodes, fileConcurrency, async ({ node: { nodeName } }) => {
    const script = await writer.readText(scriptPath(definition, nodeName));
    return script?.includes(sshKeys.get(nodeName)?.split(" ")[1] ?? "") ?? false;
  });
  return !hasKey.includes(false);
}
