import { dirname, isAbsolute, join, relative } from "node:path";
import * as z from "zod";
import { LocalFiles } from "../../assets/local_files.ts";
import { localPaths } from "../../assets/local_paths.ts";
import { earlierApprovals } from "../../earlier/workspace/approvals.ts";
import { UsageError } from "../../errors.ts";
import { parseJson } from "../../formats/read_json.ts";
import { findRepository } from "../../git/repository.ts";
import { mayComeFromGit, WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import { assetPaths } from "../../spec/spec.ts";
import { definitionDirectory, homeDirectory, type WorkspaceContext } from "../context.ts";
import { type InputFile, isInScripts, realPathOf, type RenderTarget } from "./input_files.ts";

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
  /** Secret files that the assets from Git name already, so that `install` would send them without a render. */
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
  const { files, prompter } = context.ports;
  const [toAsk, toWarn]: [OutsideFile[], OutsideFile[]] = [[], []];
  if (outside.length === 0) return { toAsk, toWarn };
  const approved = await readApprovals(files, target.assetsDir);
  const earlier = approved ? [] : await earlierApprovals(outside, target, context);
  const isFromGit = await mayComeFromGit(files, join(target.assetsDir, assetPaths.manifest));
  for (const file of outside.filter(({ entry }) => !approved?.includes(entry))) {
    const { inputs } = file;
    if (earlier.includes(file) && !isFromGit) continue;
    if (inputs.every(({ kind }) => kind === "certificates")) continue;
    const hasWorked = earlier.includes(file) ||
      !prompter.interactive && inputs.every(({ wasUnguarded }) => wasUnguarded);
    if (hasWorked && inputs.every(({ copy }) => copy === undefined)) toWarn.push(file);
    else if (!hasWorked || !await isShared(file, target, context)) toAsk.push(file);
  }
  return { toAsk, toWarn };
}

/** Whether the readers of the repository or of the assets have this file anyway. */
async function isShared(
  file: OutsideFile,
  { assetsDir, path }: RenderTarget,
  context: WorkspaceContext,
): Promise<boolean> {
  const { ports: { files }, environment } = context;
  const trees = new WorkTrees(files, environment);
  const own = await findRepository(files, definitionDirectory(path));
  const isTracked = async ({ reference }: InputFile): Promise<boolean> => {
    const real = await realPathOf(reference, { path }, context);
    return await trees.stateOf(real) === "tracked" &&
      (await findRepository(files, dirname(real)))?.top === own?.top;
  };
  for (const input of file.inputs) {
    if (!await isTracked(input)) return await isInScripts(file, assetsDir, files);
  }
  return true;
}

/**
 * A review asks no questions, but people pass its output on.
 * @throws UsageError if that could show one of these files, which nobody has approved
 */
export async function assertShowsNoOutsideFile(
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<void> {
  const copied = (await findOutsideFiles(target, context)).filter(({ inputs }) =>
    inputs.some(({ copy }) => copy)
  );
  const lines: string[] = [];
  for (const file of (await findUnapproved(copied, target, context)).toAsk) {
    if (!await isShared(file, target, context)) lines.push(file.line);
  }
  if (lines.length === 0) return;
  throw new UsageError(
    "the output would show files that are hidden, or not in the definition's directory",
    [...lines, "if these files are not private, add --allow-outside-files"],
  );
}
