import { join } from "node:path";
import { isRenderedFrom } from "../assets/definition_digest.ts";
import { sha256 } from "../assets/digest.ts";
import { readManifest } from "../assets/manifest.ts";
import { extractPublicKey } from "../assets/openssh_key.ts";
import { scriptRenderer } from "../assets/render_script.ts";
import { hasLibrary } from "../assets/scripts/runnable_scripts.ts";
import { sshKeyComment } from "../assets/shared_secrets.ts";
import { readTemplates } from "../assets/templates.ts";
import { mayComeFromGit } from "../git/work_trees.ts";
import type { Files } from "../ports.ts";
import {
  assetPaths,
  type ClusterSpec,
  scriptPath,
  sharedScriptPath,
  sshKeyPath,
} from "../spec/spec.ts";
import { hakubeVersion } from "../version.ts";

/**
 * Finds the scripts that were edited together with their checksums. Anyone who can push can do that, so a manifest from Git
 * proves nothing. Only the release that has rendered the scripts can tell.
 * @returns their paths in the assets
 */
export async function findForgedScripts(
  spec: ClusterSpec,
  directory: string,
  files: Files,
): Promise<string[]> {
  if (!await mayComeFromGit(files, join(directory, assetPaths.manifest))) return [];
  const { definition } = spec;
  const manifest = await readManifest(files, directory);
  if (manifest?.hakubeVersion !== hakubeVersion || !isRenderedFrom(manifest, definition)) return [];
  const templates = await readTemplates(files);
  if (!hasLibrary(manifest, spec, templates.library)) return [];
  const renderer = scriptRenderer(spec, templates);
  const differs = (path: string, text: string): string[] =>
    manifest.files[path] === sha256(text) ? [] : [path];
  const forged = [...renderer.sharedFiles].flatMap(([name, text]) =>
    differs(sharedScriptPath(definition, name), text)
  );
  for (const node of spec.nodes) {
    const { nodeName } = node.node;
    // The public key comes from Git too.
    const key = extractPublicKey(
      new TextDecoder().decode(await files.read(join(directory, sshKeyPath(definition, nodeName)))),
    );
    forged.push(
      ...differs(
        scriptPath(definition, nodeName),
        renderer.bootScript(node, `${key} ${sshKeyComment(definition, nodeName)}`),
      ),
    );
  }
  return forged;
}
