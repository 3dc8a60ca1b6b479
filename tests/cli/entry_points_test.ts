import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { hakubeCommand } from "../../scripts/hakube_command.ts";
import { temporaryDirectory } from "../support/temporary_directory.ts";
import { runProgram } from "../support/run_program.ts";

/** What happens before the command line is parsed: in the npm package's command, and in `main.ts`. */

Deno.test("the variables for debugging the YAML library print nothing", async () => {
  const { code, stdout, stderr } = await runProgram([...hakubeCommand(), "validate", "-"], {
    stdin: "clusterName: marker\nmasters: [10.88.0.10]\n",
    env: { LOG_TOKENS: "1", LOG_STREAM: "1" },
  });
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stdout, /clusterName/);
});

Deno.test("hakube suggests npm pack if npm has only made a link to the clone", async () => {
  await using directory = await temporaryDirectory();
  const [clone, link] = [`${directory.path}/hakube`, `${directory.path}/command`];
  await Deno.mkdir(`${clone}/scripts/package`, { recursive: true });
  const command = fileURLToPath(new URL("../../scripts/package/hakube", import.meta.url));
  await Deno.copyFile(command, `${clone}/scripts/package/hakube`);
  await Deno.symlink(`${clone}/scripts/package/hakube`, link);
  const { code, stderr } = await runProgram([link, "version"]);
  assert.equal(code, 1);
  assert.match(stderr, /^error: npm made a link to .*run: npm pack\n.*: \.\/hakube-\*\.tgz\n$/s);
});
