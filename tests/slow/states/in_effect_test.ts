import assert from "node:assert/strict";
import { exitCodes } from "../../../src/errors.ts";
import { healthyAnswer } from "../../support/samples/observed_masters.ts";
import { type Damage, SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";

/** `status`, `diff --against nodes` and `apply` see the same differences. The nodes are simulated. */

const kubelet = (kubeletConfiguration: object) => ({ kubeadm: { kubeletConfiguration } });
const flag = {
  kubeadm: {
    clusterConfiguration: { apiServer: { extraArgs: [{ name: "event-ttl", value: "3h" }] } },
  },
};

async function assertEveryCommandSays(cluster: SimulatedCluster, words: RegExp): Promise<void> {
  assert.match((await cluster.hakube("status")).stdout, words);
  const diff = await cluster.hakube("diff", "--against", "nodes", "--exit-code");
  assert.match(diff.stdout, words);
  assert.equal(diff.code, exitCodes.different);
  const plan = await cluster.hakube("apply", "--dry-run", "--remove-settings", "--json");
  assert.match(plan.stdout, new RegExp(words.source.replace(/^\w\d: /, "")));
}

async function assertMatches(cluster: SimulatedCluster): Promise<void> {
  assert.match((await cluster.hakube("apply")).stderr, /already matches/);
  assert.deepEqual(cluster.runs, []);
  const { code, stdout } = await cluster.hakube("status");
  assert.deepEqual([code, stdout.match(/^(problem|note).*/gm)], [0, null], stdout);
}

Deno.test("install names the flag that it leaves out, and no command calls it done", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(flag);
  const { stderr } = await cluster.succeed("install");
  assert.match(stderr, /nodes ok[^]*leaves out[^]*event-ttl: no value → 3h\n.*hakube apply/);
  await cluster.fail(exitCodes["check-failed"], "status");
  await assertEveryCommandSays(
    cluster,
    /m2: apiServer.extraArgs.event-ttl has no value instead of 3h/,
  );
  await cluster.succeed("apply");
  await assertMatches(cluster);
});

Deno.test("a value of the definition that is false counts as a difference", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(kubelet({ cpuCFSQuota: false }));
  await cluster.hakube("install");
  await assertEveryCommandSays(
    cluster,
    /kubelet.cpuCFSQuota in the ConfigMap kubelet-config has no value instead of false/,
  );
});

const unit = (name: string, property: string) =>
  new RegExp(`(?<=Id=${name}\\.service\\n(?:.+\\n)*?${property}=)\\w+`);
const digest = (path: string) => new RegExp(`^\\w{64}(?=  ${path}$)`, "m");
const other = "0".repeat(64);

const damages: readonly (readonly [RegExp, Damage])[] = [
  [/w0: its service containerd is failed/, {
    node: "w0",
    from: unit("containerd", "ActiveState"),
    to: "failed",
    repairedBy: "w0 start_services",
  }],
  [/m1: its service etcd will not start after a boot/, {
    node: "m1",
    from: unit("etcd", "UnitFileState"),
    to: "disabled",
    repairedBy: "m1 start_services",
  }],
  [/m1: its service etcd is inactive/, {
    node: "m1",
    from: unit("etcd", "ActiveState"),
    to: "inactive",
    repairedBy: "m1 node",
  }],
  [/w0: \/etc\/containerd\/config.toml was changed/, {
    node: "w0",
    from: digest("/etc/containerd/config.toml"),
    to: other,
    repairedBy: "w0 node",
  }],
  [/m2: \S+\/ca.key has the mode 0644 instead of 0600/, {
    node: "m2",
    from: /^0600(?=.*\/ca.key$)/m,
    to: "0644",
    repairedBy: "m2 node",
  }],
  [/w0: its kubelet has not loaded/, {
    node: "w0",
    from: /1000(?= {2}\/var\/lib\/kubelet\/config.yaml)/,
    to: "9000",
    repairedBy: "w0 apply_settings",
  }],
  [/w0: kubelet.failSwapOn has false instead of no value/, {
    node: "w0",
    from: "cgroupDriver:",
    to: "failSwapOn: false\ncgroupDriver:",
    repairedBy: "w0 apply_settings",
  }],
  // An earlier release did not set it, but this cluster has had it.
  [/w0: kubelet.podPidsLimit has no value instead of 4096/, {
    node: "w0",
    from: "podPidsLimit: 4096",
    to: "",
    repairedBy: "w0 apply_settings",
  }],
  [/w0: --anonymous-auth in its kubeadm-flags.env overrides/, {
    node: "w0",
    from: "--node-ip",
    to: "--anonymous-auth=true --v=2 --node-ip",
    repairedBy: "w0 apply_settings",
  }],
  [/the DaemonSet kube-proxy is missing/, {
    from: '"DaemonSet"',
    to: '"Other"',
    repairedBy: "m0 apply_settings",
  }],
  // Only the running program has it, and not the manifest.
  [/m1: apiServer.extraArgs.audit-log-maxage has 1 instead of 30/, {
    node: "m1",
    from: "\0--audit-log-maxage=30",
    to: "\0--audit-log-maxage=1",
    repairedBy: "m1 apply_settings",
  }],
  [/m1: --v=5 in \/etc\/kubernetes\/manifests is not in the definition/, {
    node: "m1",
    from: "compared",
    to: "-    - --v=5\ncompared",
    repairedBy: "m1 apply_settings",
  }],
  [/m1: --authorization-mode=Node,RBAC is missing/, {
    node: "m1",
    from: "compared",
    to: "+    - --authorization-mode=Node,RBAC\ncompared",
    repairedBy: "m1 apply_settings",
  }],
  [/kubelet.podPidsLimit in the ConfigMap kubelet-config has 9 instead of 4096/, {
    from: "podPidsLimit: 4096",
    to: "podPidsLimit: 9",
    repairedBy: "m0 apply_settings",
  }],
  [/masterLoadBalancerAddress in the ConfigMap kube-proxy has old:6443/, {
    from: /(?<=server: https:..)[\d.]+/,
    to: "old",
    repairedBy: "m0 apply_settings",
  }],
  [/the settings in the ConfigMap kubeadm-config are missing/, {
    from: '"kubeadm-config"',
    to: '"other"',
    repairedBy: "m0 apply_settings",
  }],
  [/m1: image: mine\/scheduler in \S+ is not what kubeadm would write/, {
    node: "m1",
    from: "compared",
    to: "-    image: mine/scheduler\n+    image: registry.k8s.io/kube-scheduler\ncompared",
    repairedBy: "m1 apply_settings",
  }],
  [/m1: \S+\/apiserver.key is missing, or does not belong to its certificate/, {
    node: "m1",
    field: "wrongKeys",
    from: "",
    to: "/etc/kubernetes/pki/apiserver.key\n",
    repairedBy: "m1 node",
  }],
  [/m1: \S+\/sa.pub is damaged/, {
    node: "m1",
    field: "wrongKeys",
    from: "",
    to: "/etc/kubernetes/pki/sa.pub\n",
    repairedBy: "m1 node",
  }],
  [/w0: its services could not be read/, {
    node: "w0",
    from: /^Id=.*/s,
    to: "",
    repairedBy: "w0 node",
  }],
  [/w0: \S+config.toml could not be read/, {
    node: "w0",
    from: digest("/etc/containerd/config.toml"),
    to: "",
    repairedBy: "w0 node",
  }],
  // A worker may be compromised.
  ...["a: &a { b: *a }\n", Array.from({ length: 20_000 }, (_, key) => `k${key}: 1\n`).join("")]
    .map((text) =>
      [/w0: \S+\/config.yaml is missing or damaged/, {
        node: "w0",
        from: "cgroupDriver:",
        to: `${text}cgroupDriver:`,
        repairedBy: "w0 apply_settings",
      }] as const
    ),
  [/featureGates.Some=false in the ConfigMap kubelet-config is not in the definition/, {
    from: "podPidsLimit:",
    to: "featureGates: { Some: false }\\npodPidsLimit:",
    repairedBy: "m0 apply_settings",
  }],
  [/CoreDNS lacks the rules/, {
    from: "topologySpreadConstraints",
    to: "other",
    repairedBy: "m0 cluster",
  }],
];

Deno.test("apply repairs each change by hand that status and diff name", async (t) => {
  const cluster = await SimulatedCluster.install();
  await assertMatches(cluster);
  for (const [words, damage] of damages) {
    await t.step(words.source, async () => {
      cluster.damages.clear();
      cluster.damages.add(damage);
      await assertEveryCommandSays(cluster, words);
      const isAdded = words.source.includes("not in the definition");
      const { stderr } = await cluster.succeed("apply", ...(isAdded ? ["--remove-settings"] : []));
      assert.match(stderr, words);
      await assertMatches(cluster);
    });
  }
});

Deno.test("apply removes an added setting only with --remove-settings", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.damages.add({ from: "podPidsLimit:", to: "maxPods: 250\\npodPidsLimit:" });
  const { code, stderr } = await cluster.hakube("apply");
  assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []]);
  assert.match(stderr, /maxPods=250 in the ConfigMap kubelet-config[^]*--remove-settings/);
  // It does not stand in the way of a lost master.
  cluster.wipe("m2");
  const replaced = await cluster.hakube("apply");
  assert.deepEqual([replaced.code, cluster.runs], [0, ["m2 node", "m2 cluster"]], replaced.stderr);
});

Deno.test("apply fails if a difference is still there after all stages", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.damages.add({ node: "m1", from: "\0--profiling=false", to: "\0--profiling=true" });
  const { stderr } = await cluster.fail(exitCodes["check-failed"], "apply");
  assert.match(
    stderr,
    /still differs from its definition\n.*m1: apiServer.extraArgs.profiling has true/,
  );
});

Deno.test("apply changes no setting while etcd has no quorum", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(kubelet({ maxPods: 150 }));
  const { etcd, master } = healthyAnswer(cluster.plan, "m0");
  const status = {
    etcd: { ...etcd, health: "[]", statuses: "[]", listening: "" },
    master: { ...master, apiServers: "" },
    cluster: { nodes: "", pods: "", podRefusals: "" },
  };
  const versions = { apiServer: "1.36.0", nodes: "", etcdFiles: "" };
  Object.assign(cluster.answers, { status, master: status.master, etcd: status.etcd, versions });
  const { code, stderr } = await cluster.hakube("apply");
  assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []], stderr);
  assert.match(stderr, /etcd has no quorum/);
});

Deno.test("settings of the kubelets that fail on the first worker are undone, and reach no other node", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(kubelet({ evictionHard: { "nodefs.available": "99%" } }));
  cluster.failing = "w0 apply_settings";
  await cluster.fail(exitCodes.script, "apply");
  assert.deepEqual(cluster.runs.slice(3), ["w0 apply_settings", "m0 undo_settings"]);
});

Deno.test("a worker that is off does not block new settings, and gets them with the next apply", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit(kubelet({ maxPods: 150 }));
  cluster.unreachable.add("w0");
  await cluster.fail(exitCodes.connection, "apply");
  assert.ok(cluster.runs.includes("m2 apply_settings"));
  const idle = await cluster.hakube("apply");
  assert.deepEqual([idle.code, cluster.runs], [exitCodes.connection, []], idle.stderr);
  const status = await cluster.hakube("status");
  assert.match(status.stdout, /^note: w0: its services and settings are not checked/m);
  assert.equal(status.code, 0, status.stdout);

  cluster.unreachable.clear();
  assert.match(
    (await cluster.hakube("status")).stdout,
    /w0: kubelet.maxPods has no value instead of 150/,
  );
  await cluster.succeed("apply");
  await assertMatches(cluster);
});

Deno.test("install restarts containerd on one node first, and on no other after a failure", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ proxy: { https: "http://proxy.example:3128" } });
  cluster.failing = "w0 node";
  await cluster.fail(exitCodes.script, "install");
  assert.deepEqual(cluster.runs.filter((run) => run.endsWith(" node")), ["w0 node"]);
});
