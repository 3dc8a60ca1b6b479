import { join } from "node:path";
import { definitionDigest } from "../../assets/definition_digest.ts";
import { previewRender, type RenderPreview } from "../../assets/preview_render.ts";
import { renderAssets, type RenderOptions, type RenderReport } from "../../assets/render_assets.ts";
import { assetScripts } from "../../assets/scripts/asset_scripts.ts";
import { readSeenChanges, writeSeenChanges } from "../../assets/seen_changes.ts";
import { safe } from "../../safe_text.ts";
import { assetPaths } from "../../spec/spec.ts";
import { writeApprovals } from "../../workspace/inputs/approved_files.ts";
import { needs } from "../../workspace/needs.ts";
import type { Workspace } from "../../workspace/open.ts";
import type { CommandContext } from "../cli_context.ts";
import { createGitIgnore } from "../../workspace/secrets/first_git_ignore.ts";
import { openFiles, type OpenFlags } from "./open_files.ts";
import { confirmOutsideFiles } from "./outside_files.ts";
import { sealedPaths } from "../../assets/sealed/sealed_paths.ts";

export type RenderFlags = OpenFlags & {
  readonly overwriteSecrets?: true | undefined;
  readonly allowOutsideFiles?: true | undefined;
};

/** A checked definition, and the functions that render it. */
export interface PreparedRender {
  readonly workspace: Workspace;
  readonly preview: () => Promise<RenderPreview>;
  readonly write: (options: RenderOptions) => Promise<RenderReport>;
}

/** Checks a definition for a render. @throws UsageError if the user does not approve its files */
export async function prepareRender(
  path: string,
  flags: RenderFlags,
  context: CommandContext,
): Promise<PreparedRender> {
  const { ports } = context;
  const { assetsDir, overwriteSecrets, allowOutsideFiles = false, json, quiet } = flags;
  const workspace = await openFiles(path, flags, context, needs.render);
  const { spec, definition } = workspace;
  const outsideFiles = await confirmOutsideFiles(workspace, allowOutsideFiles, context);
  const renderScript = await assetScripts(spec, ports.files);
  return {
    workspace,
    preview: () => previewRender(spec, renderScript, assetsDir, ports, workspace.hideOldSecrets),
    write: async (options) => {
      const seen = await readSeenChanges(ports.files, assetsDir);
      const report = await renderAssets(spec, renderScript, assetsDir, ports, options);
      await writeApprovals(ports.files, assetsDir, outsideFiles);
      // The assets that were just replaced may have come from a colleague, whose change this copy has therefore seen.
      const isInstalled = await ports.files.stat(join(assetsDir, assetPaths.cluster)) !== undefined;
      if (seen && isInstalled && seen.definitions[0] !== definitionDigest(definition)) {
        await writeSeenChanges(ports.files, assetsDir, seen);
      }
      const isFirst = !overwriteSecrets &&
        report.written.some(({ path, change }) =>
          path === assetPaths.kubernetesCAKey && change === "new"
        );
      const created = isFirst ? await createGitIgnore(path, assetsDir, context) : undefined;
      if (created !== undefined && !json && !quiet) {
        context.terminal.err(safe`wrote ${created} with the usual names of secret files\n`);
      }
      const received = join(assetsDir, sealedPaths.received);
      if (await ports.files.stat(received) !== undefined) await ports.files.remove(received);
      return report;
    },
  };
}
