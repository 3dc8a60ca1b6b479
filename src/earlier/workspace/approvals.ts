import { join } from "node:path";
import { isRenderedFrom } from "../../assets/definition_digest.ts";
import { readManifest } from "../../assets/manifest.ts";
import { sealedPaths } from "../../assets/sealed/sealed_paths.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { ifReadable } from "../../git/repository.ts";
import { assetPaths } from "../../spec/spec.ts";
import { isPipe, type WorkspaceContext } from "../../workspace/context.ts";
import {
  type InputFile,
  isInScripts,
  type RenderTarget,
} from "../../workspace/inputs/input_files.ts";
import { loadDefinition } from "../../workspace/load_definition.ts";

/** hakube 0.3.0 has kept its approvals in the manifest, and releases before it in no place. */
export async function earlierApprovals<
  File extends { entry: string; inputs: readonly InputFile[] },
>(
  outside: readonly File[],
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<readonly File[]> {
  const [{ assetsDir }, { files }] = [target, context.ports];
  // A clone has no private keys. If its author has added some, Git has made them readable for others.
  const key = await files.stat(join(assetsDir, assetPaths.kubernetesCAKey));
  if (key?.kind !== "file" || (key.mode & 0o077) !== 0) return [];
  // Anyone can encrypt keys for this user, so decrypted ones say nothing either.
  if (await files.stat(join(assetsDir, sealedPaths.received)) !== undefined) return [];
  const manifest = await readManifest(files, assetsDir);
  if (manifest === undefined) return [];
  const { outsideFiles } = manifest;
  if (outsideFiles !== undefined) {
    return outside.filter(({ entry }) => outsideFiles.includes(entry));
  }
  // Then `hakube install` would send these files without a render.
  if (isRenderedFrom(manifest, await asRendered(target, context))) return outside;
  const hooks = outside.filter(({ inputs }) => inputs.every(({ kind }) => kind === "hook"));
  const known = await Promise.all(hooks.map((hook) => isInScripts(hook, assetsDir, files)));
  return hooks.filter((_, index) => known[index]);
}

/** The assets may have other default versions than the next render. But a pipe can be read only once. */
async function asRendered(
  { path, assetsDir, definition }: RenderTarget,
  { ports, readInput }: WorkspaceContext,
): Promise<ClusterDefinition> {
  if (isPipe(path) || (await ports.files.stat(path))?.kind !== "file") return definition;
  const options = { allowTwoMasters: true, assets: { directory: assetsDir, rendersAgain: false } };
  return (await ifReadable(loadDefinition(path, ports, readInput, options)))?.definition ??
    definition;
}
