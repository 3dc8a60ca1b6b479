import assert from "node:assert/strict";
import { temporaryDirectory } from "../tests/support/temporary_directory.ts";
import { runParts, type TaskPart } from "./task_parts.ts";

Deno.test("runParts() runs the named parts in order, and stops at the first failure", async () => {
  await using directory = await temporaryDirectory();
  const log = `${directory.path}/log`;
  const part = (name: string, then = ""): TaskPart => ({
    name,
    what: "",
    env: { NAME: name },
    commands: [["sh", "-c", `printf %s "$NAME" >>"$0"; ${then}`, log]],
  });
  const parts = [
    part("a"),
    { ...part("b"), needs: "cargo" },
    part("c", "exit 3"),
    part("d", "kill -9 $$"),
  ];
  const run = async (...words: string[]) => {
    await Deno.writeTextFile(log, "");
    return [await runParts("task", parts, words), await Deno.readTextFile(log)];
  };
  assert.deepEqual(await run(), [3, "ac"]);
  assert.deepEqual(await run("b", "a"), [0, "ab"]);
  assert.deepEqual(await run("d"), [137, "d"]);
});
