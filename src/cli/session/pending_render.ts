import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { NoAssetsError } from "../../assets/assets_state.ts";
import { changeableAssets } from "../../assets/change_assets.ts";
import { checkAssets, OutdatedAssetsError } from "../../assets/check_assets.ts";
import type { PreviewedFile } from "../../assets/preview_render.ts";
import { keepSecrets } from "../../assets/render_assets.ts";
import { changedAssetsError } from "../../operations/carry_out.ts";
import { assetPaths } from "../../plan/plan.ts";
import type { CommandContext } from "../cli_context.ts";
import { readDefinitionText } from "../../workspace/load_definition.ts";
import { openAssets, type OpenedAssets } from "./open_files.ts";
import { prepareRender, type RenderFlags } from "./prepare_render.ts";

/** A render that has run in memory, so that the user can approve it together with the change that follows. */
export interface PendingRender {
  readonly changes: readonly PreviewedFile[];
  readonly warnings: readonly string[];
  /** Renders the same definition again, into the assets directory. It refuses if that has changed since. */
  readonly write: () => Promise<unknown>;
}

/**
 * Loads a cluster. If its definition has changed, it has the assets that a render would write.
 * @throws AssetsError if it has changed, unless the user has asked for a render or can approve one
 */
export async function loadOrRender(
  path: string,
  options: RenderFlags & {
    readonly render?: true | undefined;
    readonly yes?: true | undefined;
  },
  context: CommandContext,
): Promise<OpenedAssets & { readonly render?: PendingRender }> {
  const { ports } = context;
  const text = await readDefinitionText(path, ports.files, context.readInput);
  try {
    return await openAssets(path, { ...options, text }, context);
  } catch (error) {
    const { offersRender, runsBootScripts } = context.needs();
    const isFirst = error instanceof NoAssetsError && runsBootScripts;
    if (isFirst) error.hints = ["for a new cluster, run: hakube render DEFINITION", ...error.hints];
    if (!offersRender || !(error instanceof OutdatedAssetsError || isFirst && options.render)) {
      throw error;
    }
    error.hints = [...error.hints, "or, to render and apply it in one command, add --render"];
    if (!options.render && (options.yes || !ports.prompter.interactive)) throw error;
  }
  const { assetsDir } = options;
  const readState = () =>
    Promise.all(
      [assetPaths.manifest, assetPaths.cluster].map((name) =>
        ports.files.read(join(assetsDir, name))
      ),
    );
  const before = await readState();
  const { workspace, preview, write } = await prepareRender(path, { ...options, text }, context);
  const { changes, report: { warnings }, files } = await preview();
  const [{ plan }, check] = [workspace, { allowEdited: false }];
  const assets = changeableAssets(
    plan,
    await checkAssets(plan, assetsDir, { files }, check),
    ports,
    check,
  );
  const writeIfSame = async (): Promise<void> => {
    if (!isDeepStrictEqual(await readState(), before)) throw changedAssetsError(assetsDir);
    await write(keepSecrets);
    await assets.reload();
  };
  return { ...workspace, assets, warnings: [], render: { changes, warnings, write: writeIfSame } };
}
