import { join } from "node:path";
import { checkAssets } from "../../assets/check_assets.ts";
import { sha256 } from "../../assets/digest.ts";
import { type Manifest, readManifest } from "../../assets/manifest.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { HakubeError } from "../../errors.ts";
import { assetPaths } from "../../plan/plan.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import type { Files } from "../../ports.ts";
import type { CliContext } from "../cli_context.ts";
import { loadCluster } from "./load_cluster.ts";
import { sealedPaths } from "../../assets/sealed/sealed_paths.ts";

/** A file that the nodes get, and that is not part of the definition's directory. */
export interface OutsideFile {
  /** For people: its path without symbolic links, and its key in the definition. */
  readonly line: string;
  /** The same for the manifest, without the parts that differ between colleagues. */
  readonly entry: string;
  /** Only for hooks, which become part of the boot scripts. */
  readonly hook: { readonly reference: string; readonly text: string } | undefined;
}

/** A definition and the directory of its assets. */
export interface RenderTarget {
  readonly definition: ClusterDefinition;
  /** Of the definition. */
  readonly path: string;
  readonly assetsDir: string;
}

/** Leaves out the files that the user's own assets were last rendered with. */
export async function withoutApproved(
  outside: readonly OutsideFile[],
  target: RenderTarget,
  context: CliContext,
): Promise<readonly OutsideFile[]> {
  const { files } = context.ports;
  const { assetsDir } = target;
  if (outside.length === 0) return outside;
  // A clone has no private keys. If its author has added some, Git has made them readable for others.
  const key = await files.stat(join(assetsDir, assetPaths.kubernetesCAKey));
  if (key?.kind !== "file" || (key.mode & 0o077) !== 0) return outside;
  // Anyone can encrypt keys for this user, so decrypted ones say nothing either.
  if (await files.stat(join(assetsDir, sealedPaths.received)) !== undefined) return outside;
  const manifest = await readManifest(files, assetsDir);
  if (manifest === undefined) return outside;
  const { outsideFiles } = manifest;
  if (outsideFiles !== undefined) {
    return outside.filter(({ entry }) => !outsideFiles.includes(entry));
  }
  // Earlier manifests have no list.
  if (await isUnchanged(target, context)) return [];
  const scripts = await renderedScripts(manifest, assetsDir, files);
  return outside.filter(({ hook }) =>
    hook === undefined ||
    !scripts.some((script) => script.includes(hook.reference) && script.includes(hook.text))
  );
}

/** Whether the assets fit the definition. Then `hakube install` would send its files without a render. */
async function isUnchanged(
  { definition, path, assetsDir }: RenderTarget,
  context: CliContext,
): Promise<boolean> {
  const options = { assetsDir, allowEdited: true, allowTwoMasters: true } as const;
  try {
    // The assets may have other default versions. But a pipe can be read only once.
    if ((await context.ports.files.stat(path))?.kind === "file") {
      await loadCluster(path, options, context);
    } else await checkAssets(planCluster(definition), assetsDir, context.ports, options);
    return true;
  } catch (error) {
    if (error instanceof HakubeError) return false;
    throw error;
  }
}

/** The boot scripts that are unchanged since the render. */
async function renderedScripts(
  manifest: Manifest,
  directory: string,
  files: Pick<Files, "read" | "stat">,
): Promise<string[]> {
  const scripts: string[] = [];
  for (const [name, digest] of Object.entries(manifest.files)) {
    const path = join(directory, name);
    if (!name.endsWith(".sh") || (await files.stat(path))?.kind !== "file") continue;
    const bytes = await files.read(path);
    if (bytes !== undefined && sha256(bytes) === digest) {
      scripts.push(new TextDecoder().decode(bytes));
    }
  }
  return scripts;
}
