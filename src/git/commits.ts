import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { basename } from "node:path";
import type { Git } from "../ports.ts";

/** The ID that Git gives to a file with this content. */
export function blobId(content: Uint8Array): string {
  return createHash("sha1").update(`blob ${content.length}\0`).update(content).digest("hex");
}

/** Git has given no answer. The message has its reason. */
export class GitFailure extends Error {}

export interface Commit {
  readonly id: string;
  /** The files that it has changed, of those that were asked for. */
  readonly files: readonly { readonly path: string; readonly blob: string }[];
}

/** More would take long in a huge repository. */
const maxCommits = 20_000;

/** Asks the program `git` about one work tree. Each method can throw a {@link GitFailure}. */
export class Commits {
  /** @param top of the work tree. In a directory below it, Git could take committed files for a repository, and obey them */
  constructor(readonly git: Git, readonly top: string) {}

  /**
   * Lists commits, with parents before their children.
   * @param revisions as for `git rev-list`
   * @param paths of files. Files with the same name in other directories count too, because people move directories
   */
  async list(revisions: readonly string[], paths: readonly string[]): Promise<Commit[]> {
    const order = ["--topo-order", "--reverse", `--max-count=${maxCommits}`];
    // A new repository has no HEAD yet.
    const ids = await this.#text(["rev-list", "--ignore-missing", ...order, ...revisions, "--"]);
    const patterns = paths.map((path) =>
      `:(glob)**/${basename(path).replaceAll(/[*?[\\]/g, "\\$&")}`
    );
    const options = ["--stdin", "--root", "-r", "-m", "-z", "--no-renames", "--diff-filter=d"];
    const changes = await this.#text(["diff-tree", ...options, "--", ...patterns], ids);
    const files = new Map(
      ids.split("\n").filter(Boolean).map((id) => [id, [] as Commit["files"][number][]]),
    );
    let current = "";
    // The ID of a commit, and then for each file ":MODE MODE OLD NEW STATUS" and its path.
    const entries = /:\d+ \d+ \w+ (\w+) \w+\0([^\0]*)\0|(\w+)\0/g;
    for (const [, blob = "", path = "", id] of changes.matchAll(entries)) {
      if (id === undefined) files.get(current)?.push({ path, blob });
      else current = id;
    }
    return [...files].map(([id, files]) => ({ id, files }));
  }

  /** @returns the text of each of these files, by its ID */
  async read(blobs: readonly string[]): Promise<Map<string, string>> {
    const input = blobs.map((id) => `${id}\n`).join("");
    const output = await this.#run(["cat-file", "--batch"], input);
    const texts = new Map<string, string>();
    // Each file is the line "ID TYPE SIZE", its content and a line feed. A missing one has only a line without a size.
    for (let start = 0; output.includes("\n", start);) {
      const end = output.indexOf("\n", start);
      const [id = "", , size] = output.toString("utf8", start, end).split(" ");
      start = end + 1;
      if (size === undefined) continue;
      texts.set(id, output.toString("utf8", start, start + Number(size)));
      start += Number(size) + 1;
    }
    return texts;
  }

  /** @returns the ID of HEAD; undefined if a tracked file differs from it, except in this directory */
  async cleanHead(except: string | undefined): Promise<string | undefined> {
    const paths = except === undefined ? [] : [`:(exclude,literal)${except}`];
    const status = ["status", "--porcelain", "--untracked-files=no", "--", ".", ...paths];
    return await this.#text(status) === "" ? await this.#head() : undefined;
  }

  /** Whether the clone lacks old commits, as after `git clone --depth`. */
  async isShallow(): Promise<boolean> {
    return (await this.#text(["rev-parse", "--is-shallow-repository"])).trim() === "true";
  }

  /** Fetches the commits before HEAD that a shallow clone lacks. It moves no branch. */
  async fetchHistory(): Promise<void> {
    const remotes = (await this.#text(["remote"])).split("\n");
    const remote = remotes.find((name) => name === "origin") ?? remotes[0] ?? "";
    const options = ["--quiet", "--unshallow", "--no-tags", "--no-recurse-submodules"];
    // HEAD itself may be a commit that only this clone has. The oldest ones have come from the remote.
    const oldest = await this.#text(["rev-list", "--max-parents=0", "HEAD", "--"]);
    await this.#run(["fetch", ...options, "--", remote, ...oldest.trim().split("\n")]);
  }

  async #head(): Promise<string> {
    return (await this.#text(["rev-parse", "--verify", "HEAD"])).trim();
  }

  async #text(args: readonly string[], input?: string): Promise<string> {
    return (await this.#run(args, input)).toString();
  }

  async #run(args: readonly string[], input?: string): Promise<Buffer> {
    const result = await this.git.run(this.top, args, input);
    if ("failure" in result) throw new GitFailure(result.failure);
    return Buffer.from(result.output);
  }
}
