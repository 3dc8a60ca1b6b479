// needs: script
import assert from "node:assert/strict";
import { exitCodes } from "../../../src/errors.ts";
import { changingCommands } from "../../support/in_process/changing_commands.ts";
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
  Deno.test(`every command shows its plan in the terminal, and waits for the answer: ${line}`, async () => {
    await using directory = await temporaryDirectory();
    await using shell = TerminalProcess.start(["sh", "-c", line.replace("HAKUBE", hakube)], {
      cwd: directory.path,
      env: Deno.env.toObject(),
      window: { columns: 200, rows: 50 },
    });
    for (const { line, question } of changingCommands) {
      const plan = await shell.until(question);
      assert.match(plan, line === "cancel" ? /m0: / : /^ {2}1\. \w/m, line);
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

Deno.test("nobody watches a job in the background, one of nohup, or one whose outputs a program reads", async () => {
  await using directory = await temporaryDirectory();
  await Deno.writeTextFile(
    `${directory.path}/look.ts`,
    `import { isUnattended } from "${import.meta.dirname}/../../../src/adapters/unattended.ts";
    Deno.writeTextFileSync("seen", isUnattended() + " ", { append: true });`,
  );
  const look = `${deno} --no-config look.ts </dev/null`;
  const lines = [
    `${look} 2>&1 | cat`,
    `${look} 2>log | cat`,
    `nohup ${look} >log 2>&1`,
    `${look} >log 2>&1 & wait`,
    `{ ${look} 2>&3 | cat; } 3>&1 | cat`,
  ];
  await using shell = TerminalProcess.start(["bash", "-mc", lines.join("\n")], {
    cwd: directory.path,
    env: Deno.env.toObject(),
  });
  await shell.end();
  assert.equal(await Deno.readTextFile(`${directory.path}/seen`), "false false true true true ");
});
