import assert from "node:assert/strict";
import { exitCodes } from "../../../../src/errors.ts";
import { until } from "../../../support/until.ts";
import { expectSuccess } from "../../cluster/administrator.ts";
import { onMachine } from "../../cluster/lab.ts";
import type { TeamMember } from "./team_member.ts";

/**
 * One person's hakube is suspended in `reboot m0` until its lock has ended. It continues while a colleague's `reboot` has
 * drained w0. Both commands fail on purpose before they reboot, which saves time.
 */
export async function suspendCommand(sleeper: TeamMember, colleague: TeamMember): Promise<void> {
  const suspended = sleeper.hakube("reboot m0 --run", "touch /run/first; exit 1");
  await untilTrue("m0", "grep -q plan-reboot /run/hakube/current.json");
  await sleeper.kill("STOP");
  let second;
  try {
    await untilTrue("m0", "flock --nonblock /run/hakube/change.lock true");
    const wait = "touch /run/second; while [ -e /run/second ]; do sleep 1; done; exit 1";
    second = colleague.hakube("reboot w0 --run", wait);
    await untilTrue("w0", "test -e /run/second");
  } finally {
    await sleeper.kill("CONT");
  }
  const { code, stderr } = await suspended;
  await expectSuccess(onMachine("w0", "rm", "/run/second"));
  await second;
  assert.equal(code, exitCodes["check-failed"], stderr);
  assert.match(stderr, /another command is changing the cluster/);
  await expectSuccess(onMachine("m0", "test", "!", "-e", "/run/first"));
}

/** It asks on the machine itself, because a short script ends between two questions from outside. */
async function untilTrue(machine: string, condition: string): Promise<void> {
  await until(240, condition, async () => {
    const loop = `until ${condition} 2>/dev/null; do sleep 0.05; done`;
    const { code } = await onMachine(machine, "timeout", "60", "sh", "-c", loop);
    return code === 0 ? undefined : "not yet";
  });
}
