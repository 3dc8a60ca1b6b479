/**
 * This folder opens the user's files: the definition, the files that it names, the assets and the secrets. A command
 * declares what it needs (`needs.ts`), and nothing else can stop it. Nothing here prints or asks.
 */

import { type ChangeableAssets, changeableAssets } from "../assets/change_assets.ts";
import { checkAssets } from "../assets/check_assets.ts";
import type { HideOldSecrets } from "../assets/preview_render.ts";
import { repairRotations } from "../assets/repair_rotations.ts";
import { AssetsError, DefinitionError, HakubeError } from "../errors.ts";
import type { Finding } from "../finding.ts";
import { conflictSides } from "../git/conflicts.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import type { WorkspaceContext } from "./context.ts";
import { findForgedScripts } from "./forged_scripts.ts";
import { assertShowsNoOutsideFile } from "./inputs/approved_files.ts";
import { guardInputs } from "./inputs/guard_inputs.ts";
import type { RenderTarget } from "./inputs/input_files.ts";
import { oldSecretHider } from "./inputs/old_secrets.ts";
import {
  checkDefinitionText,
  type DefinitionText,
  type LoadedDefinition,
  readDefinitionText,
} from "./load_definition.ts";
import type { Needs } from "./needs.ts";

/** The options of the command line that affect this. */
export interface WorkspaceOptions {
  readonly assetsDir: string;
  readonly allowTwoMasters?: boolean | undefined;
  readonly allowEdited?: boolean | undefined;
  readonly allowOutsideFiles?: boolean | undefined;
  /** New secrets are for a new cluster, so the versions in the assets do not count. */
  readonly overwriteSecrets?: boolean | undefined;
  /** If the definition is read already. A pipe can be read only once. */
  readonly text?: DefinitionText;
}

export interface Workspace extends LoadedDefinition, RenderTarget {
  readonly spec: ClusterSpec;
  /** Only if the command needs them. */
  readonly assets: ChangeableAssets | undefined;
  /**
   * `warnings` has those about the text of the definition. A minor one is about no secret, so `--quiet` and `--json` hide
   * it.
   */
  readonly findings: readonly (Finding & { readonly isMinor?: boolean })[];
  readonly hideOldSecrets: HideOldSecrets;
}

type UnguardedWorkspace = Omit<Workspace, "hideOldSecrets">;

/**
 * Opens what a command needs.
 * @param path of the definition, or `-` for standard input
 * @throws DefinitionError, also if it would copy a secret; AssetsError; UsageError if the definition does not exist
 */
export async function openWorkspace(
  path: string,
  needs: Needs,
  options: WorkspaceOptions,
  context: WorkspaceContext,
): Promise<Workspace> {
  const written = options.text ??
    await readDefinitionText(path, context.ports.files, context.readInput);
  const [own = "", theirs] = needs.survivesConflicts ? conflictSides(written.text) : [written.text];
  const text = { ...written, text: own };
  const open = (copiesIn?: string): Promise<UnguardedWorkspace> =>
    openWith(path, needs, { ...options, text, copiesIn }, context);
  const workspace =
    await (needs.inputs === "unused" ? withFallback(options.assetsDir, open) : open());
  const guarded = needs.inputs === "guarded" ? await guardInputs(workspace, context) : undefined;
  if (needs.showsCopies && !options.allowOutsideFiles) {
    await assertShowsNoOutsideFile(workspace, context);
  }
  const findings = [
    ...theirs === undefined
      ? []
      : [{ message: `${text.file} has a conflict from Git, so hakube uses its first side` }],
    ...workspace.findings,
    ...guarded?.warnings ?? [],
  ];
  const hideOldSecrets = oldSecretHider(workspace.definition, guarded?.secrets ?? []);
  return Object.assign(workspace, { findings, hideOldSecrets });
}

async function openWith(
  path: string,
  needs: Needs,
  options: WorkspaceOptions & {
    readonly text: DefinitionText;
    readonly copiesIn: string | undefined;
  },
  context: WorkspaceContext,
): Promise<UnguardedWorkspace> {
  const { assetsDir, allowTwoMasters = false, copiesIn } = options;
  const { versions, changesSettings = false } = needs;
  const assets = versions && !options.overwriteSecrets
    ? { directory: assetsDir, rendersAgain: versions === "next" }
    : undefined;
  const loaded = await checkDefinitionText(options.text, context.ports, {
    allowTwoMasters,
    changesSettings,
    writesPack: needs.writesPack,
    assets,
    copiesIn,
  });
  let spec: ClusterSpec | undefined;
  const specOnce = (): ClusterSpec => spec ??= clusterSpec(loaded.definition);
  return {
    ...{ ...loaded, path, assetsDir, findings: [] },
    assets: needs.assets && await loadAssets(specOnce(), needs, options, context),
    // `validate` and `show` need no spec, which takes time for many nodes.
    get spec() {
      return specOnce();
    },
  };
}

async function loadAssets(
  spec: ClusterSpec,
  { assets: scope = "all", runsBootScripts }: Needs,
  { assetsDir, allowEdited = false }: WorkspaceOptions,
  { ports }: WorkspaceContext,
): Promise<ChangeableAssets> {
  await repairRotations(spec, assetsDir, ports).catch((error: unknown) => {
    if (scope !== "used" || !(error instanceof AssetsError)) throw error;
  });
  const isStrict = runsBootScripts === true && !allowEdited;
  const forged = await findForgedScripts(spec, assetsDir, ports.files, isStrict);
  const check = { scope, forged, allowEdited: !isStrict };
  return changeableAssets(spec, await checkAssets(spec, assetsDir, ports, check), ports, check);
}

/** Opens with the user's files. If that fails, it tries their copies in the assets, and warns if these work. */
async function withFallback(
  assetsDir: string,
  open: (copiesIn?: string) => Promise<UnguardedWorkspace>,
): Promise<UnguardedWorkspace> {
  try {
    return await open();
  } catch (error) {
    if (!(error instanceof DefinitionError || error instanceof AssetsError)) throw error;
    const opened = await open(assetsDir).catch((second: unknown) => {
      throw second instanceof HakubeError ? error : second;
    });
    return { ...opened, findings: [{ message: fallbackWarning(error), isMinor: true }] };
  }
}

function fallbackWarning(error: DefinitionError | AssetsError): string {
  const line = error instanceof DefinitionError
    ? error.problems.find(({ severity }) => severity === "error")?.line
    : undefined;
  const [state, command] = line === undefined
    ? ["a file that the definition names has changed since the last render", "diff"]
    : [`the file in line ${line} of the definition is missing or broken`, "validate"];
  return `${state}, but this command does not need it; to see more: hakube ${command}`;
}
