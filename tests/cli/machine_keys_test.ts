import assert from "node:assert/strict";
import { healthyAnswer } from "../support/samples/observed_masters.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/** Tests what `apply` does with the keys `host` and `etcd`, and with hooks. The lab tests what nodes do. */

const host = { packages: ["open-iscsi"], modules: ["iscsi_tcp"], sysctl: { "vm.swappiness": 1 } };

Deno.test("a change of host or of a hook stops at the first node that fails", async () => {
  for (const change of [{ host }, { hooks: { postinstall: "./hook.sh" } }]) {
    const cluster = await SimulatedCluster.install();
    cluster.files.edit("/site/hook.sh", "true\n");
    await cluster.edit(change);
    cluster.failing = "w0 node";
    const { code, stderr } = await cluster.hakube("apply", "--yes");
    assert.deepEqual([code, cluster.runs], [6, ["w0 node"]], stderr);
    assert.match(stderr, /w0 goes first/);
  }
});

Deno.test("the plan says what stays when entries leave host", async () => {
  const cluster = await SimulatedCluster.install(undefined, { host });
  await cluster.edit({ host: undefined });
  const { stderr } = await cluster.succeed("apply", "--yes");
  assert.match(
    stderr,
    /open-iscsi is no longer listed, but stays installed[^]*sets vm.swappiness back/,
  );
  await cluster.succeed("status");
});

Deno.test("a package or module that does not exist stops apply before any run", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ host });
  cluster.answers = { absent: { packages: host.packages }, kernel: { missing: host.modules } };
  const { code, stdout, stderr } = await cluster.hakube("apply", "--yes");
  assert.deepEqual([code, cluster.runs], [7, []]);
  assert.match(stdout + stderr, /no such package: open-iscsi[^]*no such module: iscsi_tcp/);
});

Deno.test("settings of etcd restart each member once, and need no worker", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ etcd: { quotaBytes: "8Gi", metrics: true } });
  assert.match(
    (await cluster.hakube("status", "--json")).stdout,
    /its etcd has quotaBytes 2Gi instead of 8Gi/,
  );
  cluster.unreachable.add("w0");
  const { stderr } = await cluster.hakube("apply", "--yes");
  assert.match(stderr, /m0: etcd.quotaBytes 2Gi → 8Gi, etcd.metrics false → true/);
  assert.deepEqual(cluster.runs.filter((run) => !/node|cluster/.test(run)), [
    "m0 upgrade_etcd",
    "m1 upgrade_etcd",
    "m2 upgrade_etcd",
  ], stderr);
});

Deno.test("apply refuses settings of etcd that this cluster cannot get", async () => {
  const cluster = await SimulatedCluster.install(undefined, { etcd: { quotaBytes: "8Gi" } });
  const { etcd } = healthyAnswer(cluster.plan, "m0");
  cluster.answers = {
    etcd: {
      ...etcd,
      statuses: etcd.statuses.replaceAll(/"dbSize":\d+/g, `"dbSize":${3 * 2 ** 30}`),
    },
  };
  const cases: [object | undefined, RegExp][] = [
    [{ quotaBytes: "3Gi" }, /database has 3Gi, so a quota of 3Gi would fill etcd/],
    [undefined, /a quota of 2Gi would fill etcd/],
    [
      { quotaBytes: "8Gi", heartbeatInterval: "1s", electionTimeout: "5s" },
      /apply the new etcd.electionTimeout first/,
    ],
  ];
  for (const [settings, words] of cases) {
    await cluster.edit({ etcd: settings });
    const { code, stderr } = await cluster.hakube("apply", "--yes");
    assert.deepEqual([code, cluster.runs], [7, []], stderr);
    assert.match(stderr, words);
  }
});

Deno.test("a running cluster can give up CoreDNS, but cannot get it back", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ kubeadm: { clusterConfiguration: { dns: { disabled: true } } } });
  await cluster.succeed("apply", "--yes");
  assert.ok(cluster.runs.includes("m0 apply_settings"));
  await cluster.define({ kubeadm: undefined });
  assert.match((await cluster.hakube("render")).stderr, /dns.disabled: the cluster has true/);
});
