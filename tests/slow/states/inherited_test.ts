import assert from "node:assert/strict";
import type { Difference } from "../../../src/cluster/compare/difference.ts";
import { exitCodes } from "../../../src/errors.ts";
import { type Damage, SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../../support/fakes/valid_definition.ts";

/** What hakube 0.1.0 set only once stays as it is, until the definition changes. The nodes are simulated. */

const controlPlane = "node-role.kubernetes.io/control-plane:NoSchedule";
const starting = { key: "example.com/starting", effect: "NoSchedule" };
const startingTaint = "example.com/starting:NoSchedule";
const failed = exitCodes["check-failed"];

function node(nodeName: string, host: number, keys: object = {}): object {
  return { nodeName, privateIP: `10.88.0.${host}`, sshHostKey: validHostKey, ...keys };
}

const masters = (keys: object = {}) => ({ masters: [node("m0", 10, keys)] });
const workers = (...taints: object[]) => ({ workers: [node("w0", 20, { taints })] });
const noTaints = (name: string) => ({ kubeadm: { [name]: { nodeRegistration: { taints: [] } } } });

async function amend({ files }: SimulatedCluster, name: string, fields: object): Promise<void> {
  const path = `/site/assets/${name}`;
  const document = JSON.parse(new TextDecoder().decode(await files.read(path)));
  files.edit(path, JSON.stringify({ ...document, ...fields }));
}

/** hakube 0.1.0 did not write its version into the record. */
async function installedBy(release: "0.1.0" | "0.2.0", keys: object): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install(undefined, { ...masters(), ...keys });
  await amend(cluster, "cluster.json", { createdWith: release === "0.1.0" ? undefined : release });
  return cluster;
}

async function expect(
  cluster: SimulatedCluster,
  code: number,
  ...words: string[]
): Promise<string> {
  const { stdout, stderr, ...result } = await cluster.hakube(...words);
  assert.equal(result.code, code, `${words.join(" ")}: ${stdout}${stderr}`);
  return `${stdout}${stderr}`;
}

function taintsOf({ nodes }: SimulatedCluster): Record<string, string[]> {
  return Object.fromEntries([...nodes].map(([name, { taints }]) => [name, taints]));
}

interface TaintRow {
  readonly keys: object;
  /** What the nodes have, as arguments of `kubectl taint`. */
  readonly state: readonly [string, ...string[]];
  /** A change of the definition, and the taints of that node after it. */
  readonly change: object;
  readonly then: readonly string[];
}

const taintRows: Readonly<Record<string, TaintRow>> = {
  "an empty list for kubeadm init": {
    keys: noTaints("initConfiguration"),
    state: ["m0", `${controlPlane}-`],
    change: { kubeadm: {} },
    then: [controlPlane],
  },
  "an empty list for kubeadm join": {
    keys: { ...noTaints("joinConfiguration"), ...workers(starting) },
    state: ["w0", `${startingTaint}-`],
    change: workers({ key: "new", effect: "PreferNoSchedule" }),
    then: ["new:PreferNoSchedule"],
  },
  "a removed startup taint": {
    keys: workers(starting),
    state: ["w0", `${startingTaint}-`],
    change: workers(starting, { key: "new", effect: "PreferNoSchedule" }),
    then: ["new:PreferNoSchedule"],
  },
  "a removed control-plane taint": {
    keys: {},
    state: ["m0", `${controlPlane}-`],
    change: masters({ taints: [starting] }),
    then: [startingTaint],
  },
  "schedulable, written after the installation": {
    keys: masters({ schedulable: true }),
    state: ["m0", controlPlane],
    change: masters({ schedulable: true, taints: [starting] }),
    then: [controlPlane, startingTaint],
  },
  "a taint with another value": {
    keys: workers({ ...starting, value: "1" }),
    state: ["w0", "example.com/starting=2:NoSchedule"],
    change: workers({ ...starting, value: "3" }),
    then: ["example.com/starting=3:NoSchedule"],
  },
  "a taint that is still there": {
    keys: workers(starting),
    state: ["w0", startingTaint],
    change: workers(),
    then: [],
  },
};

for (const [name, { keys, state, change, then }] of Object.entries(taintRows)) {
  Deno.test(`a cluster of 0.1.0 keeps its taints until the definition changes: ${name}`, async () => {
    const cluster = await installedBy("0.1.0", keys);
    cluster.taint(...state);
    const before = structuredClone(taintsOf(cluster));
    await expect(cluster, 0, "status");
    await cluster.edit({});
    await expect(cluster, 0, "diff", "--against", "nodes", "--exit-code");
    await expect(cluster, 0, "apply");
    await cluster.edit({ kubernetesVersion: "1.36.1" });
    await expect(cluster, 0, "apply");
    await expect(cluster, 0, "status");
    assert.deepEqual(taintsOf(cluster), before);

    await cluster.edit(change);
    await expect(cluster, failed, "status");
    await expect(cluster, 0, "apply");
    assert.deepEqual(taintsOf(cluster)[state[0]], then);
    await expect(cluster, 0, "status");
  });
}

Deno.test("a cluster of 0.1.0 gets a taint that is written before the first render, and no other", async () => {
  const cluster = await installedBy("0.1.0", workers(starting, { ...starting, key: "old" }));
  cluster.taint("w0", `${startingTaint}-`);
  await cluster.define(workers(starting, { key: "new", effect: "PreferNoSchedule" }));
  const status = await expect(cluster, failed, "status");
  assert.match(status, /^note: w0: it lacks the taint example.com\/starting.*"onlyAtJoin": true/m);
  await expect(cluster, 0, "apply", "--render");
  assert.deepEqual(taintsOf(cluster)["w0"], ["new:PreferNoSchedule"]);
});

Deno.test("a startup taint of 0.1.0 stays one on a new worker, and after a restore", async () => {
  const cluster = await installedBy("0.1.0", workers(starting));
  await expect(cluster, 0, "apply");
  await cluster.edit({
    workers: [20, 21].map((host, index) => node(`w${index}`, host, { taints: [starting] })),
  });
  await expect(cluster, 0, "apply");
  assert.deepEqual(taintsOf(cluster)["w1"], [startingTaint]);
  // A restore changes the taints of nodes like this, after hakube has seen them in place.
  for (const name of ["w0", "w1"]) cluster.taint(name, `${startingTaint}-`);
  await expect(cluster, 0, "status");
  assert.match(await expect(cluster, 0, "apply"), /already matches/);
});

Deno.test("a cluster of 0.2.0 gets its taints back, and an empty list has no effect there", async () => {
  const cluster = await installedBy("0.2.0", noTaints("joinConfiguration"));
  await cluster.edit({});
  const { script } = await cluster.bootFiles("m0");
  assert.match(script, /kind: JoinConfiguration\n(?:.+\n)+? {2}taints:\n +- key: node-role/);
  cluster.taint("m0", `${controlPlane}-`);
  await expect(cluster, failed, "status");
  await expect(cluster, 0, "apply");
  assert.deepEqual(taintsOf(cluster)["m0"], [controlPlane]);
});

Deno.test("a node joins with a taint that has onlyAtJoin, and apply neither adds nor removes it", async () => {
  const cluster = await SimulatedCluster.install(undefined, { ...masters(), ...workers(starting) });
  await expect(cluster, 0, "apply");
  await cluster.edit(workers({ ...starting, onlyAtJoin: true }));
  assert.match(
    (await cluster.bootFiles("w0")).script,
    /- key: example.com\/starting\n +effect: NoSchedule\n(?! )/,
  );
  await expect(cluster, 0, "apply");
  assert.deepEqual(taintsOf(cluster)["w0"], [startingTaint]);
  cluster.taint("w0", `${startingTaint}-`);
  assert.doesNotMatch(await expect(cluster, 0, "status"), /lacks/);
  assert.match(await expect(cluster, 0, "apply"), /already matches/);
});

/** `kept`: a note, and `apply` does not undo it. `until-script`: the same while the boot scripts are those of 0.1.0. */
type Row = readonly ["kept" | "until-script" | "problem", RegExp, Damage];

const other = "0".repeat(64);
const manifest = (line: string): Damage => ({
  node: "m0",
  from: "compared",
  to: `${line}\ncompared`,
});
const unit = (name: string, to: string): Damage => ({
  node: "m0",
  from: new RegExp(`(?<=Id=${name}\\.service\\n(?:.+\\n)*?ActiveState=)\\w+`),
  to,
});

/** A new kind of difference needs rows here, or the reason why it has none. */
const rows: Readonly<Record<Difference["fixedBy"], readonly Row[] | string>> = {
  "firewall": "only --open-firewall repairs it, which apply_everything_test.ts tries",
  "settings": [
    ["kept", /kubeProxy.metricsBindAddress in the ConfigMap kube-proxy has 0.0.0.0/, {
      from: "127.0.0.1:10249",
      to: "0.0.0.0:10249",
    }],
    ["kept", /mode=ipvs in the ConfigMap kube-proxy/, {
      from: "metricsBindAddress:",
      to: "mode: ipvs\\nmetricsBindAddress:",
    }],
    ["kept", /the DaemonSet kube-proxy is missing/, { from: '"DaemonSet"', to: '"Other"' }],
    ["kept", /masterLoadBalancerAddress in the ConfigMap kube-proxy/, {
      from: /(?<=server: https:..)[\d.]+/,
      to: "own",
    }],
    ["kept", /maxPods=250 in the ConfigMap kubelet-config/, {
      from: "podPidsLimit:",
      to: "maxPods: 250\\npodPidsLimit:",
    }],
    ["kept", /w0: kubelet.failSwapOn has false/, {
      node: "w0",
      from: "cgroupDriver:",
      to: "failSwapOn: false\ncgroupDriver:",
    }],
    ["kept", /w0: --anonymous-auth in its kubeadm-flags.env/, {
      node: "w0",
      from: "--node-ip",
      to: "--anonymous-auth=true --node-ip",
    }],
    ["kept", /m0: apiServer.extraArgs.audit-log-maxage has 1/, {
      node: "m0",
      from: "\0--audit-log-maxage=30",
      to: "\0--audit-log-maxage=1",
    }],
    ["kept", /m0: --v=5 in /, manifest("-    - --v=5")],
    [
      "kept",
      /m0: --bind-address=127.0.0.1 is missing/,
      manifest("+    - --bind-address=127.0.0.1"),
    ],
    [
      "kept",
      /m0: image: mine in /,
      manifest("-    image: mine\n+    image: registry.k8s.io/kube-scheduler"),
    ],
    ["problem", /ConfigMap kubeadm-config are missing/, {
      from: '"kubeadm-config"',
      to: '"other"',
    }],
  ],
  "boot-script": [
    ["until-script", /w0: \/etc\/containerd\/config.toml was changed/, {
      node: "w0",
      from: /^\w{64}(?= {2}\/etc\/containerd\/config.toml$)/m,
      to: other,
    }],
    ["until-script", /w0: its kernel setting vm.overcommit_memory/, {
      node: "w0",
      from: /^$/,
      to: "vm.overcommit_memory 0",
    }],
    ["problem", /ca.key has the mode 0644/, {
      node: "m0",
      from: /^0600(?=.*\/ca.key$)/m,
      to: "0644",
    }],
    ["problem", /its service etcd is inactive/, unit("etcd", "inactive")],
  ],
  "etcd": [["until-script", /m0: \S+etcd.service was changed/, {
    node: "m0",
    from: /^\w{64}(?= {2}\S+\/etcd.service$)/m,
    to: other,
  }]],
  "start": [["problem", /its service containerd is failed/, unit("containerd", "failed")]],
  "taints": "they have the table above",
  "dns": "it is a note in every cluster",
  "changed-script": "it is a note in every cluster",
  "network": "it needs the key podNetwork, which 0.1.0 does not have",
  "install": "the node is not in the cluster",
  "none": "it is the result of the rule",
};

Deno.test("changes by hand in a cluster of 0.1.0 are notes, and apply does not undo them", async (t) => {
  const cluster = await installedBy("0.1.0", {});
  const all = Object.values(rows).flatMap((own) => typeof own === "string" ? [] : own);
  const each = async (
    check: (verdict: Row[0], line: (kind: string) => RegExp) => Promise<void>,
  ) => {
    for (const [verdict, words, damage] of all) {
      cluster.damages.clear();
      cluster.damages.add(damage);
      const line = (kind: string) => new RegExp(`^${kind}: .*${words.source}`, "m");
      await t.step(words.source, () => check(verdict, line));
    }
  };
  const assertStatus = async (isNote: boolean, line: (kind: string) => RegExp) =>
    assert.match(
      await expect(cluster, isNote ? 0 : failed, "status"),
      line(isNote ? "note" : "problem"),
    );

  await amend(cluster, "manifest.json", { versions: undefined });
  await each((verdict, line) => assertStatus(verdict !== "problem", line));
  await cluster.edit({ containerdVersion: cluster.plan.definition.containerdVersion });
  await each(async (verdict, line) => {
    await assertStatus(verdict === "kept", line);
    if (verdict !== "kept") return;
    assert.match(await expect(cluster, failed, "apply"), /would be lost[^]*--remove-settings/);
    assert.deepEqual(cluster.runs, []);
  });
});

Deno.test("settings of a cluster of 0.1.0 follow a changed definition, and are enforced after an apply", async () => {
  const cluster = await installedBy("0.1.0", {});
  await cluster.edit({
    kubeadm: { kubeProxyConfiguration: { metricsBindAddress: "0.0.0.0:10249" } },
  });
  await expect(cluster, failed, "status");
  await expect(cluster, 0, "apply");
  cluster.damages.add({ from: "0.0.0.0:10249", to: "10.0.0.1:10249" });
  await expect(cluster, failed, "status");
});
