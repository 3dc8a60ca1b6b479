import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { gateway, lab, masters, onMachine, run } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { outputOf } from "../../../support/run_program.ts";
import {
  assertRecordedFlags,
  assertWorkloadSurvived,
  assertWorksWithoutRender,
  inheritedDefinition,
  inheritedNodes,
  installWithRelease,
  type Origin,
  renderAndApply,
  replaceKubeconfig,
  untilDeploymentRuns,
  untilVerified,
} from "./inherited_cluster.ts";
import { updatePackedCluster } from "./inherited_pack.ts";
import { ReceivedCode } from "./received_code.ts";
import { assertHealthy, measureSeconds, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { updateTeamCluster } from "./inherited_team.ts";
import { inheritedVersions, takeBackUpgradeOf } from "./inherited_upgrade.ts";

interface Release extends Origin {
  /** Some of the defaults that have changed since. */
  readonly changedSettings: readonly string[];
  /** Its controller manager cannot read the `ca.crt` of a rotation. */
  readonly needsApplyToRotate: boolean;
}

const first: Release = {
  commit: "950bc4c",
  kubernetesVersion: labVersion("kubernetes"),
  flannel: labVersion("older_flannel"),
  changedSettings: ["podPidsLimit", "audit-log-maxbackup"],
  needsApplyToRotate: true,
};
const previous: Release = {
  commit: "efc52e53",
  changedSettings: ["shutdownGracePeriod"],
  needsApplyToRotate: false,
};

const [installed = "", upgraded = ""] = inheritedVersions;

/** With etcd 3.6, because the previous release cannot operate 3.5. */
function previousWith(kubernetesVersion: string): Origin {
  return { ...previous, kubernetesVersion, etcdVersion: labVersion("etcd") };
}

/** Tests the current code with clusters that released versions of hakube have installed. */
export const compatibilityScenarios: readonly Scenario[] = [
  {
    id: "inherited",
    title: "Operate a cluster of an earlier release",
    what:
      "The previous release of hakube installs a cluster and takes a snapshot. The current code " +
      "applies its settings, upgrades Kubernetes by a minor release, replaces the key that encrypts " +
      "Secrets, replaces a master, and restores the snapshot. All code that nodes get is in the assets",
    build: inheritedVersions,
    run: operateInherited,
  },
  ...[first, previous].map((release): Scenario => ({
    id: `from-${release.commit}`,
    title: `Update hakube from ${release.commit}`,
    what: "This release installs a cluster. With the current code, `status`, `etcd snapshot` and " +
      "`kubeconfig` work at once. Then hakube applies its settings, and replaces the CAs",
    build: [],
    run: (addMetric) => updateFrom(release, addMetric),
  })),
  {
    id: "from-32fa728d",
    title: "Update hakube from 32fa728d",
    what:
      "This release writes a pack, and installs three masters from it, with an add-on, taints and the " +
      "default load balancer. The current code finds the cluster healthy, renders and applies. All of that " +
      "stays, no load balancer restarts, and the release refuses to go on with its old assets",
    build: [],
    run: updatePackedCluster,
  },
  ...["1ec70985", "5c4b18c6"].map((commit): Scenario => ({
    id: `from-${commit}`,
    title: `Update hakube from ${commit}`,
    what:
      "This release installs a master with `recipients`, `host` and a chart by name. From what Git has, the " +
      "current code finds the cluster healthy, changes a file of `host`, and restores the snapshot of the release. The chart stays",
    build: [],
    run: () => updateTeamCluster(commit),
  })),
  {
    id: "upgrade-of-5c4b18c6",
    title: "Take back an upgrade by 5c4b18c6",
    what:
      "This release upgrades a master by a minor release. The current code finds it healthy, and takes the " +
      "upgrade back. Then it upgrades again, between the two steps of `rotate ca`",
    build: inheritedVersions,
    run: () => takeBackUpgradeOf("5c4b18c6"),
  },
];

async function operateInherited(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(inheritedNodes);
  const step = async (name: string, work: () => Promise<unknown>) =>
    addMetric(name, await measureSeconds(work));
  await step(
    "old release installs",
    () => installWithRelease(admin, previousWith(installed)),
  );
  await assertWorksWithoutRender(admin);
  const received = new ReceivedCode(`${admin.directory}/assets`, inheritedNodes);
  await received.record();
  await editCorefile(admin);
  await step("apply", () => renderAndApply(admin));
  await received.assertInAssets();
  await assertRecordedFlags(admin);
  await step("upgrade", () => upgrade(admin));
  assert.ok((await corefileOf(admin)).includes(otherUpstream), "the Corefile must keep its edit");
  await received.assertInAssets();
  await step("key replaced", () => admin.succeed("rotate", "encryption-key", "--yes"));
  await received.assertInAssets();
  await step("master replaced", async () => {
    await lab("wipe", "m0");
    await received.record();
    await admin.succeed("known-hosts", "forget", "m0");
    await admin.succeed("install", "m0", "--accept-new-host-keys");
  });
  await assertHealthy(admin, masters, inheritedNodes.length);

  await expectSuccess(admin.kubectl("delete", "secret", "old"));
  await step(
    "restore",
    () => admin.succeed("etcd", "restore", "old.db", "--confirm", "lab"),
  );
  await untilHealthyStatus(admin, 300);
  await assertVersions(admin);
  await assertRecordedFlags(admin);
  await assertWorkloadSurvived(admin);
  await untilVerified(admin);
  await received.assertInAssets();
}

const otherUpstream = `forward . ${gateway} `;
const corefile = ["--namespace=kube-system", "configmap", "coredns"];

function corefileOf(admin: Administrator): Promise<string> {
  return expectSuccess(admin.kubectl("get", ...corefile, "--output=jsonpath={.data.Corefile}"));
}

/** The result is the Corefile of Kubernetes 1.31 with another upstream server, which kubeadm alone would replace. */
async function editCorefile(admin: Administrator): Promise<void> {
  const Corefile = (await corefileOf(admin)).replace("forward . /etc/resolv.conf ", otherUpstream)
    .replace(/cache 30 \{[^}]*\}/, "cache 30");
  await expectSuccess(
    admin.kubectl("patch", ...corefile, "--patch", JSON.stringify({ data: { Corefile } })),
  );
}

async function upgrade(admin: Administrator): Promise<void> {
  await admin.define(await inheritedDefinition(admin.key, previousWith(upgraded)));
  await admin.succeed("render");
  await admin.succeed("upgrade", "--yes");
  await assertVersions(admin);
}

async function assertVersions(admin: Administrator): Promise<void> {
  const wanted = inheritedNodes.map(() => `v${upgraded}`).join(" ");
  await until(60, `all kubelets to report ${upgraded}`, async () => {
    const output = "--output=jsonpath={.items[*].status.nodeInfo.kubeletVersion}";
    const { stdout, stderr } = await admin.kubectl("get", "nodes", output);
    return stdout === wanted ? undefined : `${stdout}${stderr}`;
  });
  const version = await expectSuccess(admin.kubectl("get", "--raw=/version"));
  assert.equal(JSON.parse(version).gitVersion, `v${upgraded}`);
}

async function updateFrom(release: Release, addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(inheritedNodes);
  const step = async (name: string, work: () => Promise<unknown>) =>
    addMetric(name, await measureSeconds(work));
  await step("old release installs", () => installWithRelease(admin, release));
  await assertWorksWithoutRender(admin);
  if (release.needsApplyToRotate) await assertRotationRefused(admin);

  await step("apply", async () => {
    const planned = (await renderAndApply(admin)).join(", ");
    for (const name of release.changedSettings) assert.ok(planned.includes(name), planned);
  });
  await assertRecordedFlags(admin);
  const again = await admin.succeed("apply", "--dry-run");
  assert.match(`${again.stdout}${again.stderr}`, /already matches/);
  await untilHealthyStatus(admin, 120);
  await assertLogsReadable(admin);
  await untilVerified(admin);

  // Until `--finish`, `ca.crt` has several certificates. That is when a controller manager can fail.
  const rotate = ["rotate", "ca", "--yes"];
  await step("all certificates from new CAs", () => admin.succeed(...rotate));
  await replaceKubeconfig(admin);
  await assertPodIsReplaced(admin);
  await assertRequestIsSigned(admin);
  await assertWorkloadSurvived(admin);
}

async function assertRotationRefused(admin: Administrator): Promise<void> {
  const digests = "-type f -exec sha256sum {} + | sort";
  const state = () =>
    Promise.all([
      outputOf(["sh", "-c", `find assets/pki ${digests}`], { cwd: admin.directory }),
      ...masters.map((name) =>
        expectSuccess(onMachine(name, "sh", "-c", `find /etc/kubernetes /etc/etcd ${digests}`))
      ),
    ]);
  const before = await state();
  const { code, stderr } = await admin.hakube("rotate", "ca", "--yes");
  assert.notEqual(code, 0, stderr);
  assert.match(stderr, /hakube apply/);
  assert.deepEqual(await state(), before);
}

/** API servers check the certificates of kubelets, which nodes of the first release did not get from the CA. */
async function assertLogsReadable(admin: Administrator): Promise<void> {
  const selection = ["--namespace=kube-system", "--selector=k8s-app=kube-proxy", "--prefix"];
  await until(60, "the log of a pod on each node", async () => {
    const { code, stdout, stderr } = await admin.kubectl("logs", ...selection, "--tail=1");
    const pods = new Set(stdout.match(/^\[pod\/\S+\]/gm));
    return code === 0 && pods.size === inheritedNodes.length ? undefined : `${stdout}${stderr}`;
  });
}

async function assertPodIsReplaced(admin: Administrator): Promise<void> {
  const pod = await untilDeploymentRuns(admin);
  await expectSuccess(admin.kubectl("delete", "pod", pod, "--wait=false"));
  await untilDeploymentRuns(admin, pod);
}

async function assertRequestIsSigned(admin: Administrator): Promise<void> {
  const key = ["-newkey", "rsa:2048", "-noenc", "-keyout", `${admin.directory}/request.key`];
  const request = await expectSuccess(run("openssl", ["req", "-new", ...key, "-subj", "/CN=new"]));
  const signerName = "kubernetes.io/kube-apiserver-client";
  await admin.apply(JSON.stringify({
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name: "new" },
    spec: { signerName, request: btoa(request), usages: ["client auth"] },
  }));
  await expectSuccess(admin.kubectl("certificate", "approve", "new"));
  await until(60, "the controller manager to sign the request", async () => {
    const output = "--output=jsonpath={.status.certificate}";
    const { stdout, stderr } = await admin.kubectl("get", "csr", "new", output);
    return stdout === "" ? `no certificate ${stderr}` : undefined;
  });
}
