import { repositoryRoot } from "../../../../scripts/repository_files.ts";
import { outputOf, runProgram } from "../../../support/run_program.ts";

/** A released version of hakube, which runs from a copy of its source. */
export class ReleasedHakube implements AsyncDisposable {
  readonly #remove = () => Deno.removeSync(this.directory, { recursive: true });

  private constructor(readonly directory: string) {
    // After Ctrl-C, the process exits without disposing anything.
    addEventListener("unload", this.#remove);
  }

  /** Takes the source from the history of this repository. @throws Error if the clone lacks the commit */
  static async fromCommit(commit: string): Promise<ReleasedHakube> {
    const git = ["git", "-C", repositoryRoot];
    if ((await runProgram([...git, "cat-file", "-e", `${commit}^{commit}`])).code !== 0) {
      throw new Error(`this clone does not have the release ${commit}: git fetch --unshallow`);
    }
    const release = new ReleasedHakube(await Deno.makeTempDir({ prefix: "hakube-release-" }));
    const cwd = release.directory;
    try {
      await outputOf([...git, "archive", `--output=${cwd}/source.tar`, commit]);
      await outputOf(["tar", "--extract", "--file=source.tar"], { cwd });
      // The lab's network does not reach a package registry.
      await outputOf([Deno.execPath(), "cache", "--quiet", "main.ts"], { cwd });
      return release;
    } catch (error) {
      await release[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The command line that runs it, with the same permissions as for users. */
  get command(): string[] {
    const options = ["--quiet", `--config=${this.directory}/deno.json`, "-P=hakube"];
    return [Deno.execPath(), "run", ...options, `${this.directory}/main.ts`];
  }

  /** Builds its binary. @returns the command line that runs that */
  async compile(): Promise<string[]> {
    await outputOf([Deno.execPath(), "task", "compile"], { cwd: this.directory });
    return [`${this.directory}/dist/hakube`];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    removeEventListener("unload", this.#remove);
    await Deno.remove(this.directory, { recursive: true });
  }
}
