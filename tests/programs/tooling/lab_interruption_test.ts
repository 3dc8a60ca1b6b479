import assert from "node:assert/strict";
import { repositoryRoot } from "../../../scripts/repository_files.ts";

/** The program inherits the standard output of the tests, so that stream only ends when both have exited. */
const tests = `
  import { runChosen } from "./tests/lab/runner/run_chosen.ts";
  const args = ["60", "sh", "-c", "echo started; sleep 30; echo survived"];
  const attempt = () => new Deno.Command("timeout", { args }).spawn().status;
  await runChosen([{ name: "faults", tests: [{ id: "slow", what: "waits", attempt }] }], 1, console.log);
`;

for (const [signal, code] of [["SIGINT", 130], ["SIGTERM", 143]] as const) {
  Deno.test(`runChosen() ends the running program on ${signal}, and reports no result`, async () => {
    const child = new Deno.Command(Deno.execPath(), {
      args: ["eval", tests],
      cwd: repositoryRoot,
      stdout: "piped",
    }).spawn();
    let output = "";
    for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
      output += text;
      if (output.endsWith("started\n")) child.kill(signal);
    }
    assert.match(output, /slow: waits \.\.\.\nstarted\n$/);
    assert.equal((await child.status).code, code);
  });
}
