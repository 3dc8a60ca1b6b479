import type { NodeDefinition } from "../../../src/definition/cluster_definition.ts";
import type { CheckContext, NodeMeasurement } from "../../../src/preflight/measurements.ts";
import type { MachineProfile } from "../../../src/preflight/preflight_protocol.ts";
import { resolvedDefinition } from "./resolved_definition.ts";

/** SHA-256 of the CA in the assets of {@link checkContext}. */
export const ownCa = "a".repeat(64);

/** A new Debian 13 machine without problems. */
export function machineProfile(
  node: NodeDefinition,
  overrides: Partial<MachineProfile> = {},
): MachineProfile {
  const { nodeName, privateIP } = node;
  const disk = { sizeKB: 100 * 1024 ** 2, availableKB: 80 * 1024 ** 2 };
  return {
    hostname: nodeName,
    machineId: `id-of-${nodeName}`,
    productUuid: `uuid-of-${nodeName}`,
    osId: "debian",
    osVersion: "13",
    osCodename: "trixie",
    packageManager: "apt",
    architecture: "amd64",
    kernel: "6.12.9-amd64",
    container: false,
    systemd: true,
    cgroup: 2,
    cgroupControllers: "cpuset cpu io memory hugetlb pids rdma misc",
    apparmorRestriction: "",
    runcHasProfile: false,
    noexec: [],
    missingCommands: [],
    missingModules: [],
    cpus: 2,
    memoryKB: 1700 * 1024,
    availableKB: 1200 * 1024,
    swapKB: 0,
    swapUsedKB: 0,
    disks: ["etcd", "containerd", "kubelet"].map((name) => ({ path: `/var/lib/${name}`, ...disk })),
    ntp: "yes",
    ntpSynchronized: "yes",
    addresses: [{
      interface: "eth0",
      address: privateIP,
      prefix: 24,
      mac: `02:00:${privateIP.split(".").map((part) => part.padStart(2, "0")).join(":")}`,
    }],
    nameServers: ["192.0.2.53"],
    listeners: [],
    caSha256: "",
    joined: false,
    etcdData: false,
    journal: false,
    etcdClusterId: "",
    etcdVersion: "",
    packages: [],
    aptError: "",
    activeUnits: [],
    cniFiles: [],
    dpkgInterrupted: false,
    aptBusy: false,
    ...overrides,
  };
}

/** What a node reports when it belongs to the cluster of {@link checkContext}. */
export const memberProfile: Partial<MachineProfile> = {
  joined: true,
  journal: true,
  caSha256: ownCa,
};

/** The measurement of a node without problems. */
export function nodeMeasurement(
  node: NodeDefinition,
  profile: Partial<MachineProfile> = {},
  overrides: Partial<NodeMeasurement> = {},
): NodeMeasurement {
  return {
    node,
    profile: machineProfile(node, profile),
    clock: { offset: 0, uncertainty: 0.001 },
    etcdDisk: node.role === "master" ? { p99Milliseconds: 2, writes: 200 } : undefined,
    sources: [],
    repositories: [],
    imageProblems: [],
    chartProblems: [],
    absentPackages: [],
    firewall: { name: "", commands: [] },
    loadBalancerAddress: "10.88.0.9",
    ...overrides,
  };
}

/** A context with the usual definition and assets. */
export function checkContext(overrides: Partial<CheckContext> = {}): CheckContext {
  return {
    definition: resolvedDefinition(),
    assets: { caSha256: [ownCa], etcdClusterId: "1234" },
    opensFirewall: false,
    ...overrides,
  };
}
