import assert from "node:assert/strict";
import { join } from "node:path";
import { findCodeBlocks } from "../../../../scripts/command_lines/code_blocks.ts";
import { repositoryRoot } from "../../../../scripts/repository_files.ts";
import { hakubeVersion } from "../../../../src/version.ts";
import { outputOf, runProgram } from "../../../support/run_program.ts";
import { cloneRepository } from "../../../support/clone_repository.ts";
import { temporaryDirectory } from "../../../support/temporary_directory.ts";

Deno.test("the README's commands install hakube into the home directory, without warnings", async () => {
  const readme = await Deno.readTextFile(join(repositoryRoot, "README.md"));
  const { lines } =
    findCodeBlocks(readme).find(({ lines }) => lines[0]?.startsWith("npm install")) ??
      assert.fail("the README has no npm install");
  await using home = await temporaryDirectory();
  const clone = join(home.path, "clone");
  await cloneRepository(clone);
  // With another home directory, npm would lose its registry and its cache.
  const setting = async (name: string) => (await outputOf(["npm", "config", "get", name])).trim();
  const env = {
    HOME: home.path,
    npm_config_userconfig: await setting("userconfig"),
    npm_config_cache: await setting("cache"),
  };
  const script = ["sh", "-e", "-c", lines.join("\n")];
  const { code, stdout, stderr } = await runProgram(script, { cwd: clone, env });
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stderr, /EBADENGINE/);
  assert.ok(stdout.includes(`hakube ${hakubeVersion} `), stdout);

  await Deno.remove(clone, { recursive: true });
  const hakube = join(home.path, ".local/bin/hakube");
  assert.equal(await outputOf([hakube, "--version"]), `${hakubeVersion}\n`);
});
