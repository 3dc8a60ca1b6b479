import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { upgradeSnapshotDirectory } from "../../../../src/snapshots/upgrade_snapshots.ts";
import { until } from "../../../support/until.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, onMachine } from "../../cluster/lab.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { oldRelease } from "./old_release.ts";
import { measureSeconds } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";
import { cloneOrigin, pushAll, type TeamMember, teamMember } from "./team_member.ts";
import { nodesWith } from "./versions_in_use.ts";

/** Tests the upgrade of a cluster that is one machine, and its way back. */
export const singleNodeScenarios: readonly Scenario[] = [{
  id: "single-node",
  title: "Upgrade a single node from a CI job, and take that back from another clone",
  what:
    "A job upgrades the only node by a minor release with --override-budgets, and its workspace is deleted. A " +
    "person takes the upgrade back with the master's snapshot, and the plan names a volume that has moved. containerd " +
    "keeps its revision, until the definition names a newer one",
  build: [oldRelease.kubernetesVersion],
  run: upgradeAndGoBack,
}];

const guardedApplication = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: pause, image: "registry.k8s.io/pause:3.10.2" }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
`;

async function upgradeAndGoBack(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  const person = await teamMember(`${admin.directory}/person`);
  const job = await teamMember(`${admin.directory}/job`);
  await install(admin, person, job.recipient);
  const measure = async (name: string, member: TeamMember, line: string): Promise<string> => {
    let said = "";
    const run = async (): Promise<void> => {
      const { code, stderr } = await member.hakube(line);
      assert.equal(code, 0, said = stderr);
    };
    addMetric(name, await measureSeconds(run));
    return said;
  };

  await job.shell(cloneOrigin);
  await redefine(job, { kubernetesVersion: defaultKubernetes });
  const refused = await job.hakube("apply --render --yes");
  assert.equal(refused.code, 2, refused.stderr);
  assert.match(refused.stderr, /cannot keep these PodDisruptionBudgets: default\/web\n/);
  const upgrade = await measure("upgrade", job, "apply --render --yes --override-budgets");
  assert.match(upgrade, /No other node takes the pods of m0[^]*default\/web cannot be kept/);
  await job.shell(`${pushAll}; rm -r ../cluster`);
  await assertState(admin, defaultKubernetes, "3");
  await expectSuccess(admin.kubectl("delete", "volumeattachment", "old"));
  await attach(admin, "new", "other");

  await person.shell("git pull -q");
  await assertKeptOnMaster(person);
  const rollback = await measure("rollback", person, "rollback --confirm lab");
  assert.match(
    rollback,
    /with the snapshot m0:[^]*disk: on other, but in the snapshot on gone \(old\)/,
  );
  await assertState(admin, oldRelease.kubernetesVersion, "3");
  assert.equal(
    await expectSuccess(
      admin.kubectl("get", "volumeattachments", "--output=jsonpath={..metadata.name}"),
    ),
    "old",
  );
  assert.equal(await expectSuccess(onMachine("m0", "ls", upgradeSnapshotDirectory)), "");

  await redefine(person, { containerdVersion: "2.4.2-4" });
  assert.match(
    await measure("new revision", person, "apply --render --yes --override-budgets"),
    /m0: containerd 2\.4\.2-3 → 2\.4\.2-4/,
  );
  await assertState(admin, oldRelease.kubernetesVersion, "4");
  assert.match((await person.hakube("status")).stdout, /^m0 .* 2\.4\.2-4 /m);
}

async function install(
  admin: Administrator,
  person: TeamMember,
  jobRecipient: string,
): Promise<void> {
  await person.shell(`git init -q --bare ../../origin; ${cloneOrigin}; cp -p ../../key ..`);
  await Deno.writeTextFile(person.definition, stringify(admin.definition));
  await redefine(person, {
    ...oldRelease,
    containerdVersion: "2.4.2",
    masters: [{ nodeName: "m0", privateIP: addressOf("m0"), schedulable: true }],
    sshLoginKey: "../key",
    recipients: [person.recipient, jobRecipient],
  });
  for (
    const line of [
      "render",
      "install --accept-new-host-keys",
      "kubeconfig --output ../../kubeconfig",
    ]
  ) {
    await expectSuccess(person.hakube(line));
  }
  await person.shell(pushAll);
  // The lab's older revisions are empty packages. So the node looks as if it was installed before the newest one came.
  const older = "/^Package: containerd.io$/,/^$/s/^Version: .*/Version: 2.4.2-3~site/";
  await expectSuccess(onMachine("m0", "sed", "--in-place", older, "/var/lib/dpkg/status"));
  await admin.apply(guardedApplication);
  await attach(admin, "old", "gone");
  await assertState(admin, oldRelease.kubernetesVersion, "3");
}

async function redefine({ definition }: TeamMember, changes: object): Promise<void> {
  await Deno.writeTextFile(
    definition,
    stringify({ ...parse(await Deno.readTextFile(definition)), ...changes }),
  );
}

/** The lab has no storage driver, so this does what its attacher would do. */
async function attach(admin: Administrator, name: string, nodeName: string): Promise<void> {
  await admin.apply(JSON.stringify({
    apiVersion: "storage.k8s.io/v1",
    kind: "VolumeAttachment",
    metadata: { name },
    spec: { attacher: "csi.example", nodeName, source: { persistentVolumeName: "disk" } },
  }));
  const patch = '--patch={"status":{"attached":true}}';
  await expectSuccess(
    admin.kubectl("patch", "volumeattachment", name, "--subresource=status", patch),
  );
}

/** The assets name the file, and only root can read it. */
async function assertKeptOnMaster(person: TeamMember): Promise<void> {
  const { sha256 } = JSON.parse(await person.shell("cat assets/cluster.json")).lastUpgrade.snapshot;
  const file = `${upgradeSnapshotDirectory}/${sha256}.db`;
  assert.equal(await expectSuccess(onMachine("m0", "stat", "--format=%a %U", file)), "600 root\n");
  assert.ok(
    (await expectSuccess(person.hakube(`ssh m0 -- sudo sha256sum ${file}`))).startsWith(sha256),
  );
}

async function assertState(
  admin: Administrator,
  kubernetes: string,
  revision: string,
): Promise<void> {
  await until(180, "the application", async () => {
    const { stdout, stderr } = await admin.kubectl("get", "pods", "--no-headers");
    return stdout.match(/ 1\/1 +Running /g)?.length === 2
      ? await admin.findNodeProblem(1)
      : stdout + stderr;
  });
  assert.deepEqual(await nodesWith(admin, kubernetes), ["m0"]);
  assert.match(
    await expectSuccess(onMachine("m0", "dpkg-query", "--show", "containerd.io")),
    new RegExp(`\\t2\\.4\\.2-${revision}~`),
  );
}
