import assert from "node:assert/strict";
import { outputOf } from "../../support/run_program.ts";
import { temporaryDirectory } from "../../support/temporary_directory.ts";

const program = `
  import { runFiles } from "./scripts/test_run/run_files.ts";
  import { summarize } from "./scripts/test_run/test_result.ts";
  const run = await runFiles(...JSON.parse(Deno.args[0]));
  console.log(summarize({ ...run, skipped: new Map() }, true).lines.at(-1));`;

/** Runs files that pass, and one more. @returns the last line */
async function run(count: number, last: string, ...options: string[]) {
  await using directory = await temporaryDirectory();
  const files = [...Array(count).fill('Deno.test("good", () => {});'), last].map((text, index) => {
    Deno.writeTextFileSync(`${directory.path}/${index}_test.js`, text);
    return `${directory.path}/${index}_test.js`;
  });
  const output = await outputOf([
    Deno.execPath(),
    "eval",
    program,
    JSON.stringify([files, options]),
  ]);
  return output.trim().split("\n").at(-1) ?? "";
}

for (const count of [2, 40]) {
  Deno.test(`runFiles() loses no failure among ${count} other files`, async () => {
    const bad = 'Deno.test("bad", () => { throw new Error("bad"); });';
    assert.equal(await run(count, bad), `${count} passed, 1 failed`);
    assert.equal(await run(count, bad, "--filter=good"), `${count} passed, 0 failed`);
    assert.equal(
      await run(count, 'Deno.test.ignore("left out", () => {});'),
      `${count} passed, 1 failed`,
    );
    assert.match(await run(count, 'throw new Error("does not load");'), /, [1-9]\d* failed$/);
  });
}
