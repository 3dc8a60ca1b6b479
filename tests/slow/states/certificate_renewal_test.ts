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

const lifetime = (certificateValidityPeriod: string | undefined) => ({
  kubeadm: { clusterConfiguration: { certificateValidityPeriod } },
});

Deno.test("apply gives a running cluster another lifetime, up to the end of the CA", async () => {
  const cluster = await SimulatedCluster.install();
  const table = [["9600h", 400], ["43800h", 1825], ["4800h", 200], [undefined, 365]] as const;
  for (const [period, days] of table) {
    await cluster.edit(lifetime(period));
    assert.match((await cluster.fail(7, "status")).stdout, /certificateValidityPeriod/);
    assert.match((await cluster.succeed("apply")).stderr, /certificateValidityPeriod: .* → /);
    assert.deepEqual(await distinctDays(cluster), [days]);
    assert.match((await cluster.succeed("apply")).stderr, /already matches/);
  }
  cluster.clock.advance({ days: 100 });
  await cluster.edit(lifetime("87600h"));
  await cluster.succeed("apply");
  assert.deepEqual(await distinctDays(cluster), [3550]);
  assert.match((await cluster.succeed("apply")).stderr, /already matches/);
});

Deno.test("certs renew lengthens certificates, and shortens them only with --force", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(lifetime("9600h"));
  const { stderr } = await cluster.succeed("certs", "renew");
  assert.match(stderr, /issued for less than 400 days[^]*store the new lifetime/);
  assert.deepEqual(await distinctDays(cluster), [400]);
  cluster.clock.advance({ days: 1 });
  await cluster.edit(lifetime("7200h"));
  await cluster.succeed("certs", "renew");
  assert.deepEqual(await distinctDays(cluster), [399]);
  await cluster.succeed("certs", "renew", "--force");
  assert.deepEqual(await distinctDays(cluster), [300]);
});

Deno.test("apply finishes a longer lifetime that an interruption has left on some nodes", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(lifetime("9600h"));
  for (const run of ["m1 renew", "w0 renew_kubelet"]) {
    cluster.failing = run;
    await cluster.fail(6, "apply");
  }
  cluster.failing = undefined;
  await cluster.succeed("apply");
  assert.deepEqual(cluster.runs, ["w0 renew_kubelet"]);
  assert.deepEqual(await distinctDays(cluster), [400]);
});

Deno.test("an upgrade and a new master get a lifetime that the cluster has not stored yet", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ ...lifetime("9600h"), kubernetesVersion: "1.36.3" });
  await cluster.succeed("upgrade");
  assert.ok(cluster.runs.indexOf("m0 apply_settings") >= 0);
  assert.ok(cluster.runs.indexOf("m0 apply_settings") < cluster.runs.indexOf("m0 upgrade_node"));
  assert.deepEqual(await distinctDays(cluster), [400]);

  await cluster.edit(lifetime("12000h"));
  await cluster.succeed("certs", "renew");
  cluster.wipe("m2");
  await cluster.succeed("apply");
  assert.deepEqual(await distinctDays(cluster), [500]);
});

Deno.test("a running cluster gets no lifetime that would stop it", async () => {
  const cluster = await SimulatedCluster.install();
  for (const period of ["12m", "365h", "2562048h"]) {
    await cluster.define(lifetime(period));
    assert.match((await cluster.fail(3, "apply", "--render", "--yes")).stderr, /ValidityPeriod/);
    const { stderr } = await cluster.fail(4, "certs", "renew", "--force", "--yes");
    assert.match(stderr, /the running cluster would stop with certificateValidityPeriod/);
    assert.deepEqual([cluster.runs, await distinctDays(cluster)], [[], [365]]);
  }
});

Deno.test("a renewal says when the end of a CA cuts the lifetime", async () => {
  const cluster = await SimulatedCluster.install();
  for (const [certificateValidityPeriod, isCut] of [["43800h", false], ["200000h", true]]) {
    await cluster.edit({ kubeadm: { clusterConfiguration: { certificateValidityPeriod } } });
    const { stderr } = await cluster.succeed("apply", "--yes");
    assert.equal(/warning: a CA ends on 2036-/.test(stderr), isCut, stderr);
  }
});
