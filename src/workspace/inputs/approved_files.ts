import { dirname, isAbsolute, join, relative } from "node:path";
import { z } from "zod";
import { walkTree } from "../../assets/assets_tree.ts";
import { isRenderedFrom } from "../../assets/definition_digest.ts";
import { LocalFiles } from "../../assets/local_files.ts";
import { localPaths } from "../../assets/local_paths.ts";
import { readManifest } from "../../assets/manifest.ts";
import { isPrivateAsset, sealedPaths } from "../../assets/sealed/sealed_paths.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { parseJson } from "../../formats/read_json.ts";
import { findRepository, ifReadable } from "../../git/repository.ts";
import { mayComeFromGit, WorkTrees } from "../../git/work_trees.ts";
import { assetPaths } from "../../plan/plan.ts";
import type { Files } from "../../ports.ts";
import { definitionDirectory, homeDirectory, isPipe, type WorkspaceContext } from "../context.ts";
import { loadDefinition } from "../load_definition.ts";
import { areAssetsInGit } from "./guard_inputs.ts";
import { type InputFile, realPathOf, type RenderTarget } from "./input_files.ts";

/**
 * A file that a definition sends away although it is not part of it: outside its directory, or hidden, like
 * `.aws/credentials` next to a definition in the home directory. Another person's definition could take your own secrets
 * this way.
 */
export interface OutsideFile {
  /** For people: its path without symbolic links, and its key in the definition. */
  readonly line: string;
  /** The same for the list of approvals, which stays valid if the directory moves. */
  readonly entry: string;
  readonly real: string;
  /** More than one if it is a directory. */
  readonly inputs: readonly InputFile[];
}

/** Finds these files. */
export async function findOutsideFiles(
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<OutsideFile[]> {
  const root = await realPathOf(".", target, context);
  const sent = target.inputs.filter(({ kind }) => kind !== "login-key" && kind !== "pack");
  const found: OutsideFile[] = [];
  for (
    const inputs of Map.groupBy(sent, ({ key, approvedAs }) => `${key} ${approvedAs}`).values()
  ) {
    const { key, approvedAs: reference = "" } = inputs[0] ?? {};
    const real = await realPathOf(reference, target, context);
    if (!/(^|\/)\./.test(relative(root, real))) continue;
    // A link in another person's repository can get another target, so the target counts.
    const place = reference.startsWith("~")
      ? `~/${relative(homeDirectory(context), real)}`
      : isAbsolute(reference)
      ? real
      : relative(root, real);
    found.push({ line: `${real} (${key})`, entry: `${place} (${key})`, real, inputs });
  }
  return found;
}

/** The outside files that this computer has no approval for. */
export interface Unapproved {
  /** They need the user's answer. */
  readonly toAsk: readonly OutsideFile[];
  /** They worked with hakube 0.3.0, and give Git nothing new. So a warning is enough. */
  readonly toWarn: readonly OutsideFile[];
}

/** Reads what the user has approved on this computer. @returns undefined before its first render with such a list */
export async function readApprovals(
  files: Files,
  assetsDir: string,
): Promise<string[] | undefined> {
  const text = await new LocalFiles(files, assetsDir).readPrivate(localPaths.approvals);
  return text === undefined ? undefined : z.array(z.string()).catch([]).parse(parseJson(text));
}

/** Replaces the approvals of this computer. */
export async function writeApprovals(
  files: Files,
  assetsDir: string,
  outside: readonly OutsideFile[],
): Promise<void> {
  await new LocalFiles(files, assetsDir).write(
    localPaths.approvals,
    JSON.stringify(outside.map(({ entry }) => entry).sort()),
  );
}

/** Leaves out the files that the user has approved before. */
export async function findUnapproved(
  outside: readonly OutsideFile[],
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<Unapproved> {
  const { ports: { files, prompter }, environment } = context;
  const [toAsk, toWarn]: [OutsideFile[], OutsideFile[]] = [[], []];
  if (outside.length === 0) return { toAsk, toWarn };
  const approved = await readApprovals(files, target.assetsDir);
  const earlier = approved ? [] : await earlierApprovals(outside, target, context);
  const trees = new WorkTrees(files, environment);
  const isFromGit = await mayComeFromGit(files, join(target.assetsDir, assetPaths.manifest));
  for (const file of outside.filter(({ entry }) => !approved?.includes(entry))) {
    if (earlier.includes(file) && !isFromGit) continue;
    const isPublic = file.inputs.every(({ kind }) => kind === "certificates");
    const hasWorked = earlier.includes(file) ||
      !prompter.interactive && file.inputs.every(({ wasUnguarded }) => wasUnguarded);
    (isPublic || hasWorked && !await isNewToGit(file, target, trees, files) ? toWarn : toAsk).push(
      file,
    );
  }
  return { toAsk, toWarn };
}

/** Whether a render would show the readers of the repository something that they cannot read yet. */
async function isNewToGit(
  file: OutsideFile,
  { assetsDir, path }: RenderTarget,
  trees: WorkTrees,
  files: Files,
): Promise<boolean> {
  if (!await areAssetsInGit(trees, assetsDir)) return false;
  const [own, other] = [
    await findRepository(files, definitionDirectory(path)),
    await findRepository(files, dirname(file.real)),
  ];
  if (
    own?.top === other?.top && ["tracked", "untracked"].includes(await trees.stateOf(file.real))
  ) return false;
  return !await isInScripts(file, assetsDir, files);
}

/** Whether the assets have all that a render would copy of this file. Of a secret, it copies nothing. */
async function isInScripts(
  { inputs }: OutsideFile,
  directory: string,
  files: Files,
): Promise<boolean> {
  const texts = new Set(
    inputs.flatMap(({ copy }) => copy ? [new TextDecoder().decode(copy).replaceAll("\r", "")] : []),
  );
  // The walk follows no link, with which a commit could point at the file itself.
  for await (const { path, isFile } of walkTree(files, directory)) {
    if (!isFile || isPrivateAsset(path) || texts.size === 0) continue;
    const script = new TextDecoder().decode(await files.read(join(directory, path))).replaceAll(
      "\r",
      "",
    );
    for (const text of texts) if (script.includes(text)) texts.delete(text);
  }
  return texts.size === 0;
}

/** hakube 0.3.0 has kept its approvals in the manifest, and releases before it in no place. */
async function earlierApprovals(
  outside: readonly OutsideFile[],
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<readonly OutsideFile[]> {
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
