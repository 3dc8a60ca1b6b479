import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { exitCodes } from "../../../../src/errors.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addMachines, addressOf, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { readSecret } from "./stored_secrets.ts";
import { suspendCommand } from "./suspended_command.ts";
import { cloneOrigin, pushAll, type TeamMember, teamMember } from "./team_member.ts";

/** Tests a cluster that two people share through Git. */
export const teamScenarios: readonly Scenario[] = [{
  id: "team",
  title: "Share a cluster through Git",
  what:
    "One person installs a master and pushes. A second one clones, and with only their own age identity and SSH key " +
    "adds a worker, replaces the encryption key and pushes. `apply` of the first one refuses before `git pull`, and " +
    "works afterwards. No commit has a plain key. Of two changes that start together, one exits with 7, and then with 4. " +
    "A killed `apply` leaves no lock. A command that was suspended until its lock ended exits with 7",
  run: shareCluster,
}];

async function shareCluster(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  const [first, second] = [
    await teamMember(`${admin.directory}/first`),
    await teamMember(`${admin.directory}/second`),
  ];
  await first.shell(`git init -q --bare ../../origin; ${cloneOrigin}; cp -p ../../key ..`);
  const recipients = [first.recipient, second.recipient];
  const masters = [{ nodeName: "m0", privateIP: addressOf("m0"), schedulable: true }];
  await Deno.writeTextFile(
    first.definition,
    stringify({ ...admin.definition, masters, sshLoginKey: "../key", recipients }),
  );
  for (
    const line of [
      "render",
      "install --accept-new-host-keys",
      "kubeconfig --output ../../kubeconfig",
    ]
  ) {
    await expectSuccess(first.hakube(line));
  }
  await expectSuccess(
    admin.kubectl("create", "secret", "generic", "old", "--from-literal=key=old"),
  );
  await first.shell(pushAll);

  // Each person's own SSH key opens only the machine that this person installs.
  await second.shell(`${cloneOrigin}; ssh-keygen -q -t ed25519 -N '' -f ../key`);
  await expectSuccess(second.hakube("ssh m0 -- true"));
  await addMachines(`${admin.directory}/second/key.pub`, ["w0"]);
  const workers = [{ nodeName: "w0", privateIP: addressOf("w0") }];
  await Deno.writeTextFile(
    second.definition,
    stringify({ ...parse(await Deno.readTextFile(second.definition)), workers }),
  );
  const measure = async (name: string, line: string) =>
    addMetric(name, await measureSeconds(() => expectSuccess(second.hakube(line))));
  await measure("worker added", "apply --render --yes --accept-new-host-keys");
  await measure("key replaced", "rotate encryption-key --yes");
  await second.shell(pushAll);

  const refused = await first.hakube("apply --yes");
  assert.equal(refused.code, exitCodes.assets, refused.stderr);
  assert.match(refused.stderr, /old copy.*encryption key\n {2}hint: .*git pull\n/);
  await first.shell("git pull -q");
  for (const line of ["apply --yes", "ssh w0 -- true"]) await expectSuccess(first.hakube(line));
  assert.equal(await admin.findNodeProblem(2), undefined);
  assert.equal(await readSecret(admin, "old", "key"), "old");
  assert.equal(await first.shell("git status --short assets/secrets.age"), "");
  const history = await first.shell("git log --patch");
  assert.ok(!/^\+-----BEGIN [A-Z ]*PRIVATE KEY|AGE-SECRET-KEY-1/m.test(history));
  const keys = (await first.shell("cat assets/pki/kubernetes/encryption.key*")).match(/\S{44}/g);
  assert.deepEqual(keys?.map((key) => history.includes(key)), [false, false]);
  await changeTogether([first, second]);
  await suspendCommand(first, second);
}

/** Each person changes another setting of the kubelets, in the same second. */
async function changeTogether(members: readonly [TeamMember, TeamMember]): Promise<void> {
  const settings = [{ maxPods: 90 }, { containerLogMaxFiles: 7 }];
  for (const [index, member] of members.entries()) {
    const definition = parse(await Deno.readTextFile(member.definition));
    Object.assign(definition.kubeadm.kubeletConfiguration, settings[index]);
    await Deno.writeTextFile(member.definition, stringify(definition));
    await expectSuccess(member.hakube("render"));
  }
  const results = await Promise.all(members.map((member) => member.hakube("apply --yes")));
  const codes = results.map(({ code }) => code);
  assert.deepEqual(codes.toSorted(), [0, exitCodes["check-failed"]], JSON.stringify(results));
  const [winner, loser] = codes[0] === 0 ? members : [members[1], members[0]];
  const [name = ""] = Object.keys(settings[codes.indexOf(0)] ?? {});
  const refused = await loser.hakube("apply --yes");
  assert.equal(refused.code, exitCodes.assets, refused.stderr);
  assert.match(refused.stderr, new RegExp(`has changed kubeadm.kubeletConfiguration.${name}, on`));
  await expectSuccess(onMachine("w0", "grep", `^${name}: `, "/var/lib/kubelet/config.yaml"));

  const killed = winner.hakube("install --yes");
  await until(120, "the lock", async () => {
    const { code } = await onMachine(
      "m0",
      "flock",
      "--nonblock",
      "/run/hakube/change.lock",
      "true",
    );
    return code === 1 ? undefined : "it is free";
  });
  await winner.kill();
  assert.notEqual((await killed).code, 0);
  await expectSuccess(winner.hakube("install --yes"));
}
