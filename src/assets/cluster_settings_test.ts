import assert from "node:assert/strict";
import { markInstalled } from "../../tests/support/in_process/installed_assets.ts";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { AssetsError } from "../errors.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import {
  encryptsSecrets,
  readClusterRecord,
  recordSettings,
  replaceSettings,
} from "./cluster_record.ts";
import {
  assertFixedSettings,
  assertSameAddress,
  clusterSettings,
  hasOtherSettings,
  oldAddresses,
  settingChanges,
} from "./cluster_settings.ts";

const { hooks, kubeadm } = resolvedDefinition();

/** Assets of a running cluster. */
async function runningCluster(): Promise<Rendering<MemoryFiles>> {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  await markInstalled(rendering, rendering.directory);
  await recordSettings(
    rendering,
    rendering.directory,
    clusterSettings(clusterSpec(resolvedDefinition())),
  );
  return rendering;
}

/** Changes that a running cluster cannot follow, and how the error shows them. */
const refused: readonly (readonly [Partial<ClusterDefinition>, ...string[]])[] = [
  [
    { podNetworkCIDR: "10.64.0.0/12" },
    "podNetworkCIDR: the cluster has 10.32.0.0/12, the definition has 10.64.0.0/12",
  ],
  [
    { serviceCIDR: "10.112.0.0/12" },
    "serviceCIDR: the cluster has 10.96.0.0/12, the definition has 10.112.0.0/12",
  ],
  [
    { dnsDomain: "k8s.example" },
    "dnsDomain: the cluster has cluster.local, the definition has k8s.example",
  ],
  [
    { encryptionAtRest: false },
    "encryptionAtRest: the cluster has true, the definition has false",
  ],
  [
    { hooks: { ...hooks, networkProvider: { reference: "calico", source: "bundled", text: "" } } },
    "hooks.networkProvider: the cluster has flannel, the definition has calico",
  ],
  [
    { hooks: { ...hooks, cloudProvider: "external" } },
    "hooks.cloudProvider: the cluster has no value, the definition has external",
  ],
  [
    { kubeadm: { ...kubeadm, clusterConfiguration: { dns: { imageTag: "v1" } } } },
    "kubeadm.clusterConfiguration.dns.imageTag: the cluster has no value, the definition has v1",
  ],
];

Deno.test("a running cluster refuses settings that cannot change, and shows both values", async () => {
  const rendering = await runningCluster();
  const before = rendering.files.snapshot();
  for (const [change, ...lines] of refused) {
    for (const attempt of [() => rendering.render(change), () => rendering.check(change)]) {
      await assert.rejects(attempt, (error) => {
        assert.ok(error instanceof AssetsError);
        assert.deepEqual(error.hints.slice(0, -2), lines);
        return true;
      });
    }
  }
  assert.deepEqual(rendering.files.snapshot(), before);
});

Deno.test("clusterSettings() has the names that cluster.json stores", () => {
  const recorded = Object.keys(clusterSettings(clusterSpec(resolvedDefinition())));
  const stored = [
    ...["masterLoadBalancerAddress", "podNetworkCIDR", "podNetworkMTU", "serviceCIDR", "dnsDomain"],
    ...["encryptionAtRest", "hooks.networkProvider", "hooks.cloudProvider"],
    ...["kubeadm.clusterConfiguration", "kubeadm.initConfiguration"],
    ...["apiServer", "controllerManager", "scheduler", "kubelet", "kubeProxy"],
  ];
  assert.deepEqual(recorded.filter((name) => stored.includes(name)), stored);
  assert.ok(!recorded.includes("clusterName"));
});

Deno.test("the refusal has one line for each setting", async () => {
  const rendering = await runningCluster();
  await assert.rejects(
    rendering.render({ podNetworkCIDR: "10.64.0.0/12", dnsDomain: "k8s.example" }),
    (error) => error instanceof AssetsError && error.hints.length === 4,
  );
});

Deno.test("a running cluster accepts other changes, and a new cluster accepts all", async () => {
  const rendering = await runningCluster();
  await rendering.render({
    masterFQDNs: ["other.example.com"],
    loadBalancer: { type: "keepalived", interface: undefined, virtualRouterId: 9 },
    kubeadm: {
      ...kubeadm,
      initConfiguration: { timeouts: { upgradeManifests: "20m0s" } },
      joinConfiguration: { timeouts: { discovery: "5m0s" } },
    },
  });
  await rendering.render({ audit: false }, { overwriteSecrets: true, destroyCluster: "lab" });
});

/** A load balancer on each node. */
const local = {
  masterLoadBalancerAddress: { host: "127.0.0.1", port: 7443 },
  loadBalancer: { type: "local" },
} as const;

Deno.test("oldAddresses() includes the address that an interrupted change has given to nodes", () => {
  const before = clusterSpec(resolvedDefinition());
  const after = clusterSpec(resolvedDefinition(local));
  const settings = clusterSettings(before);
  assert.deepEqual(oldAddresses({}, after), []);
  assert.deepEqual(oldAddresses({ settings }, before), []);
  assert.deepEqual(oldAddresses({ settings }, after), ["10.88.0.9:6443"]);
  const unfinished = [clusterSettings(after)];
  assert.deepEqual(oldAddresses({ settings, unfinished }, after), ["10.88.0.9:6443"]);
  assert.deepEqual(oldAddresses({ settings, unfinished }, before), ["127.0.0.1:7443"]);
});

Deno.test("assertSameAddress() shows how to change the address of the API, and how to keep it", () => {
  const settings = clusterSettings(clusterSpec(resolvedDefinition(local)));
  assertSameAddress({ settings }, clusterSpec(resolvedDefinition(local)));
  assert.throws(
    () => assertSameAddress({ settings }, clusterSpec(resolvedDefinition())),
    (error) => error instanceof AssetsError && error.hints[1]?.includes('"local"') === true,
  );
});

const extraArgs = (...args: readonly (readonly [name: string, value: string])[]) => ({
  kubeadm: {
    ...kubeadm,
    clusterConfiguration: {
      apiServer: { extraArgs: args.map(([name, value]) => ({ name, value })) },
    },
  },
});

Deno.test("settingChanges() compares arguments by name", () => {
  const settings = clusterSettings(clusterSpec(resolvedDefinition(
    extraArgs(["event-ttl", "1h"], ["v", "2"], ["oidc-client-id", "k8s"]),
  )));
  const spec = clusterSpec(resolvedDefinition(extraArgs(["v", "2"], ["event-ttl", "2h"])));
  assert.deepEqual(settingChanges({ settings }, spec), [
    { name: "apiServer.extraArgs.event-ttl", from: "1h", to: "2h" },
    { name: "apiServer.extraArgs.oidc-client-id", from: "k8s", to: undefined },
  ]);
  assert.deepEqual(settingChanges({ settings: clusterSettings(spec) }, spec), []);
});

Deno.test("settingChanges() ignores settings that only older records have", () => {
  const { clusterConfiguration } = extraArgs(["event-ttl", "1h"]).kubeadm;
  const settings = {
    "kubeadm.clusterConfiguration": clusterConfiguration,
    "kubeadm.initConfiguration": { timeouts: { discovery: "5m0s" } },
  };
  assert.deepEqual(settingChanges({ settings }, clusterSpec(resolvedDefinition())), []);
});

Deno.test("settingChanges() includes settings that hakube adds", () => {
  const settings = clusterSettings(clusterSpec(resolvedDefinition()));
  const changes = settingChanges({ settings }, clusterSpec(resolvedDefinition({ audit: false })));
  assert.ok(changes.some(({ name, to }) => name.endsWith(".audit-log-path") && to === undefined));
});

Deno.test("a running cluster accepts settings that hakube apply can change", async () => {
  const rendering = await runningCluster();
  await rendering.render({ audit: false });
  await rendering.render(local);
  await rendering.render({
    kubeadm: {
      ...extraArgs(["event-ttl", "2h"]).kubeadm,
      kubeletConfiguration: { maxPods: 200 },
      kubeProxyConfiguration: { mode: "ipvs" },
    },
  });
});

Deno.test("a cluster encrypts its Secrets, unless all masters must learn to read them first", async () => {
  const rendering = await runningCluster();
  const { directory, files } = rendering;
  const settings = clusterSettings(clusterSpec(resolvedDefinition()));
  const record = async (change: Parameters<typeof replaceSettings>[2]) => {
    await replaceSettings(rendering, directory, change);
    return encryptsSecrets(await readClusterRecord(files, directory));
  };
  assert.equal(encryptsSecrets(undefined), true);
  assert.equal(await record({ settings: { ...settings, encryptionAtRest: false } }), false);
  assert.equal(await record({ settings, encryption: "accepted" }), false);
  assert.equal(await record({ settings, encryption: "used" }), true);
  assert.equal(await record({ settings }), true);
  assert.equal((await readClusterRecord(files, directory))?.encryption, undefined);
});

Deno.test("recordSettings() records the settings once", async () => {
  const rendering = await runningCluster();
  const { directory, files } = rendering;
  const before = await readClusterRecord(files, directory);
  const later = clusterSettings(clusterSpec(resolvedDefinition({ dnsDomain: "k8s.example" })));
  await recordSettings(rendering, directory, later);
  assert.deepEqual(await readClusterRecord(files, directory), before);
  assert.equal(before?.settings?.["dnsDomain"], "cluster.local");
});

Deno.test("recordSettings() does not create a record", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  await recordSettings(
    rendering,
    rendering.directory,
    clusterSettings(clusterSpec(resolvedDefinition())),
  );
  assert.equal(await readClusterRecord(rendering.files, rendering.directory), undefined);
});

Deno.test("hasOtherSettings() does not trust a record from before an interrupted change", () => {
  const spec = clusterSpec(resolvedDefinition());
  const settings = clusterSettings(spec);
  const other = clusterSettings(clusterSpec(resolvedDefinition({ audit: false })));
  assert.equal(hasOtherSettings({ settings }, spec), false);
  assert.equal(hasOtherSettings({ settings: other }, spec), true);
  // The definition was changed back, but some nodes may have the other settings.
  assert.equal(hasOtherSettings({ settings, unfinished: [other] }, spec), true);
  // Earlier versions of hakube recorded less.
  assert.equal(hasOtherSettings({ settings: { dnsDomain: "cluster.local" } }, spec), true);
});

function canChange(from: Partial<ClusterDefinition>, to: Partial<ClusterDefinition>): boolean {
  const settings = clusterSettings(clusterSpec(resolvedDefinition(from)));
  try {
    assertFixedSettings({ clusterName: "lab", settings }, clusterSpec(resolvedDefinition(to)), "a");
    return true;
  } catch (error) {
    if (error instanceof AssetsError) return false;
    throw error;
  }
}

Deno.test("assertFixedSettings() does not let API servers lose the user's own keys", () => {
  const own = (path: string, encryptionAtRest = false) => ({
    ...extraArgs(["encryption-provider-config", path]),
    encryptionAtRest,
  });
  assert.ok(!canChange(own("/own"), { encryptionAtRest: false }));
  assert.ok(!canChange(own("/own"), own("")));
  assert.ok(!canChange(own("/own"), { encryptionAtRest: true }));
  assert.ok(!canChange(own("/own", true), { encryptionAtRest: true }));
  assert.ok(!canChange({ encryptionAtRest: true }, own("/own")));
  assert.ok(canChange(own("/own"), own("/moved")));
  assert.ok(canChange(own("/own", true), own("/own")));
});

Deno.test("assertFixedSettings() lets a cluster without kube-proxy call its pod network its own", () => {
  const networkProvider = { reference: "none", source: "bundled", text: "" } as const;
  const none = { hooks: { ...hooks, networkProvider } };
  const noProxy = { kubeadm: { ...kubeadm, clusterConfiguration: { proxy: { disabled: true } } } };
  assert.ok(canChange(noProxy, { ...noProxy, ...none }));
  assert.ok(!canChange({}, none));
});

Deno.test("assertFixedSettings() ignores empty keys", () => {
  const empty = { kubeadm: { ...kubeadm, clusterConfiguration: { networking: null } } };
  assert.ok(canChange({}, empty) && canChange(empty, {}));
});
