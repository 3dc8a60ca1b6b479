import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { inNetwork, machines, masters, onMachine } from "../../cluster/lab.ts";
import { defaultCluster } from "./cluster_shapes.ts";
import { renderOldCertificates } from "./old_certificates.ts";
import { measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";

/** Tests the renewal of certificates. */
export const renewalScenarios: readonly Scenario[] = [{
  id: "renew",
  title: "Renew certificates",
  what:
    "All certificates expire within a day, in the assets and on every master. hakube renews them " +
    "while a client reads and writes",
  cluster: defaultCluster,
  run: renew,
}];

async function renew(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await shortenCertificates(admin);
  const list = await admin.fail(7, "certs", "list", "--json");
  addMetric("certificates that expire within a day", `${countExpiringSoon(list.stdout)}`);

  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const renewAll = () => admin.succeed("certs", "renew", "--yes");
  addMetric("all certificates renewed", await measureSeconds(renewAll));
  const report = await client.stop();
  addClientMetrics(addMetric, report);

  await admin.succeed("certs", "list", "--json");
  for (const master of masters) await assertRenewed(master);
  assertNothingLost(report);
  assert.deepEqual(report.failed, []);
  const again = await admin.hakube("certs", "renew", "--yes");
  assert.match(again.stderr, /5 of 5 nodes ok, nothing changed/);
}

/** Makes all certificates expire within a day, as they would a year after the installation. */
async function shortenCertificates(admin: Administrator): Promise<void> {
  await renderOldCertificates(admin, 364);
  await admin.succeed("install", ...masters);
  const shortValidity = "s/^kind: ClusterConfiguration$/&\\ncertificateValidityPeriod: 24h0m0s/";
  for (const master of masters) {
    const program = `sed '${shortValidity}' /etc/hakube/kubeadm-init.yaml >/run/day.yaml && ` +
      "kubeadm certs renew all --config=/run/day.yaml && rm /run/day.yaml && systemctl restart etcd";
    await expectSuccess(onMachine(master, "bash", "-c", program));
  }
}

function countExpiringSoon(text: string): number {
  const { certificates } = JSON.parse(text) as { certificates: { daysLeft: number }[] };
  return certificates.filter(({ daysLeft }) => daysLeft < 2).length;
}

/** Asserts that etcd and the API server use the new certificates. */
async function assertRenewed(master: string): Promise<void> {
  for (const port of [2379, 2380, 6443]) {
    const address = `${machines[master]}:${port}`;
    const shown = await inNetwork(["openssl", "s_client", "-connect", address], { stdin: "" });
    const program = ["openssl", "x509", "-noout", "-checkend", `${300 * 86_400}`];
    const check = await inNetwork(program, { stdin: shown.stdout });
    assert.equal(check.code, 0, `${address} uses an old certificate: ${shown.stdout}`);
  }
}
