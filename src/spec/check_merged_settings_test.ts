import assert from "node:assert/strict";
import { definitionDeps } from "../../tests/support/samples/definition_deps.ts";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { bundledHooks } from "../assets/templates.ts";
import { requiredKubeletFlags } from "./kubelet_flags.ts";
import { defaultEvictionHard } from "./kubelet_settings.ts";
import { knownNetworks } from "./network/network_providers.ts";
import { nodePaths } from "./node_paths.ts";

const masters = ["10.20.0.10", "10.20.0.11", "10.20.0.12"];

function problems(kubeadm: object, others: object = {}): string {
  const text = JSON.stringify({ masters, kubeadm, ...others });
  return textProblems(text, definitionDeps({ bundledHooks, networks: knownNetworks }))
    .filter(({ path }) => path.startsWith("/kubeadm"))
    .map(({ severity, message }) => `${severity}: ${message}`).join("\n");
}

/** @param flags as `NAME=VALUE` */
function list(...flags: string[]) {
  return flags.map((flag) => ({ name: flag.split("=")[0], value: flag.replace(/^.*?=/, "") }));
}

function program(name: string, flags: string[], extraVolumes: object[] = []) {
  return { clusterConfiguration: { [name]: { extraArgs: list(...flags), extraVolumes } } };
}

const apiServer = (...flags: string[]) => program("apiServer", flags);

function volume(name: string, mountPath: string, hostPath = mountPath, readOnly = false) {
  return { name, mountPath, hostPath, readOnly };
}

const none = /^$/;

function assertRows(rows: readonly (readonly [kubeadm: object, RegExp, others?: object])[]): void {
  for (const [kubeadm, expected, others] of rows) {
    assert.match(problems(kubeadm, others), expected, JSON.stringify([kubeadm, others]));
  }
}

Deno.test("checkMergedSettings() keeps the encryption of Secrets", () => {
  const { encryptionConfig } = nodePaths;
  const flag = (path: string) => `encryption-provider-config=${path}`;
  const volumes = (...list: object[]) => program("apiServer", [], list);
  const [lost, replaced] = [/^error: this takes the key/, /^error: this replaces hakube's enc/];
  assertRows([
    [apiServer(flag("")), lost],
    [apiServer(flag(""), flag(encryptionConfig)), lost],
    [apiServer(flag("/etc/kubernetes/pki/own.yaml")), replaced],
    [volumes(volume("encryption-config", encryptionConfig, "/dev/null")), lost],
    [volumes(volume("encryption-config", encryptionConfig, "/etc/other")), replaced],
    [apiServer(flag(encryptionConfig)), none],
    [volumes(volume("encryption-config", "/etc/kubernetes/encryption/")), none],
    [apiServer(flag("/etc/kubernetes/pki/own.yaml")), none, { encryptionAtRest: false }],
  ]);
});

Deno.test("checkMergedSettings() names a volume that is in the way of one of hakube", () => {
  const { auditLogs, auditPolicy, encryptionConfig } = nodePaths;
  const volumes = (...list: object[]) => program("apiServer", [], list);
  const hakubes = {
    "audit-logs": auditLogs,
    "audit-policy": auditPolicy,
    "encryption-config": encryptionConfig,
  };
  for (const [name, path] of Object.entries(hakubes)) {
    assertRows([
      [volumes(volume("mine", path)), none],
      [volumes(volume("mine", `${path}/`)), none],
      [volumes(volume("mine", path, "/srv")), RegExp(`^error: the volume "${name}" of hakube .*$`)],
      [
        volumes(volume(name, "/srv")),
        /^error: this replaces hakube's volume with the same name.*$/,
      ],
    ]);
  }
  assertRows([
    [volumes(volume("audit-logs", auditLogs, "/srv")), none],
    [volumes(volume("mine", auditLogs, "/srv")), none, { audit: false }],
    [volumes(volume("a", "/srv"), volume("b", "/srv")), /^error: the volume "a" is at "\/srv".*$/],
  ]);
});

Deno.test("checkMergedSettings() keeps the audit log", () => {
  const { auditLogs, auditPolicy } = nodePaths;
  const volumes = (...list: object[]) => program("apiServer", [], list);
  const off = /^error: this turns off the audit log/;
  assertRows([
    [apiServer("audit-log-path="), off],
    [apiServer("audit-log-path=/dev/null"), off],
    [apiServer("audit-log-path=/tmp/audit.log"), off],
    [apiServer(`audit-log-path=${auditLogs}/../audit.log`), off],
    [apiServer("audit-log-path=/dev/null", "audit-log-path=-"), off],
    [apiServer("audit-policy-file="), off],
    [volumes(volume("audit-logs", auditLogs, auditLogs, true)), off],
    [volumes(volume("other", `${auditLogs}/audit.log`, "/dev/null")), off],
    [volumes(volume("audit-policy", auditPolicy, "/etc/own.yaml")), /^warning: .*own audit policy/],
    [apiServer("audit-log-path=-"), none],
    [apiServer(`audit-log-path=${auditLogs}/api.log`, "audit-log-maxage=90"), none],
    [volumes(volume("audit-logs", auditLogs, "/data/audit")), none],
    [program("apiServer", ["audit-log-path=/data/a.log"], [volume("data", "/data")]), none],
    [apiServer("audit-log-path="), none, { audit: false }],
  ]);
});

Deno.test("checkMergedSettings() keeps NodeRestriction and the authorizer Node", () => {
  const [plugin, node] = [
    /^error: .* plugin NodeRestriction/,
    /^error: .* authorizer Node does not limit/,
  ];
  assertRows([
    [apiServer("disable-admission-plugins=Priority,NodeRestriction"), plugin],
    [apiServer("disable-admission-plugins=NodeRestriction", "disable-admission-plugins="), plugin],
    [apiServer("admission-control=Priority"), plugin],
    [apiServer("enable-admission-plugins=AlwaysPullImages"), none],
    [apiServer("enable-admission-plugins="), none],
    [apiServer("authorization-mode=RBAC"), node],
    [apiServer("authorization-mode="), node],
    [apiServer("authorization-mode=AlwaysAllow", "authorization-mode=Node,RBAC"), node],
    [apiServer("authorization-config="), node],
    [apiServer("authorization-mode=Node"), /^error: without the authorizer RBAC/],
    [apiServer("authorization-config=/a", "authorization-mode=Node,RBAC"), /^error: .* both/],
    [apiServer("authorization-config=/etc/kubernetes/pki/a"), /^warning: hakube cannot check/],
    [
      apiServer(
        "authorization-mode=Node,RBAC,Webhook",
        "authorization-webhook-config-file=/etc/kubernetes/pki/a",
      ),
      none,
    ],
  ]);
});

Deno.test("checkMergedSettings() keeps the ranges", () => {
  const manager = (...flags: string[]) => program("controllerManager", flags);
  const noRanges = /^error: .* nodes get no part of podNetworkCIDR/;
  const range = "10.1.0.0/16";
  assertRows([
    [apiServer(`service-cluster-ip-range=${range}`), /^error: .* overrules serviceCIDR/],
    [manager("service-cluster-ip-range="), /^error: .* overrules serviceCIDR/],
    [manager(`cluster-cidr=${range}`), /^error: .* overrules podNetworkCIDR/],
    [manager("allocate-node-cidrs=False"), noRanges],
    [manager("controllers=*,-nodeipam"), noRanges],
    [manager("controllers=tokencleaner"), noRanges],
    [manager("controllers=*,tokencleaner"), none],
    [manager("allocate-node-cidrs=false"), none, { hooks: { networkProvider: "calico" } }],
    [apiServer(`service-cluster-ip-range=${range}`), none, { serviceCIDR: range }],
    [manager(`cluster-cidr=${range}`), none, { podNetworkCIDR: range }],
  ]);
});

const joining = (...flags: string[]) => ({
  joinConfiguration: { nodeRegistration: { kubeletExtraArgs: list(...flags) } },
});

Deno.test("checkMergedSettings() keeps the addresses", () => {
  const addresses = /^error: .* overrules the addresses/;
  assertRows([
    [apiServer("advertise-address=10.20.0.10"), addresses],
    [apiServer("advertise-address=10.20.0.10"), none, { masters: ["10.20.0.10"] }],
    [apiServer("bind-address=127.0.0.1"), addresses],
    [apiServer("bind-address=0.0.0.0", "secure-port=6443"), none],
    [apiServer("secure-port=443"), /^error: .* away from the port/],
    [program("scheduler", ["secure-port=443", "bind-address=0.0.0.0"]), none],
    [joining("address=127.0.0.1"), addresses],
    [joining("cluster-domain=other"), /^error: .* overrules dnsDomain/],
    [{ kubeletConfiguration: { address: "127.0.0.1" } }, /^error: .* cannot reach each kubelet/],
    [{ kubeletConfiguration: { address: "::" } }, none],
  ]);
});

Deno.test("checkMergedSettings() keeps the taints of workers", () => {
  const workers = [{ privateIP: "10.20.0.20", taints: [{ key: "gpu", effect: "NoSchedule" }] }];
  assertRows([
    [joining("register-with-taints=a=b:NoSchedule"), /^error: .* taints of worker0/, { workers }],
    [joining("register-with-taints=a=b:NoSchedule"), none],
  ]);
});

Deno.test("checkMergedSettings() accepts a cluster without kube-proxy only with the user's own pod network", () => {
  const network = (networkProvider: string) => ({ hooks: { networkProvider } });
  const noServices = /^error: without kube-proxy, nothing implements Services$/;
  for (
    const kubeadm of [
      { initConfiguration: { skipPhases: ["addon/kube-proxy"] } },
      { clusterConfiguration: { proxy: { disabled: true } } },
    ]
  ) {
    assertRows([
      [kubeadm, noServices],
      [kubeadm, noServices, network("cilium")],
      [kubeadm, none, network("./network.sh")],
      [kubeadm, none, network("none")],
    ]);
  }
});

Deno.test("checkMergedSettings() names open kubelets, short lives and gates without a value", () => {
  const period = (text: string) => ({ clusterConfiguration: { certificateValidityPeriod: text } });
  const flags = (flag: string) => ({
    joinConfiguration: { nodeRegistration: { kubeletExtraArgs: list(flag) } },
  });
  assertRows([
    [{ kubeletConfiguration: { authorization: { mode: "AlwaysAllow" } } }, /^error: with Always/],
    [flags("authorization-mode=AlwaysAllow"), /^error: with AlwaysAllow/],
    ...["0h", "1s", "12m", "365h", "719h59m"]
      .map((text) => [period(text), /^error: .* expire before anyone renews/] as const),
    [{ clusterConfiguration: { caCertificateValidityPeriod: "1s" } }, /^error: .* expire before/],
    [period("2562047h"), none],
    [flags("eviction-hard=memory.available<1Gi"), /^error: .* limits for nodefs.available, /],
    [
      flags(`eviction-hard=${Object.entries(defaultEvictionHard).map((one) => one.join("<"))}`),
      none,
    ],
    [period("720h"), /^warning: .* between two upgrades/],
    [period("8760h"), none],
    [apiServer("feature-gates=WatchList"), /^error: .*"WatchList", so the program/],
    [apiServer("feature-gates=WatchList=maybe"), /^error: /],
    [apiServer("feature-gates=WatchList=true,"), none],
  ]);
});

Deno.test("checkMergedSettings() keeps the kubelet's flags that the scripts rely on", () => {
  for (const document of ["initConfiguration", "joinConfiguration"]) {
    const kubelet = (flag: string) => ({
      [document]: { nodeRegistration: { kubeletExtraArgs: list(flag) } },
    });
    for (const [name, value] of Object.entries(requiredKubeletFlags)) {
      assertRows([
        [kubelet(`${name}=/data/kubelet`), new RegExp(`^error: hakube needs .*"${name}"$`)],
        [kubelet(`${name}=${value}`), none],
      ]);
    }
    assertRows([
      [kubelet("root_dir=/data/kubelet"), /^error: hakube needs .*"root[-_]dir"$/m],
      [kubelet("root-dir=/var/lib/kubelet/"), none],
    ]);
  }
});

Deno.test("a kubelet's flag that hakube refuses is a warning for commands that do not apply it", () => {
  const nodeRegistration = { kubeletExtraArgs: list("cert-dir=/data/pki") };
  const text = JSON.stringify({ masters, kubeadm: { joinConfiguration: { nodeRegistration } } });
  const found = textProblems(text, definitionDeps({ changesSettings: false }))
    .filter(({ rule }) => rule === "harmful-setting");
  assert.deepEqual(found.map(({ severity }) => severity), ["warning"]);
});
