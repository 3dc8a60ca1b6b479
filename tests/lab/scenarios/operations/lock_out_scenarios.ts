import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { onMachine } from "../../cluster/lab.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { twoNodeCluster } from "./cluster_shapes.ts";
import { applyDefinition, now, untilHealthyStatus } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";

/** Tests changes after which nobody could log in. */
export const lockOutScenarios: readonly Scenario[] = [{
  id: "lock-out",
  title: "Changes that block new logins",
  what:
    "A file for sshd, a file for sudo, and a hook with a firewall rule each reach one node, which undoes them without help",
  cluster: twoNodeCluster,
  run: lockOut,
}];

const changes: Record<string, [text: string, keys: object]> = {
  sshd: ["AllowGroups admins", {
    host: { files: { "/etc/ssh/sshd_config.d/10-site.conf": "./harmful" } },
  }],
  sudo: ["ubuntu ALL=(ALL) !ALL", {
    host: { files: { "/etc/sudoers.d/zz-site": { source: "./harmful", mode: "0440" } } },
  }],
  firewall: ["iptables --insert INPUT --protocol tcp --dport 22 --syn --jump DROP", {
    hooks: { preinstall: "./harmful" },
  }],
};

async function lockOut(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const { definition } = admin;
  const journal = () => expectSuccess(onMachine("m0", "cat", "/var/lib/hakube/journal.jsonl"));
  const before = await journal();
  for (const [name, [text, keys]] of Object.entries(changes)) {
    await Deno.writeTextFile(`${admin.directory}/harmful`, `${text}\n`);
    const start = now();
    const { code, stdout, stderr } = await applyDefinition(admin, { ...definition, ...keys });
    addMetric(`${name} undone`, now() - start);
    assert.equal(code, 6, stderr);
    assert.match(stdout + stderr, /could not log in again/);
    assert.equal(await journal(), before);
    await admin.succeed("ssh", "w0", "--", "sudo", "-n", "true");
  }
  await expectSuccess(applyDefinition(admin, definition));
  await untilHealthyStatus(admin, 60);
}
