import { Buffer } from "node:buffer";
import { isAbsolute, join, relative } from "node:path";
import { expandDefinition } from "../../definition/expand_definition.ts";
import { parseDefinition } from "../../definition/parse_definition.ts";
import { blobId, type Commit, Commits, GitFailure } from "../../git/commits.ts";
import { findRepository, ifReadable } from "../../git/repository.ts";
import { mayComeFromGit } from "../../git/work_trees.ts";
import { isObject } from "../../json.ts";
import type { Files, Ports } from "../../ports.ts";
import type { History, Parts, PastChange } from "../../runs/history.ts";
import { assetPaths } from "../../spec/spec.ts";
import { isOfDefinition, writtenParts } from "./definition_parts.ts";

/** Where a copy of the files is. */
export interface CopyPlace {
  /** Of the definition. */
  readonly path: string;
  /** Of the assets. */
  readonly directory: string;
  readonly ports: Pick<Ports, "files" | "git">;
}

/** Which changes of the cluster a repository has. */
export interface ChangesInGit {
  /** The index of the last change that HEAD has had, or -1. Each change of the definition builds on all before it. */
  readonly lastInBranch: number;
  /** Whether any branch, tag or stash has a change. */
  readonly isKept: (change: PastChange) => boolean;
  /** Whether a change is known to be in a commit, also in one that was given up or that this clone lacks. */
  readonly wasCommitted: (change: PastChange) => boolean;
}

/** A commit, with the values of the definition if it has changed that. */
type Version = Commit & { readonly values?: Parts | undefined };

/** Each of them has to be parsed. */
const maxDefinitions = 100;

/** The IDs that Git gives to a file. Git can store it with other line endings, and it has nothing from standard input. */
export async function blobsOf(files: Files, path: string | undefined): Promise<string[]> {
  const content = path === undefined || path === "-" ? undefined : await files.read(path);
  if (content === undefined) return [];
  const plain = Buffer.from(content).toString("latin1").replaceAll("\r\n", "\n");
  return [...new Set([blobId(content), blobId(Buffer.from(plain, "latin1"))])];
}

/** A copy whose definition or manifest Git tracks. Paths start at the top of the work tree. */
export class CopyInGit {
  private constructor(
    readonly commits: Commits,
    /** undefined if Git tracks only the manifest. */
    readonly definition: string | undefined,
    /** undefined if they are outside of the work tree. */
    readonly assets: string | undefined,
  ) {}

  /** @returns undefined if Git has neither file */
  static async find({ path, directory, ports }: CopyPlace): Promise<CopyInGit | undefined> {
    const { files, git } = ports;
    const definition = path === "-" ? undefined : await ifReadable(files.realPath(path));
    const assets = await ifReadable(files.realPath(directory));
    for (const file of [definition, assets && join(assets, assetPaths.manifest)]) {
      if (!file || !await mayComeFromGit(files, file)) continue;
      const top = (await findRepository(files, join(file, "..")))?.top;
      if (top === undefined) continue;
      const inside = assets && relative(top, assets);
      return new CopyInGit(
        new Commits(git, top),
        file === definition ? relative(top, file) : undefined,
        inside && !inside.startsWith("..") && !isAbsolute(inside) ? inside : undefined,
      );
    }
    return undefined;
  }

  /** The commit that has the definition and the files that it names, as they are. hakube itself changes the assets. */
  async commit(): Promise<string | undefined> {
    if (this.definition === undefined) return undefined;
    return await this.commits.cleanHead(this.assets).catch((error: unknown) => {
      if (error instanceof GitFailure) return undefined;
      throw error;
    });
  }

  /** @throws GitFailure */
  async findChanges(history: History): Promise<ChangesInGit> {
    const paths = [assetPaths.manifest, this.definition ?? []].flat();
    const branch = await this.#withValues(await this.commits.list(["HEAD"], paths));
    const kept = idsIn(await this.commits.list(["--all"], paths));
    const known = idsIn(await this.commits.list(["--all", "--reflog"], paths));
    return {
      lastInBranch: findLastIn(branch, history),
      isKept: (change) => idsOf(change).some((id) => kept.has(id)),
      wasCommitted: (change) =>
        change.commit !== undefined || change.blobs.some((id) => known.has(id)),
    };
  }

  async #withValues(commits: readonly Commit[]): Promise<Version[]> {
    const { definition = "" } = this;
    const blobs = commits.map(({ files }) => files.find(({ path }) => path === definition)?.blob);
    const newest = new Set(blobs.flatMap((id) => id ?? []).slice(-maxDefinitions));
    const values = new Map(
      [...await this.commits.read([...newest])].map(([id, text]) => {
        const { value, problems } = parseDefinition(text, definition);
        const written = expandDefinition(value);
        const isValid = isObject(written) && problems.every(({ severity }) => severity !== "error");
        return [id, isValid ? writtenParts(written) : undefined];
      }),
    );
    return commits.map((commit, index) => ({ ...commit, values: values.get(blobs[index] ?? "") }));
  }
}

function idsOf({ commit, blobs }: PastChange): string[] {
  return [commit ?? [], blobs].flat();
}

function idsIn(commits: readonly Commit[]): Set<string> {
  return new Set(commits.flatMap(({ id, files }) => [id, ...files.map(({ blob }) => blob)]));
}

/**
 * A branch has a change if it has its commit, or its files, or a commit that sets the same values, as after a squash or a rebase.
 * Files and values count only in the order of the changes: if someone goes back to an old value, every old branch has had that too.
 */
function findLastIn(branch: readonly Version[], history: History): number {
  let [last, start] = [-1, 0];
  for (const [index, change] of history.changes.entries()) {
    const values = valuesAfter(history, index);
    const hasValues = ({ values: written }: Version): boolean | undefined =>
      written && values.every(([part, value]) => (written[part] ?? "") === value);
    const without = branch.findIndex((one, at) => at >= start && hasValues(one) === false);
    const found = branch.findIndex((one, at) =>
      one.id === change.commit ||
      at >= start && one.files.some(({ blob }) => change.blobs.includes(blob)) ||
      without >= 0 && at > without && hasValues(one)
    );
    if (found >= 0) [last, start] = [index, Math.max(start, found)];
  }
  return last;
}

/** The values that a change has given to the definition. */
function valuesAfter({ changes, parts }: History, index: number): (readonly [string, string])[] {
  const later = changes.slice(index + 1);
  return Object.keys(changes[index]?.before ?? {}).filter(isOfDefinition).map((part) => [
    part,
    later.find(({ before }) => part in before)?.before[part] ?? parts[part] ?? "",
  ]);
}
