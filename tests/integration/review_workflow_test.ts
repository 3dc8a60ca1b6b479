import assert from "node:assert/strict";
import { join } from "node:path";
import { parse } from "yaml";
import { findCodeBlocks } from "../../scripts/command_lines/code_blocks.ts";
import { hakubeCommand } from "../../scripts/hakube_command.ts";
import { repositoryRoot } from "../../scripts/repository_files.ts";
import { quoteForShell } from "../../src/quote_for_shell.ts";
import { outputOf, runProgram } from "../run_program.ts";

/** Runs the review jobs of docs/ci.md in a clone with a changed definition. */

const page = await Deno.readTextFile(`${repositoryRoot}docs/ci.md`);
const [github, gitlab] = findCodeBlocks(page).map(({ lines }) => lines.join("\n"))
  .filter((text) => /^(?: {2})?review:$/m.test(text)).map((text) => parse(text));
const steps: readonly { readonly name?: string; readonly run?: string }[] =
  github.jobs.review.steps;

/** The commands of each job, without those that build hakube. */
const jobs: Readonly<Record<string, string>> = {
  GitHub: steps.filter(({ name }) => name !== "Build hakube").map(({ run = "" }) => run).join("\n"),
  GitLab: gitlab.review.script.join("\n"),
};

/** A repository with the definition and the assets that Git accepts, and a clone of it. */
class Repository implements AsyncDisposable {
  private constructor(readonly directory: string) {}

  static async make(): Promise<Repository> {
    const repository = new Repository(await Deno.makeTempDir());
    const { directory } = repository;
    await Deno.mkdir(join(directory, "bin"));
    const command = hakubeCommand().map(quoteForShell).join(" ");
    await Deno.writeTextFile(join(directory, "bin/hakube"), `#!/bin/sh\nexec ${command} "$@"\n`, {
      mode: 0o755,
    });
    await repository.run(`
      mkdir main && cd main && git init --quiet
      hakube init --quiet --masters 10.0.0.11-13 --workers 10.0.1.1-2 --address 10.0.0.10 \\
        --kubernetes-version 1.36.4
      hakube render --quiet
      git add --all && git -c user.name=a -c user.email=a@b.example commit --quiet --message=cluster
      git clone --quiet . ../clone
    `);
    return repository;
  }

  /** Runs commands as the CI systems do: the first failure ends them. */
  async run(script: string, cwd = this.directory): Promise<string> {
    const env = {
      PATH: `${join(this.directory, "bin")}:${Deno.env.get("PATH")}`,
      GITHUB_STEP_SUMMARY: join(this.directory, "summary.md"),
    };
    return await outputOf(["bash", "-eo", "pipefail", "-c", script], { cwd, env });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.directory, { recursive: true });
  }
}

Deno.test("the review jobs of the CI guide work in a clone without private keys", async (t) => {
  await using repository = await Repository.make();
  const { directory } = repository;
  const clone = join(directory, "clone");
  const changes = () => Deno.readTextFile(join(clone, "changes.diff"));
  const keys = await runProgram(["grep", "-rl", "PRIVATE KEY", join(clone, "assets/pki")]);
  assert.equal(keys.stdout, "");
  for (const [name, job] of Object.entries(jobs)) {
    await t.step(name, async () => {
      await repository.run("git checkout --quiet .", clone);
      await repository.run(job, clone);
      assert.match(await changes(), /^no changes: assets is up to date$/m);
      await repository.run("sed -i s/1.36.4/1.37.2/ cluster.json", clone);
      await repository.run(job, clone);
      assert.match(await changes(), /^compared only the boot scripts, because assets contains no/m);
      assert.equal((await changes()).match(/^\+\+\+ /gm)?.length, 1);
      await assert.rejects(repository.run("echo '{' >cluster.json\n" + job, clone), /exit code 3/);
    });
  }
  const summary = await Deno.readTextFile(join(directory, "summary.md"));
  assert.match(summary, /^The boot scripts do not change\.$/m);
  assert.match(summary, /^ {4}\+readonly kubernetes_version=1\.37\.2 /m);
});
