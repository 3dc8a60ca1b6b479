import assert from "node:assert/strict";
import { Administrator } from "../../cluster/administrator.ts";
import { HakubeProcess } from "../../cluster/hakube_process.ts";
import { addressOf, lab, masters } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import { assertHealthy, measureSeconds, onEach } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";

/** Tests kubectl through SSH. */
export const tunnelScenarios: readonly Scenario[] = [{
  id: "tunnel",
  title: "kubectl survives the loss of its master",
  what:
    "kubectl uses `hakube tunnel` through a jump host, and the master at its end loses power. This is done with " +
    "both SSH clients",
  cluster: oneWorkerCluster,
  run: loseMasters,
}];

async function loseMasters(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const before = admin.definition;
  await admin.redefine({ sshJumpHost: `ubuntu@${addressOf("w0")}` });
  for (const transport of ["ssh2", "openssh"]) {
    const command = ["tunnel", "--accept-new-host-keys", "--ssh-transport", transport];
    const tunnel = new HakubeProcess(admin.directory, command, undefined, await ownSsh(admin));
    const seconds = await loseMaster(admin, tunnel).finally(() => tunnel.kill("SIGTERM"));
    await tunnel.expectExitCode(0);
    addMetric(`kubectl works again, with ${transport}`, seconds);
    assert.ok(seconds <= 10, `${seconds} s`);
    await assertHealthy(admin, masters, 4);
  }
  await admin.define(before);
}

/** OpenSSH takes the login to a jump host only from its own configuration, and ignores HOME. */
async function ownSsh({ directory, key }: Administrator): Promise<Record<string, string>> {
  await Deno.mkdir(`${directory}/bin`, { recursive: true });
  await Deno.writeTextFile(
    `${directory}/ssh_config`,
    `IdentityFile ${key}\nStrictHostKeyChecking accept-new\nUserKnownHostsFile ${directory}/known_hosts\n`,
  );
  await Deno.writeTextFile(
    `${directory}/bin/ssh`,
    `#!/bin/sh\nexec /usr/bin/ssh -F ${directory}/ssh_config "$@"\n`,
    { mode: 0o755 },
  );
  // Deno makes no temporary files in a directory above a program that it may run.
  await Deno.mkdir(`${directory}/t`, { recursive: true });
  return { PATH: `${directory}/bin:${Deno.env.get("PATH")}`, TMPDIR: `${directory}/t` };
}

/** @returns the seconds from the order to cut the power until kubectl has an answer */
async function loseMaster(admin: Administrator, tunnel: HakubeProcess): Promise<number> {
  const works = () =>
    until(60, "kubectl through the tunnel", async () => {
      const { code, stderr } = await admin.kubectl(
        "--server=https://127.0.0.1:6443",
        "get",
        "nodes",
      );
      return code === 0 ? undefined : stderr;
    });
  await works();
  const master = tunnel.events.at(-1)?.master ?? "";
  const seconds = await measureSeconds(async () => {
    // The kernel of the host would close the connections of a killed machine, which a real one cannot do.
    await onEach(
      [master],
      `ip link set "$(ip -oneline address show to ${addressOf(master)} | cut -d' ' -f2)" down`,
    );
    await Promise.all([lab("kill", master), works()]);
  });
  assert.notEqual(tunnel.events.at(-1)?.master, master);
  await lab("start", master);
  return seconds;
}
