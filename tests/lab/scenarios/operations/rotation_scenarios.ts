import assert from "node:assert/strict";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, cache, inNetwork, masters, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { outputOf } from "../../../support/run_program.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import { killAtStep, measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario, ScenarioOnCluster } from "./scenario.ts";
import { createSecrets, readSecret } from "./stored_secrets.ts";
import {
  addClientMetrics,
  assertNothingLost,
  combineReports,
  SteadyClient,
} from "./steady_client.ts";

/** Leaves the snapshot `old.db` and the assets `old-assets`, both from before the first new key. */
export const newKeys: ScenarioOnCluster = {
  id: "rotate",
  title: "Replace keys",
  what:
    "hakube replaces the SSH keys, the key that encrypts Secrets, and the key that signs tokens, " +
    "while a client reads and writes. It is killed once, and continues",
  cluster: oneWorkerCluster,
  run: rotate,
};

export const newCAs: ScenarioOnCluster = {
  id: "rotate-ca",
  title: "Replace the CAs",
  what:
    "hakube replaces the CAs of Kubernetes, etcd and the front proxy while a client reads and writes. It is " +
    "killed in each of the two runs, and continues. Afterwards, certificates from the old CAs are refused",
  cluster: oneWorkerCluster,
  run: rotateCAs,
};

/** Tests the replacement of keys. */
export const rotationScenarios: readonly Scenario[] = [newKeys, newCAs];

async function rotate(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  await createSecrets(admin);
  await admin.succeed("etcd", "snapshot", "old.db");
  await outputOf(["cp", "--archive", "assets", "old-assets"], { cwd: admin.directory });
  await rotateSshKeys(admin, addMetric);
  await rotateEncryptionKey(admin, addMetric);
  await rotateServiceAccountKey(admin, addMetric);
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  assert.deepEqual(report.failed, []);
}

async function rotateCAs(admin: Administrator, addMetric: AddMetric): Promise<void> {
  // The runner has deleted all Secrets. `restore-rotated` needs some in the snapshots that this rotation takes.
  await createSecrets(admin);
  await keepOldCertificates(admin);
  const kubeconfig = `${admin.directory}/kubeconfig`;
  await admin.apply(oldPod);
  await expectSuccess(
    admin.kubectl("wait", "pod/old-ca", "--for=condition=Ready", "--timeout=60s"),
  );
  // Until the old CAs are removed, this client only knows the old one.
  const oldClient = await SteadyClient.start(kubeconfig);
  await killAtStep(admin, "control-plane", ["rotate", "ca", "--yes"]);
  addMetric("all certificates from new CAs", await rotateKey(admin, "ca"));
  const reports = [await oldClient.stop()];
  assert.deepEqual(await refusedCertificates(), []);

  await admin.succeed("kubeconfig", "--output", kubeconfig, "--force");
  const newClient = await SteadyClient.start(kubeconfig);
  const finish = ["ca", "--finish"];
  await killAtStep(admin, "extension-servers", ["rotate", ...finish, "--yes"]);
  addMetric("old CAs removed", await rotateKey(admin, ...finish));
  reports.push(await newClient.stop());
  assert.deepEqual(await refusedCertificates(), ["administrator", "etcd", "kubelet"]);
  const report = combineReports(reports);
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  assert.deepEqual(report.failed, []);
  await assertNothingToDo(admin);
  await assertOldPodStopsRenewal(admin);
}

const oldPod = `
apiVersion: v1
kind: Pod
metadata: { name: old-ca }
spec:
  terminationGracePeriodSeconds: 0
  containers: [{ name: pause, image: "registry.k8s.io/pause:3.10.2" }]
`;

/** The pod has started before the rotation, so it knows only the old CA. */
async function assertOldPodStopsRenewal(admin: Administrator): Promise<void> {
  const renew = ["certs", "renew", "--force", "--dry-run"];
  assert.match(
    (await admin.fail(7, ...renew)).stderr,
    /before hakube rotate ca: default\/old-ca\n/,
  );
  await expectSuccess(admin.kubectl("delete", "pod", "old-ca"));
  await admin.succeed(...renew);
}

/** Copies certificates of the old CAs on m0: those of an administrator, of the etcd member and of the kubelet. */
async function keepOldCertificates(admin: Administrator): Promise<void> {
  const program =
    `mkdir /run/old && cp /etc/etcd/pki/* /run/old && cp /etc/kubernetes/admin.conf /run/old &&
    cat /var/lib/kubelet/pki/kubelet-client-current.pem >/run/old/kubelet.pem`;
  await expectSuccess(onMachine("m0", "bash", "-c", program));
  assert.deepEqual(await refusedCertificates(), []);
  assert.equal(await admin.findNodeProblem(masters.length + 1), undefined);
}

/** Uses the old certificates on all masters. @returns the ones that every master refuses */
async function refusedCertificates(): Promise<string[]> {
  const commands = {
    administrator: (address: string) =>
      `kubectl --kubeconfig=/run/old/admin.conf --server=https://${address}:6443 --insecure-skip-tls-verify get nodes`,
    etcd: (address: string) =>
      `curl --fail --insecure --cert /run/old/server.crt --key /run/old/server.key https://${address}:2379/version`,
    kubelet: (address: string) =>
      `curl --fail --insecure --cert /run/old/kubelet.pem https://${address}:6443/api/v1/services`,
  };
  const refused: string[] = [];
  for (const [name, command] of Object.entries(commands)) {
    const results = await Promise.all(
      masters.map((master) => onMachine("m0", "bash", "-c", command(addressOf(master)))),
    );
    const codes = new Set(results.map(({ code }) => code === 0));
    assert.equal(codes.size, 1, `${name}: ${results.map(({ stderr }) => stderr).join("\n")}`);
    if (!codes.has(true)) refused.push(name);
  }
  return refused;
}

/** The cluster is healthy, and neither `render` nor `install` has anything to change. */
async function assertNothingToDo(admin: Administrator): Promise<void> {
  // A new CA restarts these pods one after another, so all of them can be ready in between.
  const rollout = [
    "rollout",
    "status",
    "--watch=false",
    "--namespace=kube-flannel",
    "daemonset/kube-flannel-ds",
  ];
  await until(300, "all pods", async () => {
    const { stdout, stderr } = await admin.kubectl(...rollout);
    return stdout.includes("successfully") ? await admin.findPodProblem() : stdout + stderr;
  });
  for (const command of ["status", "verify"]) {
    await admin.succeed(command);
  }
  assert.match((await admin.hakube("render")).stderr, /wrote 0 files/);
  assert.match((await admin.hakube("install")).stderr, /nothing changed/);
}

function rotateKey(admin: Administrator, ...words: string[]): Promise<number> {
  return measureSeconds(() => admin.succeed("rotate", ...words, "--yes"));
}

async function rotateSshKeys(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const key = `${admin.directory}/assets/pki/ssh/m1_ed25519`;
  const oldKey = `${admin.directory}/old_key`;
  await Deno.copyFile(key, oldKey);
  assert.equal(await tryLogin(oldKey), "");
  addMetric("SSH keys replaced", await rotateKey(admin, "ssh-keys"));
  assert.match(await tryLogin(oldKey), /Permission denied/);
  assert.equal(await tryLogin(key), "");
  const render = await admin.hakube("render");
  assert.match(render.stderr, /wrote 0 files/);
}

/** Logs in to m1 with only this key. @returns the error message; empty if it worked */
async function tryLogin(key: string): Promise<string> {
  const options = ["IdentitiesOnly=yes", "IdentityAgent=none", "BatchMode=yes", "LogLevel=ERROR"];
  const hostKeys = ["StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null"];
  const words = [...options, ...hostKeys].flatMap((option) => ["-o", option]);
  const ssh = ["ssh", "-F", "none", ...words, "-i", key, `ubuntu@${addressOf("m1")}`, "true"];
  const { code, stderr } = await inNetwork(ssh);
  return code === 0 ? "" : stderr;
}

async function rotateEncryptionKey(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const secret = (index: number) => ({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: `secret-${index}`, namespace: "default" },
    immutable: index % 2 === 0,
    stringData: { number: `${index}` },
  });
  const items = Array.from({ length: 150 }, (_, index) => secret(index));
  await admin.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  assert.deepEqual(await encryptionKeyNames(), ["key1"]);
  await killAtStep(admin, "secrets", ["rotate", "encryption-key", "--yes"]);
  const seconds = await rotateKey(admin, "encryption-key");
  addMetric("150 Secrets encrypted with a new key, after an interruption", seconds);
  assert.deepEqual(await encryptionKeyNames(), ["key2"]);
  const read = admin.kubectl("get", "secret", "secret-149", "--output=jsonpath={.data.number}");
  assert.equal(atob(await expectSuccess(read)), "149");
}

/** The names of all keys that Secrets in etcd are encrypted with. */
async function encryptionKeyNames(): Promise<string[]> {
  const text = await expectSuccess(etcdctl("m0", "get", "--prefix", "/registry/secrets/"));
  const names = [...text.matchAll(/^k8s:enc:secretbox:v1:([^:]+):/gm)].map(([, name = ""]) => name);
  const keys = text.match(/^\/registry\/secrets\//gm) ?? [];
  assert.equal(names.length, keys.length, "some Secrets are not encrypted");
  return [...new Set(names)];
}

async function rotateServiceAccountKey(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const createToken = async () =>
    (await expectSuccess(admin.kubectl("create", "token", "default"))).trim();
  const storedToken = () => readSecret(admin, "token", "token");
  const oldToken = await createToken();
  const command = ["service-account-key"];
  addMetric("service account key replaced", await rotateKey(admin, ...command));
  const newToken = await createToken();
  const oldStored = await storedToken();
  for (const token of [oldToken, newToken, oldStored]) assert.ok(await isAccepted(admin, token));

  addMetric("old service account key removed", await rotateKey(admin, ...command, "--finish"));
  assert.ok(await isAccepted(admin, newToken));
  assert.ok(await isAccepted(admin, await storedToken()));
  for (const token of [oldToken, oldStored]) assert.ok(!await isAccepted(admin, token));
}

/** Asks every API server whether it accepts a token. They must agree. */
async function isAccepted({ directory }: Administrator, token: string): Promise<boolean> {
  const review = {
    apiVersion: "authentication.k8s.io/v1",
    kind: "TokenReview",
    spec: { token },
  };
  const answers = await Promise.all(masters.map((name) => {
    const kubectl = [`${cache}/bin/kubectl`, `--kubeconfig=${directory}/kubeconfig`];
    const server = `--server=https://${addressOf(name)}:6443`;
    const words = ["create", "--filename=-", "--output=jsonpath={.status.authenticated}"];
    return expectSuccess(
      inNetwork([...kubectl, server, ...words], { stdin: JSON.stringify(review) }),
    );
  }));
  assert.equal(new Set(answers).size, 1, answers.join(", "));
  return answers[0] === "true";
}
