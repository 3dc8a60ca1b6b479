import { join } from "node:path";
import { definitionDigest } from "../../assets/definition_digest.ts";
import { previewRender, type RenderPreview } from "../../assets/preview_render.ts";
import { renderAssets, type RenderOptions, type RenderReport } from "../../assets/render_assets.ts";
import { assetScripts } from "../../assets/scripts/asset_scripts.ts";
import { readSeenChanges, writeSeenChanges } from "../../assets/seen_changes.ts";
import { assetPaths, type ClusterPlan } from "../../plan/plan.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import { safe } from "../../safe_text.ts";
import type { CommandContext } from "../cli_context.ts";
import type { ClusterFlags } from "../options.ts";
import { reportProblems } from "../output/error_report.ts";
import { assertNoSecretIsCopied } from "./copied_secrets.ts";
import { createGitIgnore } from "./first_git_ignore.ts";
import { checkDefinitionText, type DefinitionText } from "./load_cluster.ts";
import { confirmOutsideFiles } from "./outside_files.ts";
import { sealedPaths } from "../../assets/sealed/sealed_paths.ts";

export type RenderFlags = ClusterFlags & {
  readonly overwriteSecrets?: true | undefined;
  readonly allowOutsideFiles?: true | undefined;
};

/** A checked definition, and the functions that render it. */
export interface PreparedRender {
  readonly plan: ClusterPlan;
  readonly preview: () => Promise<RenderPreview>;
  readonly write: (options: RenderOptions) => Promise<RenderReport>;
}

/** Checks a definition for a render. @throws UsageError if the user does not approve its files */
export async function prepareRender(
  path: string,
  text: DefinitionText,
  { assetsDir, allowTwoMasters, overwriteSecrets, allowOutsideFiles, json, quiet }: RenderFlags,
  context: CommandContext,
): Promise<PreparedRender> {
  const { ports } = context;
  const { definition, warnings } = await checkDefinitionText(text, ports, {
    allowTwoMasters: allowTwoMasters ?? false,
    changesSettings: true,
    // New secrets are for a new cluster.
    assets: overwriteSecrets ? undefined : { directory: assetsDir, rendersAgain: true },
  });
  if (!json && !quiet) reportProblems(path, warnings, context.terminal);
  const target = { definition, path, assetsDir };
  const outsideFiles = await confirmOutsideFiles(target, allowOutsideFiles ?? false, context);
  const plan = planCluster(definition);
  await assertNoSecretIsCopied(plan, path, assetsDir, context);
  const renderScript = await assetScripts(plan, ports.files);
  return {
    plan,
    preview: () => previewRender(plan, renderScript, assetsDir, ports),
    write: async (options) => {
      const seen = await readSeenChanges(ports.files, assetsDir);
      const report = await renderAssets(plan, renderScript, assetsDir, ports, {
        ...options,
        outsideFiles,
      });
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
