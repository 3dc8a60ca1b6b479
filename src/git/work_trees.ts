/** This folder reads the files of Git, so that hakube works without that program. Only `commits.ts` runs it. */

import { basename, dirname, join } from "node:path";
import type { Files } from "../ports.ts";
import { type IgnoreRules, parseFilterRules, parseIgnoreRules } from "./ignore_rules.ts";
import { type GitFiles, ifReadable, readGitText, repositoryAt } from "./repository.ts";
import { trackedPaths } from "./tracked_paths.ts";

/** `git add -A` takes a file that is `tracked` or `untracked`. `outside`: it is in no work tree. `unknown`: the index cannot be read. */
export type GitState = "tracked" | "untracked" | "ignored" | "outside" | "unknown";

/** A directory in a work tree. */
interface GitDirectory {
  /** Of its path from the top. */
  readonly names: readonly string[];
  /** All paths of the work tree, in lower case, because some file systems ignore the case. */
  readonly tracked: ReadonlySet<string> | undefined;
  /** Like {@link rules}, for the files that pass through a filter such as git-crypt. */
  readonly filters: GitDirectory["rules"];
  /** The last one that matches decides. `depth` is that of the directory with its file. */
  readonly rules: readonly { readonly ignores: IgnoreRules; readonly depth: number }[];
  readonly isIgnored: boolean;
}

/** Says what Git would do with files. It reads each directory's rules once. */
export class WorkTrees {
  readonly #directories = new Map<string, GitDirectory | undefined>();
  readonly #realPaths = new Map<string, string | undefined>();

  /** @param environment finds the user's own rules */
  constructor(
    readonly files: Pick<Files, "read" | "stat" | "realPath">,
    readonly environment: (name: string) => string | undefined = () => undefined,
  ) {}

  async stateOf(path: string): Promise<GitState> {
    const directory = await this.#parentOf(path);
    if (directory === undefined) return "outside";
    const { tracked } = directory;
    const names = [...directory.names, basename(path)];
    const isSparse = names.some((_, depth) =>
      tracked?.has(`${names.slice(0, depth).join("/").toLowerCase()}/`)
    );
    if (tracked === undefined || isSparse) return "unknown";
    if (tracked.has(names.join("/").toLowerCase())) return "tracked";
    return isIgnored(directory, names, false) ? "ignored" : "untracked";
  }

  /** Whether Git ignores this file. If the index cannot be read, a rule that matches is enough. */
  async mayIgnore(path: string): Promise<boolean> {
    const directory = await this.#parentOf(path);
    return directory !== undefined && await this.stateOf(path) !== "tracked" &&
      isIgnored(directory, [...directory.names, basename(path)], false);
  }

  /** Whether Git stores something else than the content of this file. */
  async isFiltered(path: string): Promise<boolean> {
    const directory = await this.#parentOf(path);
    return directory !== undefined &&
      matches(directory.filters, [...directory.names, basename(path)], false);
  }

  async #parentOf(path: string): Promise<GitDirectory | undefined> {
    const parent = dirname(path);
    if (!this.#realPaths.has(parent)) {
      this.#realPaths.set(parent, await this.#realPath(parent));
    }
    const real = this.#realPaths.get(parent);
    return real === undefined ? undefined : await this.#directory(real);
  }

  /** Git still tracks the files of a deleted directory. */
  async #realPath(path: string): Promise<string | undefined> {
    const real = await ifReadable(this.files.realPath(path));
    if (real !== undefined || dirname(path) === path) return real;
    const parent = await this.#realPath(dirname(path));
    return parent && join(parent, basename(path));
  }

  async #directory(path: string): Promise<GitDirectory | undefined> {
    if (this.#directories.has(path)) return this.#directories.get(path);
    let directory = await this.#top(path) ?? await this.#belowParent(path);
    const file = join(path, ".gitignore");
    // Git does not follow a link with this name.
    if (directory && (await ifReadable(this.files.stat(file)))?.kind === "file") {
      directory = {
        ...directory,
        rules: [...directory.rules, ...await this.#rules(file, directory.names.length)],
      };
    }
    directory &&= {
      ...directory,
      filters: [
        ...directory.filters,
        ...await this.#filters(join(path, ".gitattributes"), directory.names.length),
      ],
    };
    this.#directories.set(path, directory);
    return directory;
  }

  async #belowParent(path: string): Promise<GitDirectory | undefined> {
    const parent = dirname(path) === path ? undefined : await this.#directory(dirname(path));
    if (parent === undefined) return undefined;
    const names = [...parent.names, basename(path)];
    return { ...parent, names, isIgnored: isIgnored(parent, names, true) };
  }

  async #top(path: string): Promise<GitDirectory | undefined> {
    const repository = await repositoryAt(this.files, path);
    if (repository === undefined) return undefined;
    const { own, common } = repository;
    const config = await readGitText(this.files, join(common, "config"));
    const paths = await trackedPaths(
      this.files,
      own,
      /objectformat *= *sha256/i.test(config) ? 32 : 20,
    );
    const rules = [
      ...await this.#userRules(config),
      ...await this.#rules(join(common, "info/exclude"), 0),
    ];
    return {
      names: [],
      filters: await this.#filters(join(common, "info/attributes"), 0),
      tracked: paths && new Set(paths.map((one) => one.toLowerCase())),
      rules,
      isIgnored: false,
    };
  }

  /** @param config of the repository */
  async #userRules(config: string): Promise<GitDirectory["rules"]> {
    const home = this.environment("HOME");
    if (!home) return [];
    const directory = join(this.environment("XDG_CONFIG_HOME") || join(home, ".config"), "git");
    const texts = [
      config,
      await readGitText(this.files, join(home, ".gitconfig")),
      await readGitText(this.files, join(directory, "config")),
    ];
    const named = /^[ \t]*excludesfile *= *"?([^"\r\n]+)/im.exec(texts.join("\n"))?.[1];
    return await this.#rules(
      named?.trim().replace(/^~/, () => home) ?? join(directory, "ignore"),
      0,
    );
  }

  async #filters(file: string, depth: number): Promise<GitDirectory["rules"]> {
    if ((await ifReadable(this.files.stat(file)))?.kind !== "file") return [];
    return [{ ignores: parseFilterRules(await readGitText(this.files, file)), depth }];
  }

  async #rules(file: string, depth: number): Promise<GitDirectory["rules"]> {
    return [{ ignores: parseIgnoreRules(await readGitText(this.files, file)), depth }];
  }
}

/** No rule can bring back a file whose directory is ignored. */
function isIgnored(parent: GitDirectory, names: readonly string[], isDirectory: boolean): boolean {
  if (parent.isIgnored || names.at(-1) === ".git") return true;
  return matches(parent.rules, names, isDirectory);
}

function matches(
  rules: GitDirectory["rules"],
  names: readonly string[],
  isDirectory: boolean,
): boolean {
  return rules.map(({ ignores, depth }) => ignores(names.slice(depth), isDirectory))
    .findLast((verdict) => verdict !== undefined) ?? false;
}

/** Whether someone who can push may have written this file. */
export async function mayComeFromGit(files: GitFiles, path: string): Promise<boolean> {
  return ["tracked", "unknown"].includes(await new WorkTrees(files).stateOf(path));
}
