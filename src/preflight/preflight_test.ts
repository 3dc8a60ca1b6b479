import assert from "node:assert/strict";
import {
  checkContext,
  machineProfile,
  memberProfile,
  nodeMeasurement,
} from "../../tests/support/samples/machine_profile.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import { ConnectionError } from "../errors.ts";
import type { CheckContext, Measurements, NodeMeasurement } from "./measurements.ts";
import { checkMeasurements } from "./preflight.ts";
import type { MachineProfile } from "./preflight_protocol.ts";
import { makeReport } from "./preflight_report.ts";

const [m0, m1, m2, w0, w1] = allNodes(resolvedDefinition());
assert.ok(m0 && m1 && m2 && w0 && w1);

/** Returns findings as `severity id node: measured`. */
function found(
  nodes: readonly NodeMeasurement[],
  context: CheckContext = checkContext(),
  overrides: Partial<Measurements> = {},
): string[] {
  const measurements = {
    nodes,
    failures: new Map(),
    loadBalancer: new Map(),
    network: undefined,
    ...overrides,
  };
  return checkMeasurements(measurements, context).map(({ severity, id, node, message }) =>
    `${severity} ${id} ${node}: ${message}`
  );
}

/** What a machine reports, on which node, and the expected findings; null: none. */
type Row = readonly [profile: Partial<MachineProfile>, node: typeof m0, expected: RegExp | null];

const listener = (port: string, process: string) => ({ port, address: "*", process });
const disk = (path: string, availableGiB: number, sizeGiB = 100) => ({
  path,
  sizeKB: sizeGiB * 1024 ** 2,
  availableKB: availableGiB * 1024 ** 2,
});
const disksWith = (...disks: ReturnType<typeof disk>[]) => [
  ...disks,
  ...machineProfile(m0).disks.filter(({ path }) => !disks.some((other) => other.path === path)),
];

const withoutRestriction = {
  ...{ packages: [], services: [], modules: [], files: [], secretFiles: [], mounts: [] },
  sysctl: { "kernel.apparmor_restrict_unprivileged_unconfined": 0 },
};

const machines: readonly Row[] = [
  [{ osId: "ubuntu", osVersion: "26.04" }, m0, null],
  [{ osId: "debian", osVersion: "11" }, m0, /^error os m0: debian 11$/],
  [{ osId: "", osVersion: "" }, w0, /^error os w0: unknown$/],
  [
    { osId: "rocky", osVersion: "9.6", packageManager: "dnf" },
    w0,
    /^error os w0: rocky 9\.6 uses dnf$/,
  ],
  [
    { osId: "rocky", osVersion: "9.6", packageManager: "dnf" },
    { ...w0, packageManager: "dnf" },
    /^warning os w0: rocky 9\.6$/,
  ],
  [{ architecture: "arm64" }, m0, null],
  [{ architecture: "riscv64" }, w0, /^error architecture w0: riscv64$/],
  [{ systemd: false }, w0, /^error systemd w0: /],
  [{ missingCommands: ["flock", "tar"] }, w0, /^error commands w0: missing: flock, tar$/],
  [{ kernel: "4.19.0-27-amd64" }, w0, null],
  [{ kernel: "4.9.0" }, w0, /^error kernel w0: 4\.9\.0$/],
  [{ kernel: "" }, w0, /^info kernel w0: not measured: /],
  [{ missingModules: ["vxlan"] }, w0, /^error kernel-modules w0: missing: vxlan$/],
  [{ missingModules: ["vxlan"], container: true }, w0, /^info kernel-modules w0: not measured/],
  [{ apparmorRestriction: "0" }, w0, null],
  [{ apparmorRestriction: "1" }, w0, /^warning apparmor w0: /],
  [{ apparmorRestriction: "1", runcHasProfile: true }, w0, null],
  [{ apparmorRestriction: "1" }, { ...w0, host: withoutRestriction }, null],
  [{ cgroup: 1 }, w0, /^error cgroup w0: cgroup v1$/],
  // Raspberry Pi OS
  [
    { cgroupControllers: "cpuset cpu io pids" },
    w0,
    /^error cgroup w0: without the controllers memory$/,
  ],
  [{ noexec: ["/var/lib/dpkg"] }, w0, /^error noexec w0: mounted with noexec: \/var\/lib\/dpkg$/],
  [{ cpus: 1 }, m0, /^error cpus m0: 1 CPU$/],
  [{ cpus: 1 }, w0, null],
  [{ cpus: null }, m0, /^info cpus m0: not measured/],
  [{ memoryKB: 1700 * 1024 - 1 }, m0, /^error memory m0: 1699 MiB$/],
  [{ memoryKB: 1024 * 1024 }, w0, /^warning memory w0: 1024 MiB$/],
  [{ swapKB: 2048 * 1024, swapUsedKB: 1024 }, w0, /^info swap w0: 2048 MiB of swap$/],
  [
    { swapKB: 2e6, container: true },
    w0,
    /^error swap w0: .* belongs to the host of this container$/,
  ],
  [
    { listeners: [listener("tcp/8081", "nginx")] },
    w0,
    /^error ports w0: tcp\/8081 is used by nginx$/,
  ],
  [{ listeners: [listener("tcp/8081", "flanneld")] }, w0, null],
  [{ swapKB: 2e6, swapUsedKB: 2e6, availableKB: 1e6 }, w0, /^warning swap w0: .* in use$/],
  [{ disks: disksWith(disk("/var/lib/etcd", 0.9)) }, m0, /^error disk-space m0: 0\.9 GiB \(1 %\)/],
  [{ disks: disksWith(disk("/var/lib/etcd", 0.9)) }, w0, null],
  [
    { disks: disksWith({ ...disk("/var/lib/containerd", 5), sizeKB: 20 * 1024 ** 2 }) },
    w0,
    /^warning disk-space w0: 5\.0 GiB/,
  ],
  [{ disks: disksWith(disk("/var/lib/containerd", 12)) }, w0, /^error .* no pods can start$/],
  [{ disks: [] }, m0, /^info disk-space m0: not measured.*\n.*\n.*$/],
  [{ hostname: "m0.example.com" }, m0, null],
  [{ hostname: "debian" }, m0, /^warning hostname m0: hostname debian$/],
  [{ addresses: [] }, m0, /^info private-ip m0: not measured/],
  [
    { addresses: [{ interface: "eth0", address: "192.0.2.1", prefix: 24, mac: "" }] },
    m0,
    /^error private-ip m0: no interface has 10\.88\.0\.10$/,
  ],
  [{ ntpSynchronized: "no", ntp: "yes" }, w0, /^warning time-sync w0: not synchronized yet$/],
  [{ ntpSynchronized: "no", ntp: "no" }, w0, /^warning time-sync w0: no time service is running$/],
  [{ ntpSynchronized: "", container: true }, w0, /^info time-sync w0: not measured: a container/],
  [{ aptBusy: true }, w0, /^info apt w0: apt or dpkg is running$/],
  [{ dpkgInterrupted: true }, w0, /^info apt w0: dpkg was interrupted$/],
  // Other clusters
  [memberProfile, m0, null],
  [
    { ...memberProfile, caSha256: "b".repeat(64) },
    m0,
    /^error other-cluster m0: .* belongs to another/,
  ],
  [{ caSha256: "b".repeat(64) }, w0, /^error other-cluster w0: .* not from hakube$/],
  [{ joined: true }, w0, /^error other-cluster w0: /],
  [{ etcdData: true }, m0, /^error etcd-data m0: .* not from hakube$/],
  [{ ...memberProfile, etcdData: true, journal: false }, m0, null],
  [{ etcdData: true, journal: true }, m0, null],
  [{ etcdData: true, journal: true, etcdClusterId: "1234" }, m0, null],
  [{ etcdData: true, journal: true, etcdClusterId: "99" }, m0, /^error etcd-data m0: .* 99$/],
  [{ etcdData: true, journal: true }, w0, /^error etcd-data w0: .* on a worker$/],
  [{ activeUnits: ["k3s-agent"] }, w0, /^error other-kubernetes w0: k3s-agent is active$/],
  [{ activeUnits: ["docker", "crio"] }, w0, null],
  [{ packages: ["docker.io 26.1"] }, w0, /^error container-runtimes w0: docker\.io$/],
  [{ packages: ["runc 1.1.5"] }, w0, /^error container-runtimes w0: runc$/],
  [
    { aptError: "Conflicting values set for option Signed-By regarding source https://x/ y" },
    w0,
    /^error apt-sources w0: Conflicting values/,
  ],
  [{ nameServers: ["127.0.0.1"] }, w0, /^error name-servers w0: pods cannot reach 127\.0\.0\.1$/],
  [{ nameServers: ["10.32.0.53", "192.0.2.53", "::1"] }, w0, /cannot reach 10\.32\.0\.53, ::1$/],
  [{ nameServers: [] }, w0, /^error name-servers w0: no name server is configured$/],
  [{ nameServers: ["2001:db8::53"] }, w0, null],
  [{ packages: ["docker-ce 5:28"] }, w0, /^warning container-runtimes w0: docker-ce$/],
  [{ cniFiles: ["10-flannel.conflist", "99-loopback.conf"] }, w0, null],
  [{ cniFiles: ["10-calico.conflist"] }, w0, /^warning cni w0: .* contains 10-calico\.conflist$/],
  [{ packages: ["kubelet 1.37.2-1.1", "containerd.io 2.3.7-1~debian.13"] }, w0, null],
  [
    { packages: ["kubelet 1.36.1-1.1"] },
    w0,
    /^error versions w0: kubelet 1\.36\.1-1\.1 is installed/,
  ],
  [{ packages: ["kubectl 1:528.0"] }, w0, /^error versions w0: kubectl/],
  [{ etcdVersion: "3.6.14" }, m0, null],
  [
    { etcdVersion: "3.5.1" },
    m0,
    /^error versions m0: etcd 3\.5\.1 is installed, the definition has 3\.6\.14$/,
  ],
  [{ etcdVersion: "3.5.1" }, w0, null],
  // Ports
  [{ listeners: [listener("tcp/6443", "kube-apiserver"), listener("udp/8472", "")] }, m0, null],
  [{ listeners: [listener("tcp/10250", "kubelet"), listener("tcp/22", "sshd")] }, w0, null],
  [{ listeners: [listener("tcp/6443", "haproxy")] }, m0, /^error ports m0: tcp\/6443 is used by h/],
  [{ listeners: [listener("tcp/6443", "haproxy")] }, w0, null],
  [{ listeners: [listener("tcp/10250", "")] }, w0, /^error ports w0: .* by the kernel$/],
  [{ listeners: [listener("tcp/7443", "haproxy")] }, w0, null],
  [
    {
      listeners: [listener("tcp/2379", "etcd"), { ...listener("tcp/2379", "k3s"), address: "::" }],
    },
    m0,
    /^error ports m0: tcp\/2379 is used by k3s$/,
  ],
];

Deno.test("checkMeasurements() finds each problem of a machine", async (t) => {
  for (const [profile, node, expected] of machines) {
    await t.step(`${node.nodeName} ${JSON.stringify(profile).slice(0, 80)}`, () => {
      const findings = found([nodeMeasurement(node, profile)]);
      if (expected === null) assert.deepEqual(findings, []);
      else assert.match(findings.join("\n"), expected);
    });
  }
});

Deno.test("checkMeasurements() refuses snapshots on masters with Ubuntu 22.04", () => {
  const s3 = { url: "https://s3", region: "eu", ca: undefined, credentialsFile: "./s3.login" };
  const snapshots = { everySeconds: 3600, keep: 3, recipient: "age1", s3 };
  const context = checkContext({ definition: resolvedDefinition({ snapshots }) });
  const ubuntu = (node: typeof m0, osVersion: string, profile = {}) => [
    nodeMeasurement(node, { ...profile, osId: "ubuntu", osVersion }),
  ];
  assert.deepEqual(found(ubuntu(m0, "22.04"), context), [
    "error snapshots m0: the curl of ubuntu 22.04 is too old",
  ]);
  assert.match(found(ubuntu(m0, "22.04", memberProfile), context).join(), /^warning snapshots m0/);
  assert.deepEqual(found(ubuntu(m0, "24.04"), context), []);
  assert.deepEqual(found(ubuntu(w0, "22.04"), context), []);
  assert.deepEqual(found(ubuntu(m0, "22.04")), []);
});

Deno.test("checkMeasurements() keeps the port of the load balancer on each node for hakube's own", () => {
  const definition = resolvedDefinition({
    masterLoadBalancerAddress: { host: "127.0.0.1", port: 7443 },
    loadBalancer: { type: "local" },
  });
  const usedBy = (process: string) =>
    found(
      [nodeMeasurement(w0, { listeners: [listener("tcp/7443", process)] })],
      checkContext({ definition }),
    );
  assert.deepEqual(usedBy("hakube-api-proxy"), []);
  assert.match(usedBy("haproxy").join(), /^error ports w0: tcp\/7443 is used by haproxy$/);
});

Deno.test("checkMeasurements() finds nothing on new machines and in a running cluster", () => {
  const all = [m0, m1, m2, w0, w1];
  assert.deepEqual(found(all.map((node) => nodeMeasurement(node))), []);
  const installed = (node: typeof m0): Partial<MachineProfile> => ({
    ...memberProfile,
    packages: [
      "kubeadm 1.37.2-1.1",
      "kubelet 1.37.2-1.1",
      "containerd.io 2.3.7-1~debian.13~trixie",
    ],
    cniFiles: ["10-flannel.conflist"],
    listeners: [
      listener("tcp/10250", "kubelet"),
      listener("tcp/10249", "kube-proxy"),
      listener("udp/8472", ""),
      ...(node.role === "master"
        ? [listener("tcp/2379", "etcd"), listener("tcp/10257", "kube-controller")]
        : []),
    ],
    ...(node.role === "master"
      ? { etcdData: true, etcdVersion: "3.6.14", etcdClusterId: "1234" }
      : {}),
  });
  assert.deepEqual(found(all.map((node) => nodeMeasurement(node, installed(node)))), []);
});

Deno.test("checkMeasurements() only warns about nodes of this cluster, except about wrong versions", () => {
  const profile = { ...memberProfile, cpus: 1, osVersion: "11", packages: ["kubelet 1.36.1-1.1"] };
  const findings = found([nodeMeasurement(m0, profile)]);
  assert.deepEqual(findings.map((finding) => finding.split(" ").slice(0, 2).join(" ")), [
    "warning os",
    "warning cpus",
    "error versions",
  ]);
});

Deno.test("checkMeasurements() cannot identify a cluster without assets", () => {
  const context = checkContext({ assets: undefined });
  assert.match(
    found([nodeMeasurement(m0, memberProfile)], context).join("\n"),
    /^info other-cluster m0: not measured: hakube needs the assets/,
  );
});

Deno.test("checkMeasurements() accepts cgroup v1 if kubelet and kubeadm do", () => {
  const cgroup = (overrides: Partial<ClusterDefinition>): string[] =>
    found(
      [nodeMeasurement(w0, { cgroup: 1 })],
      checkContext({ definition: resolvedDefinition(overrides) }),
    ).map((finding) => finding.split(":")[0] ?? "");
  const { kubeadm } = resolvedDefinition();
  const allowed = { ...kubeadm, kubeletConfiguration: { failCgroupV1: false } };
  assert.deepEqual(cgroup({ kubernetesVersion: "1.34.11" }), ["info cgroup w0"]);
  assert.deepEqual(cgroup({ kubernetesVersion: "1.35.0" }), ["error cgroup w0"]);
  assert.deepEqual(cgroup({ kubeadm: allowed }), ["warning cgroup w0"]);
  const both = { ...allowed, ignorePreflightErrors: ["SystemVerification"] };
  assert.deepEqual(cgroup({ kubeadm: both }), []);
});

Deno.test("checkMeasurements() accepts what the kubelet's settings in the definition allow", () => {
  const { kubeadm } = resolvedDefinition();
  const kubeletConfiguration = { failSwapOn: false, resolvConf: "/etc/resolv.pods" };
  const definition = resolvedDefinition({ kubeadm: { ...kubeadm, kubeletConfiguration } });
  const profile = { swapKB: 2e6, nameServers: ["127.0.0.1"] };
  assert.deepEqual(found([nodeMeasurement(w0, profile)], checkContext({ definition })), []);
});

Deno.test("checkMeasurements() names the rules that a firewall lacks", () => {
  const firewall = { name: "firewalld", commands: ["firewall-cmd --add-port=1/tcp"] };
  const nodes = [nodeMeasurement(w0, {}, { firewall })];
  const network = { loadBalancer: new Map(), network: undefined, failures: new Map() };
  const check = (opensFirewall: boolean) =>
    checkMeasurements({ nodes, ...network }, checkContext({ opensFirewall }));
  const [found] = check(false);
  assert.equal(`${found?.severity}: ${found?.message}`, "error: firewalld lacks 1 rule");
  assert.deepEqual(found?.hint?.split("\n").slice(1), [
    ...firewall.commands,
    "firewall-cmd --runtime-to-permanent",
  ]);
  const [planned] = check(true);
  assert.equal(planned?.severity, "warning");
  assert.equal(planned?.hint, `hakube will add these rules:\n${firewall.commands.join()}`);
});

Deno.test("checkMeasurements() reports nodes without a login or without root", () => {
  const failures = new Map([
    ["w0", new ConnectionError("unreachable", "no answer")],
    ["w1", new ConnectionError("sudo", "no root", ["log in as root"])],
  ]);
  assert.deepEqual(found([nodeMeasurement(m0)], checkContext(), { failures }), [
    "error reachable w0: no answer",
    "error root w1: no root",
  ]);
});

Deno.test("checkMeasurements() reports the same reason for nodes that fail alike", () => {
  const refused = (node: string) =>
    new ConnectionError("unreachable", `cannot reach ${node}: refused`, [], { reason: "refused" });
  const one = new Map([["w0", refused("w0")]]);
  assert.deepEqual(found([nodeMeasurement(m0)], checkContext(), { failures: one }), [
    "error reachable w0: cannot reach w0: refused",
  ]);
  const two = new Map([...one, ["w1", refused("w1")]]);
  assert.deepEqual(found([nodeMeasurement(m0)], checkContext(), { failures: two }), [
    "error reachable w0: refused",
    "error reachable w1: refused",
  ]);
});

Deno.test("checkMeasurements() lists the packages that must come from the distribution", () => {
  const measurement = { ...nodeMeasurement(w0), absentPackages: ["conntrack", "socat"] };
  assert.deepEqual(found([measurement]), [
    "info distribution-packages w0: hakube will install from the distribution: conntrack, socat",
  ]);
});

Deno.test("a finding about disk space names only the limit that the disk misses", () => {
  const cases = [
    [disk("/var/lib/etcd", 0.9), "1 GiB"],
    [disk("/var/lib/etcd", 3.5, 4), "4 GiB"],
    [disk("/var/lib/containerd", 12), "15 %"],
  ] as const;
  for (const [small, needed] of cases) {
    const nodes = [nodeMeasurement(m0, { disks: disksWith(small) })];
    const findings = checkMeasurements(
      { nodes, failures: new Map(), loadBalancer: new Map(), network: undefined },
      checkContext(),
    );
    const report = makeReport(findings, new Set(), ["m0"]);
    assert.deepEqual(report.findings.map((finding) => finding.needed), [needed]);
  }
});

Deno.test("checkMeasurements() applies the kubelet's limit for a disk unless evictionHard names that disk", () => {
  const nodes = [
    nodeMeasurement(w0, { disks: disksWith(disk("/var/lib/containerd", 12)) }),
  ];
  const said = (signal: string): string => {
    const kubeletConfiguration = { evictionHard: { [signal]: "1Gi" } };
    const kubeadm = { ...resolvedDefinition().kubeadm, kubeletConfiguration };
    return found(nodes, checkContext({ definition: resolvedDefinition({ kubeadm }) })).join();
  };
  assert.match(said("memory.available"), /no pods can start/);
  assert.equal(said("imagefs.available"), "");
});
