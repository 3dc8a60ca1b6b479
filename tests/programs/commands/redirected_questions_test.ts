// needs: script, setsid (util-linux)
import assert from "node:assert/strict";
import { exitCodes } from "../../../src/errors.ts";
import { changingCommands } from "../../support/in_process/changing_commands.ts";
import { outputOf } from "../../support/run_program.ts";
import { temporaryDirectory } from "../../support/temporary_directory.ts";
import { TerminalProcess } from "../../support/terminal_process.ts";

const deno = `"${Deno.execPath()}" run -A --quiet --no-check`;
const hakube =
  `${deno} --config "${import.meta.dirname}/../../../deno.json" "${import.meta.dirname}/ask_every_command.ts"`;

for (
  const line of [
    "HAKUBE 2>&1 | tee log",
    "HAKUBE 2>log",
    "HAKUBE </dev/null >log 2>&1",
    "yes | HAKUBE 2>&1 | tee log",
  ]
) {
  Deno.test(`every command shows its plan once in the terminal, and waits for the answer: ${line}`, async () => {
    await using directory = await temporaryDirectory();
    await using shell = TerminalProcess.start(["sh", "-c", line.replace("HAKUBE", hakube)], {
      cwd: directory.path,
      env: Deno.env.toObject(),
      window: { columns: 200, rows: 50 },
    });
    for (const { line, question } of changingCommands) {
      const plan = await shell.until(question);
      const starts = plan.match(line === "cancel" ? /m0: /g : /^ {2}1\. \w/gm);
      assert.equal(starts?.length, 1, `${line}\n${plan}`);
      await shell.type("n\r");
      await shell.until("✔");
      await shell.until("\n");
    }
    await shell.end();
    assert.deepEqual(
      JSON.parse(await Deno.readTextFile(`${directory.path}/results.json`)),
      changingCommands.map(({ line }) => ({ line, code: exitCodes.interrupted, runs: [] })),
    );
  });
}

Deno.test("without a terminal, every command stops with 2, whatever its input says", async () => {
  await using directory = await temporaryDirectory();
  await outputOf(["setsid", "--wait", "sh", "-c", `yes | nohup ${hakube} 2>&1 | cat >log`], {
    cwd: directory.path,
  });
  assert.deepEqual(
    JSON.parse(await Deno.readTextFile(`${directory.path}/results.json`)),
    changingCommands.map(({ line }) => ({ line, code: exitCodes.usage, runs: [] })),
  );
});
