import { describeEdits, editedError, type UnverifiedAssets } from "../../assets/check_assets.ts";
import { sha256 } from "../../assets/digest.ts";
import { sharedScripts } from "../../assets/manifest.ts";
import { programLibraries, readLibrary } from "../../assets/scripts/library.ts";
import { hasLibrary, RunnableScripts } from "../../assets/scripts/runnable_scripts.ts";
import { readTemplates } from "../../assets/templates.ts";
import type { LoadedCluster } from "../../cluster/live_cluster.ts";
import type { Operation } from "../../operations/plan.ts";
import { type ClusterSpec, sharedScriptPath } from "../../spec/spec.ts";
import type { CommandContext, GlobalOptions } from "../cli_context.ts";
import { warn } from "../output/terminal.ts";

type NoteOptions = Pick<GlobalOptions, "json" | "quiet">;

/**
 * Operations run the scripts in the assets. If they cannot, they use those in the binary, and say so.
 * @throws AssetsError if the library was edited, unless the user allows that or the cluster has to be rescued
 */
export async function chooseScripts(
  { spec, assets }: Pick<LoadedCluster, "spec" | "assets">,
  { rescues = false }: Operation,
  options: NoteOptions & { readonly allowEdited?: true | undefined },
  context: CommandContext,
): Promise<RunnableScripts> {
  const templates = await readTemplates(context.ports.files);
  const { directory, manifest } = assets;
  const edited = options.allowEdited ? [] : assets.edited;
  const shared = sharedScripts(manifest).filter((path) => edited.includes(path));
  if (shared.length > 0 && !rescues) throw editedError(assets, shared);
  const reason = !hasLibrary(manifest, spec, templates.library)
    ? otherRelease(directory)
    : edited.length > 0
    ? describeEdits(assets, edited)
    : undefined;
  if (reason !== undefined) note(reason, options, context);
  return new RunnableScripts(spec, assets, templates, reason === undefined ? "assets" : "binary");
}

/** Commands that only read always work, and never run edited code. They say if the assets have other programs. */
export async function noteBuiltInPrograms(
  spec: ClusterSpec,
  { directory, manifest, read }: UnverifiedAssets,
  options: NoteOptions,
  context: CommandContext,
): Promise<void> {
  const parts = new Set(Object.values(programLibraries).flat());
  const library = await readLibrary(context.ports.files, [...parts]);
  if (!hasLibrary(manifest, spec, library)) return note(otherRelease(directory), options, context);
  const edited: string[] = [];
  for (const part of parts) {
    const path = sharedScriptPath(spec.definition, `lib/${part}`);
    if (sha256(await read(path) ?? "") !== manifest.files[path]) edited.push(path);
  }
  if (edited.length > 0) note(describeEdits({ directory, manifest }, edited), options, context);
}

function otherRelease(directory: string): string {
  return `an earlier hakube rendered ${directory}`;
}

function note(reason: string, { json, quiet }: NoteOptions, { terminal }: CommandContext): void {
  if (json || quiet) return;
  warn(
    terminal,
    `${reason}, so hakube uses the scripts in its binary; hakube render writes them to the assets`,
  );
}
