import assert from "node:assert/strict";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import type { ClusterStatus, NextStep } from "../../../../src/cluster/cluster_status.ts";
import { minorVersion } from "../../../../src/definition/version.ts";
import { quoteForShell } from "../../../../src/quote_for_shell.ts";
import { hakubeCommand } from "../../../../scripts/hakube_command.ts";
import { until } from "../../../support/until.ts";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { cache, gateway, inNetwork, lab, labProgram, masters, run } from "../../cluster/lab.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { oldDefinition, oldRelease } from "./old_release.ts";
import { measureSeconds, onEach, untilHealthyStatus, withSettings } from "./running_cluster.ts";
import type { ClusterShape, Scenario } from "./scenario.ts";
import { withYes } from "../../../support/with_yes.ts";

/** Three masters with the release before the default. Their kubelets notice soon that a disk has space again. */
const cluster: ClusterShape = {
  names: masters,
  definition: async (keyFile, names) =>
    withSettings(await oldDefinition(keyFile, names), {
      kubelet: { evictionPressureTransitionPeriod: "15s" },
    }),
};

const shared = { cluster, build: [oldRelease.kubernetesVersion] };

/** Accidents that an administrator repairs by pasting the last line of `hakube status`. */
export const nextStepScenarios: readonly Scenario[] = [{
  ...shared,
  id: "old-disk",
  title: "A master returns with an old disk",
  what:
    "The etcd of one master gets its data of a moment ago, and exits after each start. `status` shows its " +
    "error, `apply` refuses at once, and the hints heal the cluster",
  run: returnWithOldDisk,
}, {
  ...shared,
  id: "master-address",
  title: "A master gets a new address",
  what:
    "A master boots with another address, and the definition gets it too. The hints heal the cluster",
  run: moveMaster,
}, {
  ...shared,
  id: "full-root-disk",
  title: "The root disk of a master is full",
  what:
    "A log fills the only disk of a master, until its kubelet evicts pods. The command of the hint finds " +
    "the file, and the cluster is healthy without it",
  run: fillRootDisk,
}, {
  ...shared,
  leaves: "nothing" as const,
  id: "upgraded-by-hand",
  title: "A master was upgraded by hand",
  what:
    "Someone runs `kubeadm upgrade apply` on one master, and gets no further. `status` names the version and " +
    "the line for the definition, and its command finishes the upgrade",
  run: upgradeByHand,
}];

async function returnWithOldDisk(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await untilHealthyStatus(admin, 180);
  await onEach(
    ["m2"],
    "systemctl stop etcd && cp --archive /var/lib/etcd/member /var/tmp/ && systemctl start etcd",
  );
  for (const name of ["one", "two", "three"]) {
    await expectSuccess(admin.kubectl("create", "configmap", name, "--request-timeout=30s"));
  }
  await onEach(
    ["m2"],
    `systemctl stop etcd && rm --recursive /var/lib/etcd/member && mv /var/tmp/member /var/lib/etcd/ &&
    systemctl start --no-block etcd && sleep 10`,
  );
  const { stdout } = await admin.fail(7, "status", "--quiet");
  assert.match(stdout, /^problem: m2: its service etcd keeps exiting with \[panic: tocommit/);
  await assertApplyEndsLike(admin, stdout);
  await heal(admin, addMetric, [
    "hakube reset --rejoin cluster.yaml m2",
    "hakube apply cluster.yaml",
  ]);
}

async function moveMaster(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const privateIP = gateway.replace(/\d+$/, "42");
  await lab("kill", "m2");
  await Deno.writeTextFile(`${cache}/machines/m2/ip`, `${privateIP}\n`);
  await lab("start", "m2");
  const { masters } = admin.definition as { readonly masters: readonly object[] };
  await admin.redefine({ masters: masters.with(2, { nodeName: "m2", privateIP }) });
  await admin.succeed("render");
  // hakube knows a host key by its address.
  const { command = "" } = (await readStatus(admin)).nextStep ?? {};
  assert.equal(command, "hakube ssh --accept-new-host-keys cluster.yaml m2 -- true");
  await paste(admin, command);
  const { stdout } = await admin.fail(7, "status", "--quiet");
  assert.match(stdout, /^problem: m2: has the address \S+ in the cluster, but \S+\.42 in/);
  await assertApplyEndsLike(admin, stdout);
  await heal(admin, addMetric, [
    "hakube reset --rejoin cluster.yaml m2",
    "hakube apply cluster.yaml",
  ]);
}

async function fillRootDisk(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await moveToOwnDisk("m1");
  await untilHealthyStatus(admin, 180);
  const log = "/var/log/forgotten.log";
  await onEach(
    ["m1"],
    `fallocate --length=$(($(df --block-size=1 --output=avail /var | tail -n 1) - 2 ** 24)) ${log} &&
    ! cat /dev/zero >>${log}`,
  );
  let step: NextStep | undefined;
  await until(120, "the kubelet to notice the full disk", async () => {
    const { findings, nextStep } = await readStatus(admin);
    step = nextStep;
    return findings.some(({ rule }) => rule === "node-pressure")
      ? undefined
      : JSON.stringify(findings);
  });
  assert.match(step?.message ?? "", /^enlarge the full disk of m1, or delete files/);
  assert.match(await paste(admin, step?.command ?? ""), /G\t\/var\/log\/forgotten.log$/m);
  await paste(admin, `hakube ssh m1 -- sudo rm ${log}`);
  await heal(admin, addMetric, []);
}

/**
 * The machines share the disk of the host, which a test must not fill. So this one boots from a copy in a file system of
 * its own. Only the machine keeps that mounted, and it disappears when the machine is switched off.
 */
async function moveToOwnDisk(name: string): Promise<void> {
  const directory = `${cache}/machines/${name}`;
  const mount = `set -e
    image=$(mktemp "$1.XXXX") copy=$(mktemp --directory)
    trap 'rm "$image" && rmdir "$copy"' EXIT
    truncate --size=$(($(du --summarize --block-size=1G "$1" | cut --fields=1) + 3))G "$image"
    mkfs.ext4 -q -m 0 "$image"
    mount --options loop "$image" "$copy"
    cp --archive "$1/." "$copy" && mount --bind "$copy" "$1" || failed=yes
    umount "$copy"
    [ -z "$failed" ]`;
  await lab("kill", name);
  await expectSuccess(run("bash", ["-c", mount, "-", directory]));
  try {
    await lab("start", name);
  } finally {
    await expectSuccess(run("umount", ["--lazy", directory]));
  }
}

async function upgradeByHand(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const version = defaultKubernetes;
  const repository = `http://${gateway}:8000/kubernetes/core:/stable:/v${
    minorVersion(version)
  }/deb`;
  const upgrade = `set -e
    architecture=$(dpkg --print-architecture)
    curl --fail --location --output /var/tmp/kubeadm.deb "${repository}/$architecture/kubeadm_${version}-1.1_$architecture.deb"
    dpkg --install /var/tmp/kubeadm.deb
    apt-mark hold kubeadm
    kubeadm upgrade apply v${version} --yes --ignore-preflight-errors=SystemVerification
    systemctl restart kubelet`;
  await expectSuccess(run(labProgram, ["exec", "m0", "bash", "-c", upgrade], { seconds: 600 }));
  const { stdout } = await admin.fail(7, "status", "--quiet");
  const parts = "kube-apiserver, kube-controller-manager, kube-scheduler, the package kubeadm";
  assert.ok(stdout.includes(`has Kubernetes ${version} in ${parts}`), stdout);
  await until(120, "the line for the definition", async () => {
    const { nextStep } = await readStatus(admin);
    return nextStep?.definitionLines ? undefined : JSON.stringify(nextStep);
  });
  const { stderr } = await admin.fail(7, "apply", "--dry-run");
  assert.ok(stderr.includes(`write kubernetesVersion: ${version} into the definition`), stderr);
  assert.doesNotMatch(stderr, /hakube rollback/);
  await heal(admin, addMetric, ["hakube apply --render cluster.yaml"]);
  const { nodes, masters } = await readStatus(admin);
  assert.deepEqual(
    new Set([...nodes.map((one) => one.version), ...masters.map((one) => one.versions?.apiServer)]),
    new Set([version]),
  );
}

async function readStatus(admin: Administrator): Promise<ClusterStatus> {
  return JSON.parse((await admin.hakube("status", "--json")).stdout);
}

/** @param status what `hakube status` has printed */
async function assertApplyEndsLike(admin: Administrator, status: string): Promise<void> {
  const { stderr } = await admin.fail(7, "apply", "--yes");
  assert.equal(
    stderr.trimEnd().split("\n").at(-1),
    `  hint: ${status.trimEnd().split("\n").at(-1)}`,
  );
}

/**
 * Does what `status` says, until the cluster is healthy. Programs that have just started look like work for a person,
 * so this waits for those.
 * @param expected the commands that `status` should name
 */
async function heal(
  admin: Administrator,
  addMetric: AddMetric,
  expected: readonly string[],
): Promise<void> {
  const pasted: string[] = [];
  const seconds = await measureSeconds(() =>
    until(600, "the hints to heal the cluster", async () => {
      const { healthy, nextStep } = await readStatus(admin);
      if (healthy) return undefined;
      const { needsPerson = true, command = "", definitionLines = [] } = nextStep ?? {};
      if (needsPerson) return JSON.stringify(nextStep);
      assert.equal(command, expected[pasted.push(command) - 1], JSON.stringify(nextStep));
      await admin.redefine(Object.fromEntries(definitionLines.map((line) => line.split(": "))));
      await paste(admin, `${command} --yes`);
      return `only ${pasted.join(", then ")} has run`;
    })
  );
  assert.deepEqual(pasted, expected);
  addMetric("healed", seconds);
}

/** Runs a line in the administrator's shell, and agrees to its changes. @returns its output */
function paste(admin: Administrator, hint: string): Promise<string> {
  const line = hint.split(" && ").map((command) =>
    command.replace(/(?<=^hakube ).*/, (words) => withYes(words.split(" ")).join(" "))
  ).join(" && ");
  const program = `hakube() { ${hakubeCommand().map(quoteForShell).join(" ")} "$@"; }`;
  const settings = { cwd: admin.directory, seconds: 1200 };
  return expectSuccess(inNetwork(["bash", "-c", `${program}; ${line}`], settings));
}
