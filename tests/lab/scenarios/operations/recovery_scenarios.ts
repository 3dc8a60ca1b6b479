import assert from "node:assert/strict";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { lab, masters, onMachine } from "../../cluster/lab.ts";
import { defaultCluster } from "./cluster_shapes.ts";
import { expireCertificates } from "./old_certificates.ts";
import { killAtStep, measureSeconds, onEach } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

// The members that are killed may be a write ahead of m0.
const recover = ["etcd", "recover", "m0", "--confirm", "lab", "--discard-newer-data"];

/** Tests that a recovery never leaves two etcd clusters. */
export const recoveryScenarios: readonly Scenario[] = [
  {
    id: "recover-returning",
    title: "Recover while lost members return",
    what:
      "etcd fails on two of three masters, and works again while it recovers from the third. hakube is killed, " +
      "a master restarts, and hakube continues",
    cluster: defaultCluster,
    run: recoverWhileMembersReturn,
  },
  {
    id: "renew-expired",
    title: "Renew expired certificates",
    what:
      "All certificates of etcd have expired. hakube refuses to recover etcd, and renews the certificates",
    cluster: defaultCluster,
    run: renewExpired,
  },
];

async function recoverWhileMembersReturn(
  admin: Administrator,
  addMetric: AddMetric,
): Promise<void> {
  await expectSuccess(etcdctl("m0", "put", "/hakube-test/a", "before"));
  const broken = ["m1", "m2"];
  await onEach(broken, "chmod -x /usr/local/bin/etcd && systemctl kill --signal=KILL etcd");
  await killAtStep(admin, "etcd", recover);
  await onEach(broken, "chmod +x /usr/local/bin/etcd");
  await lab("kill", "m1");
  await lab("start", "m1");
  // systemd starts a failed service again after five seconds.
  await new Promise((resolve) => setTimeout(resolve, 10_000));
  for (const name of broken) {
    const { stdout } = await onMachine(name, "systemctl", "is-active", "etcd");
    assert.notEqual(stdout, "active\n", name);
    assert.notEqual(stdout, "activating\n", name);
  }
  // This waits until the run of the killed command has finished.
  const other = await admin.fail(7, "etcd", "recover", "m1", "--confirm", "lab");
  assert.match(other.stderr, /"m\d" is claimed by "hakube etcd recover"/);
  const install = await admin.hakube("install", ...broken);
  assert.match(install.stderr, /etcd is stopped until hakube etcd recover is complete/);

  addMetric(
    "recover, resumed after it was killed",
    await measureSeconds(() => admin.succeed(...recover)),
  );
  assert.equal((await expectSuccess(etcdctl("m0", "member", "list"))).trim().split("\n").length, 1);
  const join = () => admin.succeed("install");
  addMetric("two masters added again", await measureSeconds(join));
  await assertOneCluster();
}

async function renewExpired(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await expectSuccess(etcdctl("m0", "put", "/hakube-test/a", "before"));
  await expireCertificates(admin, masters);
  const refused = await admin.fail(7, ...recover);
  assert.match(refused.stderr, /have expired: .*\n.*hakube certs renew/);
  const snapshot = await admin.fail(7, "etcd", "snapshot");
  assert.match(snapshot.stderr, /hakube certs renew/);
  const renew = () => admin.succeed("certs", "renew", "--yes");
  addMetric("expired certificates renewed", await measureSeconds(renew));
  await assertOneCluster();
}

/** Asserts that all masters are in the same etcd cluster, which has kept its data. */
async function assertOneCluster(): Promise<void> {
  const ids = new Set<string | undefined>();
  for (const master of masters) {
    const status = await expectSuccess(etcdctl(master, "endpoint", "status", "--write-out=json"));
    ids.add(/"cluster_id":(\d+)/.exec(status)?.[1]);
    const read = await expectSuccess(etcdctl(master, "get", "/hakube-test/a"));
    assert.equal(read, "/hakube-test/a\nbefore\n");
    const members = await expectSuccess(etcdctl(master, "member", "list"));
    assert.equal(members.match(/, started, .*, false$/gm)?.length, masters.length, members);
  }
  assert.equal(ids.size, 1);
}
