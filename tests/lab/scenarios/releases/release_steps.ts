import assert from "node:assert/strict";
import { autoscalingSigner } from "../../../../src/spec/autoscaling.ts";
import { findRelease } from "../../../../src/spec/release_catalog.ts";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { labDefinition, onMachine, run } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { documentsIn } from "../../../support/json_documents.ts";
import { print } from "../../runner/print.ts";
import { assertHealthy, untilHealthyStatus, withSettings } from "../operations/running_cluster.ts";
import { assertNothingLost, SteadyClient } from "../operations/steady_client.ts";
import type { ReleaseTrial, Versions } from "./release_trials.ts";

type Step = (admin: Administrator, trial: ReleaseTrial) => Promise<void>;

/** What is done with each release, in this order. The names are the columns of the table in the docs. */
export const releaseSteps: Readonly<Record<string, Step>> = {
  "install": install,
  "status": (admin) => untilHealthyStatus(admin, 120),
  "etcd snapshot": snapshot,
  "apply": apply,
  "autoscaling": refuseMachine,
  "reboot": reboot,
  "certs renew": renewCertificates,
  "upgrade": upgrade,
};

const settings = { arguments: { "event-ttl": "2h" }, kubelet: { maxPods: 123 } };

const mastersOf = ({ machines }: ReleaseTrial) => machines.filter((name) => name.startsWith("m"));

async function render(admin: Administrator, trial: ReleaseTrial, versions: Versions, changes = {}) {
  const definition = withSettings(
    await labDefinition(admin.key, trial.machines, versions),
    changes,
  );
  await admin.define({ ...definition, autoscaling: { namePrefix: "auto-" } });
  await admin.succeed("render");
}

function change(admin: Administrator, ...command: string[]) {
  return expectSuccess(admin.hakube(...command, "--yes"));
}

function nodeValues(admin: Administrator, path: string) {
  return expectSuccess(admin.kubectl("get", "nodes", `--output=jsonpath={.items[*].${path}}`))
    .then((text) => text.split(" "));
}

async function assertVersions(admin: Administrator, trial: ReleaseTrial, versions: Versions) {
  const { kubernetesVersion, etcdVersion = findRelease(kubernetesVersion)?.etcd } = versions;
  await assertHealthy(admin, mastersOf(trial), trial.machines.length);
  const kubelets = await nodeValues(admin, "status.nodeInfo.kubeletVersion");
  assert.deepEqual(kubelets, trial.machines.map(() => `v${kubernetesVersion}`));
  const version = await expectSuccess(admin.kubectl("get", "--raw=/version"));
  assert.equal(JSON.parse(version).gitVersion, `v${kubernetesVersion}`);
  for (const master of mastersOf(trial)) {
    const status = await expectSuccess(etcdctl(master, "endpoint", "status"));
    assert.ok(status.includes(`, ${etcdVersion},`), status);
  }
}

/** While the only API server restarts, CoreDNS tries ever less often to reach it. So it learns about new Services late. */
async function assertPodsCanTalk(admin: Administrator) {
  await until(300, "verify to pass", async () => {
    const { stdout, stderr } = await admin.hakube("verify", "--json");
    const { checks } = documentsIn(stdout).at(-1) as {
      checks?: { result: string; problems: string[] }[];
    };
    // Draining the only worker moves all of CoreDNS to the master.
    const failed = checks?.filter(({ result, problems }) =>
      result !== "ok" && !/^CoreDNS answers on one node only: m0$/.test(problems.join())
    );
    return failed?.length === 0 ? undefined : `${stderr}${JSON.stringify(failed)}`;
  });
}

async function install(admin: Administrator, trial: ReleaseTrial) {
  await render(admin, trial, trial.from);
  await admin.succeed("install", "--accept-new-host-keys");
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await assertVersions(admin, trial, trial.from);
}

async function snapshot(admin: Administrator) {
  await expectSuccess(admin.kubectl("create", "configmap", "in-the-snapshot"));
  await admin.succeed("etcd", "snapshot", "one.db");
  await expectSuccess(run("grep", ["--quiet", "in-the-snapshot", `${admin.directory}/one.db`]));
}

async function apply(admin: Administrator, trial: ReleaseTrial) {
  await render(admin, trial, trial.from, settings);
  await change(admin, "apply");
  await assertSettings(admin, trial);
}

async function assertSettings(admin: Administrator, trial: ReleaseTrial) {
  for (const name of mastersOf(trial)) {
    const server = await expectSuccess(onMachine(name, "pgrep", "--list-full", "kube-apiserver"));
    assert.match(server, / --event-ttl=2h\s/);
  }
  await until(60, "the kubelets to report their settings", async () => {
    const pods = await nodeValues(admin, "status.capacity.pods");
    return pods.every((count) => count === "123") ? undefined : `${pods}`;
  });
}

/** A master must answer a request that it does not accept. Otherwise all later machines would wait behind it. */
async function refuseMachine(admin: Administrator) {
  const key = ["-newkey", "ed25519", "-noenc", "-keyout", "/dev/null"];
  const request = await expectSuccess(run("openssl", ["req", "-new", ...key, "-subj", "/CN=x"]));
  await admin.apply(JSON.stringify({
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name: "wrong-name" },
    spec: { signerName: autoscalingSigner, request: btoa(request), usages: ["client auth"] },
  }));
  await until(60, "a master to refuse the request", async () => {
    const output = "--output=jsonpath={.status.conditions[*].type}";
    const { stdout, stderr } = await admin.kubectl("get", "csr", "wrong-name", output);
    return stdout === "Denied" ? undefined : `${stdout}${stderr}`;
  });
}

/** A single master stays on, because the cluster is down without it. */
async function reboot(admin: Administrator, trial: ReleaseTrial) {
  const names = mastersOf(trial).length > 1 ? trial.machines : ["w0"];
  const before = await nodeValues(admin, "status.nodeInfo.bootID");
  await admin.succeed("reboot", ...names, "--yes");
  await assertHealthy(admin, mastersOf(trial), trial.machines.length);
  const after = await nodeValues(admin, "status.nodeInfo.bootID");
  assert.equal(after.filter((id) => !before.includes(id)).length, names.length);
}

/** Requires that kubeadm's certificates and hakube's own ones are replaced. */
async function renewing(work: () => Promise<unknown>) {
  const files = [
    "/etc/etcd/pki/server.crt",
    "/etc/etcd/pki/peer.crt",
    "/etc/kubernetes/pki/apiserver.crt",
    "/etc/kubernetes/pki/apiserver-etcd-client.crt",
    "/etc/kubernetes/pki/front-proxy-client.crt",
  ];
  const read = async () => {
    const master = await expectSuccess(onMachine("m0", "sha256sum", ...files));
    const worker = await expectSuccess(
      onMachine("w0", "sha256sum", "/var/lib/kubelet/pki/kubelet.crt"),
    );
    return `${master}${worker}`.trim().split("\n");
  };
  const before = await read();
  await work();
  assert.deepEqual((await read()).filter((line) => before.includes(line)), []);
}

async function renewCertificates(admin: Administrator, trial: ReleaseTrial) {
  await renewing(() => change(admin, "certs", "renew", "--force"));
  await assertHealthy(admin, mastersOf(trial), trial.machines.length);
}

/** With several masters, a client writes through the lab's load balancer while the work is done. */
async function losingNoWrite(admin: Administrator, trial: ReleaseTrial, work: () => Promise<void>) {
  if (mastersOf(trial).length === 1) return await work();
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const report = await work().then(() => client.stop(), async (error) => {
    await client.stop();
    throw error;
  });
  const { requests, failed, lost } = report;
  await print(
    `  client: ${requests} requests, ${failed.length} failed, ${lost.length} lost writes`,
  );
  assertNothingLost(report);
  assert.ok(requests > 100 && failed.length * 100 <= requests, failed.join("\n"));
}

async function upgrade(admin: Administrator, trial: ReleaseTrial) {
  await render(admin, trial, trial.to, settings);
  await losingNoWrite(admin, trial, () => renewing(() => change(admin, "upgrade")));
  await assertVersions(admin, trial, trial.to);
  await assertSettings(admin, trial);
  await untilHealthyStatus(admin, 120);
  await assertPodsCanTalk(admin);
}
