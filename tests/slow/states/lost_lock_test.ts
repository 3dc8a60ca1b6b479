import {
  assertStopsAfter,
  assertWaitsBeforeEachRun,
  lockingCommands,
} from "../../support/in_process/ended_lock.ts";

/** A command that stops has to begin anew for each place, so only `../nightly/every_lost_lock_test.ts` tries all of them. */

for (const command of lockingCommands) {
  Deno.test(`${command.line}: no run starts without the lock, or after a colleague's change`, async () => {
    const count = await assertWaitsBeforeEachRun(command);
    await assertStopsAfter(command, Math.floor(count / 2), "has changed the cluster");
    await assertStopsAfter(command, count - 1, "is changing the cluster");
  });
}
