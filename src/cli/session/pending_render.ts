import { checkAssets, OutdatedAssetsError } from "../../assets/check_assets.ts";
import { type PreviewedFile, previewRender } from "../../assets/preview_render.ts";
import { keepSecrets, renderAssets } from "../../assets/render_assets.ts";
import { scriptRenderer } from "../../assets/render_script.ts";
import { readTemplates } from "../../assets/templates.ts";
import type { LoadedCluster } from "../../cluster/live_cluster.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import type { CommandContext } from "../cli_context.ts";
import {
  checkDefinitionText,
  type DefinitionText,
  type LoadOptions,
  loadRendered,
  readDefinitionText,
} from "./load_cluster.ts";
import { confirmOutsideFiles } from "./outside_files.ts";

/** A render that has run in memory, so that the user can approve it together with the change that follows. */
export interface PendingRender {
  readonly changes: readonly PreviewedFile[];
  readonly warnings: readonly string[];
  /** Renders the same definition again, into the assets directory. */
  readonly write: () => Promise<unknown>;
}

export interface RenderChoices {
  /** `--render` */
  readonly render?: true | undefined;
  readonly allowOutsideFiles?: true | undefined;
  readonly yes?: true | undefined;
}

/**
 * Loads a cluster. If its definition has changed, it has the assets that a render would write.
 * @throws AssetsError if it has changed, unless the user has asked for a render or can approve one
 */
export async function loadOrRender(
  path: string,
  options: LoadOptions & RenderChoices,
  context: CommandContext,
): Promise<LoadedCluster & { readonly render?: PendingRender }> {
  const { ports } = context;
  const text = await readDefinitionText(path, ports.files, context.readInput);
  try {
    return await loadRendered(text, options, ports);
  } catch (error) {
    if (!(error instanceof OutdatedAssetsError)) throw error;
    if (options.render || ports.prompter.interactive && !options.yes) {
      return await renderInMemory(path, text, options, context);
    }
    error.hints = [...error.hints, "or, to render and apply it in one command, add --render"];
    throw error;
  }
}

async function renderInMemory(
  path: string,
  text: DefinitionText,
  { assetsDir, allowTwoMasters, allowOutsideFiles }: LoadOptions & RenderChoices,
  context: CommandContext,
): Promise<LoadedCluster & { readonly render: PendingRender }> {
  const { ports } = context;
  const { definition, warnings } = await checkDefinitionText(text, ports, {
    allowTwoMasters: allowTwoMasters ?? false,
    changesSettings: true,
    assets: { directory: assetsDir, rendersAgain: true },
  });
  const target = { definition, path, assetsDir };
  const outsideFiles = await confirmOutsideFiles(target, allowOutsideFiles ?? false, context);
  const plan = planCluster(definition);
  const renderScript = scriptRenderer(plan, await readTemplates(ports.files));
  const { changes, report, files } = await previewRender(plan, renderScript, assetsDir, ports);
  const write = () =>
    renderAssets(plan, renderScript, assetsDir, ports, { ...keepSecrets, outsideFiles });
  return {
    plan,
    warnings,
    assets: await checkAssets(plan, assetsDir, { files }, { allowEdited: false }),
    render: { changes, warnings: report.warnings, write },
  };
}
