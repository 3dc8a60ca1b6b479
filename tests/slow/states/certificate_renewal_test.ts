import assert from "node:assert/strict";
import { certificateDetails, daysUntil } from "../../../src/assets/pki/certificate_details.ts";
import { definitionPath, installedSite } from "../../support/fakes/installed_site.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { Workstation } from "../../support/in_process/workstation.ts";

/** The different numbers of days that the certificates have left. */
async function distinctDays(cluster: SimulatedCluster): Promise<number[]> {
  return [...new Set((await cluster.daysLeft()).values())];
}

for (const months of [4, 6]) {
  Deno.test(`with an upgrade every ${months} months, no certificate has fewer than 90 days left`, async () => {
    const cluster = await SimulatedCluster.install();
    for (let upgrade = 1; upgrade * months <= 36; upgrade++) {
      const date = cluster.clock.now();
      date.setUTCMonth(date.getUTCMonth() + months);
      cluster.clock.advance({ seconds: date.getTime() / 1000 - cluster.clock.monotonicSeconds() });
      // Certificates have the fewest days left just before an upgrade.
      const daysLeft = await cluster.daysLeft();
      assert.equal(daysLeft.size, 10 + 3 * 6 + 1, "in the assets, on masters, on the worker");
      const expiring = [...daysLeft].filter(([, days]) => days < 90);
      assert.deepEqual(expiring, [], `after ${upgrade * months} months`);
      await cluster.edit({ kubernetesVersion: `1.36.${upgrade}` });
      await cluster.succeed("upgrade");
      assert.equal(cluster.nodes.get("w0")?.kubernetesVersion, `1.36.${upgrade}`);
    }
  });
}

Deno.test("apply renews all certificates after half of their life", async (t) => {
  const table = [
    { hours: undefined, days: 365, half: 182 },
    { hours: 2160.5, days: 90, half: 45 },
    { hours: 720, days: 30, half: 15 },
    { hours: 26280, days: 1095, half: 547 },
  ];
  for (const { hours, days, half } of table) {
    await t.step(`certificateValidityPeriod: ${hours ?? "none"}`, async () => {
      const cluster = await SimulatedCluster.install(hours);
      assert.deepEqual(await distinctDays(cluster), [days]);
      cluster.clock.advance({ days: days - half });
      assert.doesNotMatch((await cluster.succeed("apply")).stderr, /renew|expires/);
      await cluster.succeed("certs", "renew");
      assert.deepEqual(await distinctDays(cluster), [half]);

      cluster.clock.advance({ days: 1 });
      assert.match((await cluster.succeed("apply", "--dry-run")).stderr, /renew all certificates/);
      assert.deepEqual(await distinctDays(cluster), [half - 1]);
      await cluster.succeed("apply");
      assert.deepEqual(await distinctDays(cluster), [days]);
      assert.match((await cluster.succeed("apply")).stderr, /already matches/);
    });
  }
});

Deno.test("apply renews the certificate of a worker that has missed a renewal", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.clock.advance({ days: 200 });
  await cluster.succeed("certs", "renew", "--force", "m0", "m1", "m2");
  assert.deepEqual(await distinctDays(cluster), [365, 165]);
  await cluster.succeed("apply");
  assert.deepEqual(await distinctDays(cluster), [365]);
});

Deno.test("certs renew renews a short-lived certificate in the last quarter of its life", async () => {
  const cluster = await SimulatedCluster.install(2160);
  cluster.clock.advance({ days: 69 });
  assert.match((await cluster.succeed("certs", "renew")).stderr, /expire within 22 days/);
  assert.deepEqual(await distinctDays(cluster), [90]);
});

Deno.test("certificates with a longer validity than their CA end with it, and apply leaves them", async () => {
  const cluster = await SimulatedCluster.install(20 * 8760);
  assert.deepEqual(await distinctDays(cluster), [3650]);
  cluster.clock.advance({ days: 3000 });
  assert.match((await cluster.succeed("apply")).stderr, /already matches/);
});

Deno.test("the masters give new machines certificates for certificateValidityPeriod", async () => {
  const kubeadm = { clusterConfiguration: { certificateValidityPeriod: "17520h" } };
  const masters = [{ nodeName: "m0", privateIP: "10.88.0.10" }];
  const autoscaling = { namePrefix: "auto-" };
  const files = await installedSite({ overrides: { kubeadm, masters, autoscaling } });
  const script = new TextDecoder().decode(await files.read("/site/assets/scripts/m0.sh"));
  assert.match(script, /^validity_days=730$/m);
});

Deno.test("render renews the certificates in the assets if their validity becomes longer", async () => {
  const files = await installedSite({ installed: false, overrides: { kubeadm: undefined } });
  const read = async (path: string) => new TextDecoder().decode(await files.read(path));
  const definition = JSON.parse(await read(definitionPath));
  for (const certificateValidityPeriod of ["17520h", "4380h"]) {
    const kubeadm = { clusterConfiguration: { certificateValidityPeriod } };
    files.edit(definitionPath, JSON.stringify({ ...definition, kubeadm }));
    await new Workstation({ files }).succeed("render", definitionPath);
    const pem = await read("/site/assets/pki/kubernetes/front-proxy-client.crt");
    assert.equal(daysUntil(certificateDetails(pem).notAfter, new FixedClock().now()), 730);
  }
});
