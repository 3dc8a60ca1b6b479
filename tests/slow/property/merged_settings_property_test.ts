import assert from "node:assert/strict";
import { allNodes } from "../../../src/definition/cluster_definition.ts";
import { valueAt } from "../../../src/definition/json_path.ts";
import { DefinitionError } from "../../../src/errors.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { initDocuments, joinDocuments } from "../../../src/spec/kubeadm_documents.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { fc } from "../../support/property/fast_check.ts";
import {
  checkText,
  createSpec,
  renderScripts,
} from "../../support/property/rendered_definition.ts";

/** Reads the documents that kubeadm gets by itself, without the code that checks them. */

const { auditLogs, auditPolicy, encryptionConfig } = nodePaths;
const gpu = { key: "example.com/gpu", effect: "NoSchedule" };
const cluster = {
  masters: ["10.20.0.10", "10.20.0.11", "10.20.0.12"],
  workers: [{ privateIP: "10.20.0.20", taints: [gpu] }],
  podNetworkCIDR: "10.32.0.0/12",
  serviceCIDR: "10.96.0.0/12",
};

const orNull = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { freq: 8 });

/** Each key may be missing or empty. */
function object(fields: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<unknown> {
  const entries = Object.entries(fields).map(([key, value]) => [key, orNull(value)]);
  return fc.record(Object.fromEntries(entries), { requiredKeys: [] });
}

const list = (entry: fc.Arbitrary<unknown>) => fc.array(orNull(entry), { maxLength: 2 });

/** Most definitions must be valid, or the test would check nothing. */
const rarely = (value: unknown, otherwise: unknown) =>
  fc.nat(9).map((number) => number === 5 ? value : otherwise);

function flags(values: Record<string, readonly string[]>): fc.Arbitrary<unknown> {
  const entries = Object.entries(values).flatMap(([name, own]) =>
    [...own, "", null].map((value) => ({ name, value }))
  );
  return list(fc.oneof(fc.constant({ name: "v", value: "2" }), fc.constantFrom(...entries)));
}

const paths = fc.constantFrom(auditLogs, auditPolicy, encryptionConfig, "/data", "/dev/null");

const apiServer = object({
  extraArgs: flags({
    "encryption-provider-config": [encryptionConfig, "/data/own.yaml"],
    encryption_provider_config: ["/data/own.yaml"],
    "audit-log-path": ["-", "/dev/null", "/data/audit.log", `${auditLogs}/other.log`],
    "audit-policy-file": [auditPolicy, "/dev/null"],
    "enable-admission-plugins": ["AlwaysPullImages", "NodeRestriction,Priority"],
    "disable-admission-plugins": ["Priority", "Priority,NodeRestriction"],
    "authorization-mode": ["Node,RBAC,Webhook", "RBAC", "Node,RBAC,AlwaysAllow"],
    "authorization-config": [],
    "service-cluster-ip-range": [cluster.serviceCIDR, "10.1.0.0/16"],
    "advertise-address": ["10.20.0.10"],
    "bind-address": ["0.0.0.0", "127.0.0.1"],
    "secure-port": ["6443", "443"],
  }),
  extraVolumes: list(fc.record({
    name: fc.constantFrom("audit-logs", "audit-policy", "encryption-config", "a", "b"),
    hostPath: paths,
    mountPath: paths,
    readOnly: orNull(fc.boolean()),
  })),
});

const run = (phase: string) =>
  object({
    nodeRegistration: object({
      kubeletExtraArgs: flags({
        "node-ip": ["10.0.0.1"],
        "register-with-taints": ["a=b:NoSchedule"],
        "max-pods": ["50", "60", "70"],
      }),
      taints: list(fc.constantFrom(gpu, { key: "other", effect: "NoExecute" })),
    }),
    skipPhases: rarely([phase], []),
    patches: object({ directory: fc.constant(null) }),
  });

const settings = object({
  clusterConfiguration: object({
    apiServer,
    controllerManager: object({
      extraArgs: flags({
        "cluster-cidr": [cluster.podNetworkCIDR, "10.1.0.0/16"],
        "allocate-node-cidrs": ["true", "false"],
      }),
    }),
    networking: object({ podSubnet: rarely("10.1.0.0/16", null) }),
    proxy: object({ disabled: rarely(true, false) }),
    dns: object({ disabled: rarely(true, null) }),
    etcd: fc.constant(null),
  }),
  initConfiguration: run("addon/kube-proxy"),
  joinConfiguration: run("control-plane-join/mark-control-plane"),
});

type Entry = Readonly<Record<string, unknown>>;

function entriesAt(document: unknown, ...path: string[]): Entry[] {
  return (valueAt(document, path) ?? []) as Entry[];
}

/** The values of a flag, or kubeadm's own if the list has none. */
function valuesOf(entries: readonly Entry[], name: string, ...defaults: string[]): string[] {
  const values = entries.filter((entry) => `${entry["name"]}`.replaceAll("_", "-") === name)
    .map(({ value }) => `${value ?? ""}`);
  return values.length === 0 ? defaults : [...new Set(values)];
}

function assertFiles(document: unknown, hasOwnPolicy: boolean): void {
  const args = entriesAt(document, "apiServer", "extraArgs");
  const volumes = entriesAt(document, "apiServer", "extraVolumes");
  const mounts = (path: string) =>
    volumes.filter(({ name }, index) =>
      volumes.findLastIndex((other) => other["name"] === name) === index
    ).filter(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`));
  const sources = (name: string) =>
    valuesOf(args, name).map((path) => mounts(path).map(({ hostPath }) => hostPath).join());
  assert.deepEqual(sources("encryption-provider-config"), [encryptionConfig]);
  if (!hasOwnPolicy) assert.deepEqual(sources("audit-policy-file"), [auditPolicy]);
  for (const path of valuesOf(args, "audit-log-path", "").filter((path) => path !== "-")) {
    const [volume, ...others] = mounts(path);
    assert.ok(volume !== undefined && others.length === 0, `${path} is in no volume`);
    assert.ok(volume["readOnly"] !== true && volume["hostPath"] !== "/dev/null");
  }
}

function assertControlPlane(document: unknown): void {
  const args = entriesAt(document, "apiServer", "extraArgs");
  const items = (name: string, otherwise: string) =>
    valuesOf(args, name, otherwise).join().split(",");
  assert.ok(items("enable-admission-plugins", "NodeRestriction").includes("NodeRestriction"));
  assert.ok(!items("disable-admission-plugins", "").includes("NodeRestriction"));
  const hasFile = valuesOf(args, "authorization-config").length > 0;
  const modes = items("authorization-mode", hasFile ? "AlwaysAllow" : "Node,RBAC");
  assert.ok(modes.includes("Node") && !modes.includes("AlwaysAllow"));
  const { podNetworkCIDR: podSubnet, serviceCIDR: serviceSubnet } = cluster;
  const dnsDomain = "cluster.local";
  assert.deepEqual(valueAt(document, ["networking"]), { podSubnet, serviceSubnet, dnsDomain });
  const manager = entriesAt(document, "controllerManager", "extraArgs");
  for (
    const [entries, name, value] of [
      [args, "service-cluster-ip-range", serviceSubnet],
      [args, "advertise-address", "each master's own"],
      [args, "bind-address", "0.0.0.0"],
      [args, "secure-port", "6443"],
      [manager, "cluster-cidr", podSubnet],
      [manager, "allocate-node-cidrs", "true"],
    ] as const
  ) assert.deepEqual(valuesOf(entries, name, value), [value], name);
  assert.ok(valueAt(document, ["etcd", "external"]));
  assert.ok(!valueAt(document, ["proxy", "disabled"]));
}

function assertNodes({ definition, release }: ClusterSpec): void {
  for (const node of allNodes(definition)) {
    const isMaster = node.role === "master";
    const [join] = joinDocuments(definition, release, node);
    for (
      const document of isMaster ? [join, initDocuments(definition, release, node)[0]] : [join]
    ) {
      const args = entriesAt(document, "nodeRegistration", "kubeletExtraArgs");
      assert.deepEqual(valuesOf(args, "node-ip"), [node.privateIP]);
      assert.deepEqual(valuesOf(args, "hostname-override"), [node.nodeName]);
      const keys = entriesAt(document, "nodeRegistration", "taints").map(({ key }) => key);
      const section = document === join ? "joinConfiguration" : "initConfiguration";
      const written = valueAt(definition.kubeadm, [section, "nodeRegistration", "taints"]);
      // An empty list is kubeadm's way to let masters run applications.
      if (isMaster && Array.isArray(written) && written.length === 0) assert.deepEqual(keys, []);
      else assert.ok(keys.includes(isMaster ? "node-role.kubernetes.io/control-plane" : gpu.key));
      if (!isMaster) assert.deepEqual(valuesOf(args, "register-with-taints"), []);
      assert.deepEqual(entriesAt(document, "skipPhases"), []);
    }
  }
}

function checkedOrRefused(kubeadm: unknown) {
  try {
    return checkText(JSON.stringify({ ...cluster, kubeadm }));
  } catch (error) {
    if (error instanceof DefinitionError) return undefined;
    throw error;
  }
}

Deno.test("settings below kubeadm are refused, or all protections are in the result", async () => {
  const numRuns = 3000;
  let accepted = 0;
  const property = fc.property(orNull(settings), (kubeadm) => {
    const checked = checkedOrRefused(kubeadm);
    if (checked === undefined) return;
    accepted++;
    const spec = clusterSpec(checked.definition);
    const [master] = spec.definition.masters;
    assert.ok(master !== undefined);
    const [, document] = initDocuments(spec.definition, spec.release, master);
    assertFiles(document, checked.warnings.some(({ message }) => /own audit policy/.test(message)));
    assertControlPlane(document);
    assertNodes(spec);
  });
  await fc.assert(property, { numRuns });
  assert.ok(accepted > numRuns / 5 && accepted < numRuns * 0.8, `${accepted} were accepted`);
});

Deno.test("empty keys below kubeadm change no script", () => {
  const empty = (keys: string) => Object.fromEntries(keys.split(" ").map((key) => [key, null]));
  const run = { ...empty("patches timeouts skipPhases"), nodeRegistration: empty("taints name") };
  const variants = [
    null,
    empty("clusterConfiguration initConfiguration kubeletConfiguration ignorePreflightErrors"),
    {
      clusterConfiguration: {
        ...empty("etcd networking imageRepository dns proxy certificateValidityPeriod"),
        apiServer: empty("extraArgs extraVolumes certSANs"),
        controllerManager: { extraArgs: [null] },
      },
      initConfiguration: run,
      joinConfiguration: run,
      kubeletConfiguration: empty("evictionHard failSwapOn resolvConf maxPods authentication"),
      kubeProxyConfiguration: empty("mode metricsBindAddress"),
    },
  ];
  for (const packageManager of ["apt", "dnf"]) {
    const scripts = (kubeadm: unknown) =>
      renderScripts(createSpec({ ...cluster, packageManager, kubeadm }));
    for (const kubeadm of variants) assert.deepEqual(scripts(kubeadm), scripts(undefined));
  }
});
