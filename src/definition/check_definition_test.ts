import { deepEqual, equal, ok, throws } from "node:assert/strict";
import { cpuUsage } from "node:process";
import { definitionDeps } from "../../tests/support/samples/definition_deps.ts";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { validDefinition, validHostKey } from "../../tests/support/fakes/valid_definition.ts";
import { DefinitionError } from "../errors.ts";
import { checkDefinition, type CheckedDefinition } from "./check_definition.ts";
import { parseDefinition } from "./parse_definition.ts";

function check(definition: unknown): CheckedDefinition {
  return checkDefinition(parseDefinition(JSON.stringify(definition), "x.json"), definitionDeps());
}

const smallest = {
  masterLoadBalancerAddress: "LB.example.com",
  masters: [{ nodeName: "m0", privateIP: "10.88.0.10" }],
};

/** SSH settings of a node if the definition has none. */
const noSshSettings = {
  port: undefined,
  user: undefined,
  jumpHost: undefined,
  loginKey: undefined,
  hostKey: undefined,
};

Deno.test("checkDefinition() warns about a single master, which runs no applications", () => {
  deepEqual(check(smallest).warnings.map(({ rule }) => rule), ["one-master", "no-room-for-pods"]);
  const masters = smallest.masters.map((node) => ({ ...node, schedulable: true }));
  deepEqual(check({ ...smallest, masters }).warnings.map(({ rule }) => rule), ["one-master"]);
});

Deno.test("checkDefinition() applies every default", () => {
  const { definition } = check(smallest);
  const { masters, hooks: _, mirrors, kubeadm, ignorePreflight, snapshots, input, ...settings } =
    definition;
  deepEqual(input, smallest);
  deepEqual(settings, {
    clusterName: "kubernetes",
    masterFQDNs: [],
    masterLoadBalancerAddress: { host: "lb.example.com", port: 6443 },
    kubernetesVersion: "1.37.2",
    etcdVersion: "3.6.14",
    containerdVersion: "2.3.7",
    etcdPKIDir: "pki/etcd",
    sshKeysDir: "pki/ssh",
    scriptsDir: "scripts",
    etcdCACommonName: "etcd-ca",
    etcdClientCommonName: "etcd-client",
    etcdCACertExpiryHours: 87600,
    podNetworkCIDR: "10.32.0.0/12",
    recipients: [],
    podNetwork: undefined,
    apiServerFiles: [],
    applicationCheck: undefined,
    serviceCIDR: "10.96.0.0/12",
    dnsDomain: "cluster.local",
    workers: [],
    loadBalancer: { type: "external" },
    proxy: undefined,
    trustedCAs: [],
    encryptionAtRest: true,
    audit: true,
    addons: [],
    autoscaling: undefined,
  });
  deepEqual(masters, [{
    role: "master",
    nodeName: "m0",
    privateIP: "10.88.0.10",
    privateIPs: ["10.88.0.10"],
    packageManager: "apt",
    publicIP: "10.88.0.10",
    ssh: { ...noSshSettings, host: "10.88.0.10" },
    labels: {},
    taints: [],
    schedulable: false,
  }]);
  deepEqual([mirrors.etcdReleases, snapshots], [undefined, undefined]);
  deepEqual([...kubeadm.ignorePreflightErrors, ...ignorePreflight], []);
});

Deno.test("checkDefinition() installs flannel by default, and runs no other hooks", () => {
  deepEqual(check(smallest).definition.hooks, {
    cloudProvider: undefined,
    cloudProviderConfig: undefined,
    preinstall: undefined,
    networkProvider: { reference: "flannel", source: "bundled", text: "" },
    cloudControllerManager: undefined,
    postinstall: undefined,
  });
});

Deno.test("checkDefinition() prefers the SSH settings of a node to those of the cluster", () => {
  const { masters, workers } = check(validDefinition()).definition;
  deepEqual(masters[0]?.ssh, {
    host: "bastion_master0",
    port: 2222,
    user: "root",
    jumpHost: "none",
    loginKey: "keys/master0",
    hostKey: validHostKey,
  });
  deepEqual(masters[1]?.ssh, {
    host: "203.0.113.11",
    port: 22,
    user: "admin",
    jumpHost: "ops@bastion.example.com:2222,inner",
    loginKey: "~/.ssh/id_ed25519",
    hostKey: undefined,
  });
  equal(workers[0]?.ssh.host, "10.88.0.20");
});

Deno.test("checkDefinition() normalizes values", () => {
  const { definition } = check(validDefinition({
    scriptsDir: "./boot/scripts/",
    masterFQDNs: ["Kube.example.com", "kube.EXAMPLE.com"],
    masterLoadBalancerAddress: "10.88.0.9:443",
    etcdCACertExpiry: "100000h30m",
  }));
  equal(definition.scriptsDir, "boot/scripts");
  deepEqual(definition.masterFQDNs, ["kube.example.com"]);
  deepEqual(definition.masterLoadBalancerAddress, { host: "10.88.0.9", port: 443 });
  equal(definition.etcdCACertExpiryHours, 100000.5);
  deepEqual(definition.mirrors.kubernetesPackages, {
    url: "https://mirror.example.com/core:/stable:",
    keyFingerprint: "DE15B14486CD377B9E876E1A234654DA9A296436",
    sha256: {},
    ca: undefined,
    credentialsFile: undefined,
  });
  deepEqual(Object.keys(definition.mirrors.manifests["flannel"]?.sha256 ?? {}), ["any"]);
  deepEqual(Object.keys(definition.mirrors.etcdReleases?.sha256 ?? {}), ["amd64"]);
  equal(definition.mirrors.images["localhost:5000"]?.url, "http://m");
});

Deno.test("checkDefinition() reads the text of hooks from its deps", () => {
  const deps = definitionDeps({ hookText: (reference) => `echo ${reference}\n` });
  const parsed = parseDefinition(JSON.stringify(validDefinition()), "x.json");
  const { hooks } = checkDefinition(parsed, deps).definition;
  deepEqual(hooks.preinstall, {
    reference: "./hooks/prepare.sh",
    source: "file",
    text: "echo ./hooks/prepare.sh\n",
  });
  equal(hooks.cloudProvider, "external");
});

Deno.test("checkDefinition() reports all kinds of problems at once, in the order of the text", () => {
  const text = `{
  "masterLoadBalancerAddress": "lb", "clustername": "x",
  "sshPort": "22"
  "masters": [
    {"nodeName": "A", "privateIP": "10.88.0.1"},
    {"nodeName": "b", "privateIP": "10.88.0.1"},
    {"nodeName": "c", "privateIP": "10.88.0.3"},
  ],
  "hooks": {"networkProvider": "weave"}
}`;
  const found = textProblems(text).map(({ line, column, rule }) => `${line}:${column} ${rule}`);
  deepEqual(found, [
    "2:38 unknown-key",
    "3:14 wrong-type",
    "4:3 syntax",
    "5:18 node-name",
    "6:36 duplicate-address",
    "9:32 unknown-hook",
  ]);
});

Deno.test("checkDefinition() does not report missing keys in a truncated text", () => {
  deepEqual(textProblems('{"masters": [{').map(({ rule }) => rule), ["syntax"]);
});

Deno.test("checkDefinition() reports warnings together with errors", () => {
  const definition = { ...smallest, sshPort: 0 };
  const problems = textProblems(JSON.stringify(definition));
  deepEqual(problems.map(({ severity }) => severity).toSorted(), ["error", "warning"]);
  throws(() => check(definition), (error) => {
    ok(error instanceof DefinitionError);
    equal(error.file, "x.json");
    equal(error.message, "x.json has 1 problem");
    return true;
  });
});

Deno.test("checkDefinition() counts the problems after the first hundred", () => {
  const problems = textProblems(JSON.stringify({ ...smallest, workers: Array(150).fill(1) }));
  equal(problems.length, 101);
  // One of the 151 is the warning about the single master.
  equal(problems.at(-1)?.message, "and 51 more problems");
  const keys = Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`x${index}`, 1]));
  const keyProblems = textProblems(JSON.stringify({ ...smallest, ...keys }));
  equal(keyProblems.at(-1)?.message, "and 201 more problems");
});

Deno.test("checkDefinition() reports millions of problems within seconds", () => {
  // Time on the clock would depend on the other tests.
  const started = cpuUsage();
  for (
    const text of [
      "$%^ {]".repeat(1_700_000),
      "$%^ {]".repeat(1_000_000),
      `{"masters": [${"1,".repeat(240_000)}]}`,
      `{${'"a":1,'.repeat(120_000)}}`,
      `{${Array.from({ length: 120_000 }, (_, index) => `"k${index}":1`).join()}}`,
      `{"clusterName": "${"a".repeat(8_000_000)}"}`,
    ]
  ) ok(textProblems(text).length > 0);
  const { user, system } = cpuUsage(started);
  ok(user > 0 && user + system < 20_000_000, `${user} and ${system} microseconds`);
});

Deno.test("checkDefinition() suggests corrections", () => {
  const hint = (overrides: Record<string, unknown>, path: string) =>
    textProblems(JSON.stringify(validDefinition(overrides))).find((it) => it.path === path)?.hint;
  const worker = { nodeName: "w", privateIP: "10.88.0.20" };
  equal(hint({ master: [] }, "/master"), 'did you mean "masters"?');
  equal(
    hint({ workers: [{ ...worker, lables: {} }] }, "/workers/0/lables"),
    'did you mean "labels"?',
  );
  equal(
    hint({ workers: [{ ...worker, clusterName: "x" }] }, "/workers/0/clusterName"),
    'move "clusterName" to the top level of the definition',
  );
  equal(hint({ sshPort: "22" }, "/sshPort"), "remove the quotes");
  equal(hint({ clusterName: 5 }, "/clusterName"), 'put it in double quotes: "5"');
  equal(
    hint({ etcdVersion: 3.6 }, "/etcdVersion"),
    "write all three parts of the version",
  );
  equal(
    hint({ loadBalancer: "keepalived" }, "/loadBalancer"),
    'write { "type": "keepalived" }',
  );
  equal(
    hint({ loadBalancer: "metallb" }, "/loadBalancer"),
    'its keys are "type", "interface", "virtualRouterId"',
  );
  const taints = [{ key: "a", effect: "noschedule" }];
  equal(
    hint({ workers: [{ ...worker, taints }] }, "/workers/0/taints/0/effect"),
    'did you mean "NoSchedule"?',
  );
  equal(
    hint(
      { mirrors: { kubernetesPackages: { url: "http://a", sha256: "x" } } },
      "/mirrors/kubernetesPackages/sha256",
    ),
    'use "keyFingerprint": packages are verified by their signature',
  );
});
