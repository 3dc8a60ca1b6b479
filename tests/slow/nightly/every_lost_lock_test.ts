import {
  assertStopsAfter,
  assertWaitsBeforeEachRun,
  lockingCommands,
} from "../../support/in_process/ended_lock.ts";

for (const command of lockingCommands) {
  Deno.test(`${command.line}: the lock ends before each run, and a colleague's change stops it there`, async () => {
    const count = await assertWaitsBeforeEachRun(command);
    for (let done = 0; done < count; done++) {
      await assertStopsAfter(command, done, "is changing the cluster");
      await assertStopsAfter(command, done, "has changed the cluster");
    }
  });
}
