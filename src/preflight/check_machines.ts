import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { contains } from "../definition/address.ts";
import { valueAt } from "../definition/json_path.ts";
import { compareVersions, minorVersion } from "../definition/version.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { findNetworkProvider } from "../spec/network/network_providers.ts";
import { keepsSwap } from "../spec/node_settings.ts";
import { etcdDownload } from "../spec/package_sources.ts";
import { type CheckContext, findingsOn, type NodeMeasurement } from "./measurements.ts";
import {
  type CheckId,
  type NodeFinding,
  type NodeFindings,
  preflightChecks,
  withCommand,
} from "./preflight_checks.ts";
import type { MachineProfile } from "./preflight_protocol.ts";

/** The systems that the boot scripts support. */
const systems = ["debian 12", "debian 13", "ubuntu 22.04", "ubuntu 24.04", "ubuntu 26.04"];

/** Red Hat Enterprise Linux 9 and its relatives, which have only been tested with stand-ins. */
const redHatSystem = /^(rhel|rocky|almalinux|centos|ol) 9(\.\d+)?$/;

/** The oldest kernel that kubeadm's SystemVerification accepts (k8s.io/system-validators). */
const minKernel = "4.19.0";

/** Checks system, architecture, kernel, cgroup version, AppArmor and mount options. */
export function checkSystem(
  measurement: NodeMeasurement,
  context: CheckContext,
  findings: NodeFindings,
): void {
  const { profile, node } = measurement;
  const system = `${profile.osId} ${profile.osVersion}`.trim();
  if (profile.packageManager !== node.packageManager) {
    const hint = `write "packageManager": "${profile.packageManager}" for this node, and render`;
    findings.add("os", `${system} uses ${profile.packageManager}`, { hint });
  } else if (redHatSystem.test(system)) {
    const hint = "try it with a test cluster first: hakube has only been tested on machines " +
      "that imitate this system";
    findings.add("os", system, { severity: "warning", hint });
  } else if (!systems.includes(system)) findings.add("os", system || "unknown");
  if (system === "ubuntu 22.04" && node.role === "master" && context.definition.snapshots) {
    findings.add("snapshots", `the curl of ${system} is too old`);
  }
  const architecture = profile.architecture || "unknown";
  const { sha256 } = etcdDownload(context.definition);
  if (!["amd64", "arm64"].includes(architecture)) findings.add("architecture", architecture);
  else if (node.role === "master" && sha256[architecture as "amd64" | "arm64"] === undefined) {
    const hint = "add its SHA-256 to mirrors.etcdReleases";
    findings.add("architecture", `no checksum of etcd for ${architecture}`, { hint });
  }
  if (!profile.systemd) findings.add("systemd", "systemd is not running");
  checkCommands(profile, findings);
  const kernel = /^\d+\.\d+/.exec(profile.kernel)?.[0];
  if (kernel === undefined) findings.addSkipped("kernel", "unknown version");
  else if (compareVersions(`${kernel}.0`, minKernel) < 0) findings.add("kernel", profile.kernel);
  checkModules(measurement, context, findings);
  checkCgroup(measurement, context, findings);
  checkAppArmor(measurement, context, findings);
  for (const mountPoint of new Set(profile.noexec)) {
    const hint = withCommand(
      preflightChecks["noexec"].hint,
      `mount -o remount,exec ${quoteForShell(mountPoint)}`,
    );
    findings.add("noexec", `mounted with noexec: ${mountPoint}`, { hint });
  }
}

/** The packages with those commands that a minimal installation can lack. */
const packagesOfCommands = {
  apt: new Map([["modprobe", "kmod"]]),
  dnf: new Map([["perl", "perl-interpreter perl-Fcntl perl-IO-Socket-IP"]]),
} as const;

/** A new machine often has no lists of packages yet. */
const installCommand = { apt: "apt-get update && apt-get install", dnf: "dnf install" } as const;

function checkCommands(
  { missingCommands, packageManager }: MachineProfile,
  findings: NodeFindings,
): void {
  if (missingCommands.length === 0) return;
  const packages = missingCommands.map((name) => packagesOfCommands[packageManager].get(name));
  const advice = preflightChecks["commands"].hint;
  const hint = packages.includes(undefined)
    ? advice
    : withCommand(advice, `${installCommand[packageManager]} ${packages.join(" ")}`);
  findings.add("commands", `missing: ${missingCommands.join(", ")}`, { hint });
}

/** A container uses the modules of its host, and may not see them. */
function checkModules(
  { profile }: NodeMeasurement,
  { definition }: CheckContext,
  findings: NodeFindings,
): void {
  const network = findNetworkProvider(definition)?.kernelModules ?? [];
  const needed = ["overlay", "br_netfilter", ...network];
  const missing = needed.filter((module) => profile.missingModules.includes(module));
  if (missing.length === 0) return;
  const message = `missing: ${missing.join(", ")}`;
  if (profile.container) findings.addSkipped("kernel-modules", `in a container (${message})`);
  else findings.add("kernel-modules", message);
}

/** The controllers that kubeadm requires (k8s.io/system-validators). */
const cgroupControllers = ["cpu", "cpuset", "memory", "pids"];

/** Since 1.35 the kubelet refuses cgroup v1 unless `failCgroupV1` is false (KEP-5573). */
function checkCgroup(
  { profile }: NodeMeasurement,
  { definition: { kubernetesVersion, kubeadm } }: CheckContext,
  findings: NodeFindings,
): void {
  if (profile.cgroup === 2) {
    const available = profile.cgroupControllers.split(" ");
    const missing = cgroupControllers.filter((name) => !available.includes(name));
    if (missing.length === 0) return;
    const hint = "boot without cgroup_disable; on a Raspberry Pi, add cgroup_enable=memory to " +
      "/boot/firmware/cmdline.txt and reboot";
    findings.add("cgroup", `without the controllers ${missing.join(", ")}`, { hint });
    return;
  }
  if (compareVersions(`${minorVersion(kubernetesVersion)}.0`, "1.35.0") < 0) {
    const hint = "nothing to do yet; from Kubernetes 1.35 on, the kubelet refuses cgroup v1";
    findings.add("cgroup", "cgroup v1", { severity: "info", hint });
    return;
  }
  if (kubeadm.kubeletConfiguration["failCgroupV1"] !== false) {
    findings.add("cgroup", "cgroup v1");
    return;
  }
  const names = kubeadm.ignorePreflightErrors.map((name) => name.toLowerCase());
  if (names.includes("systemverification")) return;
  const hint = "add SystemVerification to kubeadm.ignorePreflightErrors";
  findings.add("cgroup", "cgroup v1, refused by kubeadm", { severity: "warning", hint });
}

/**
 * With this setting, a runc without its own profile gives two profiles to the programs that `kubectl exec` and probes
 * start. Only from containerd 2.4.3 on does the profile of pods allow signals between them (containerd/containerd#12886).
 * Ubuntu comes with the setting, and with a profile for runc.
 */
function checkAppArmor(
  { profile, node }: NodeMeasurement,
  { definition }: CheckContext,
  findings: NodeFindings,
): void {
  const planned = node.host?.sysctl["kernel.apparmor_restrict_unprivileged_unconfined"];
  if (`${planned ?? profile.apparmorRestriction}` !== "1" || profile.runcHasProfile) return;
  if (compareVersions(definition.containerdVersion, "2.4.3") >= 0) return;
  findings.add("apparmor", "AppArmor will stop kill and timeout in exec probes and kubectl exec");
}

/** kubeadm's limits (cmd/kubeadm/app/constants: ControlPlaneNumCPU, ControlPlaneMem in MiB). */
const minCpus = 2;
const minMemoryMiB = 1700;
/** etcd's recommendation for `wal_fsync_duration_seconds` (etcd.io, FAQ). */
const maxSyncMilliseconds = 10;

/** The free space that each directory needs, in GiB. Below `min` an installation fails. */
const diskLimits: readonly {
  readonly path: string;
  readonly min: number;
  readonly recommended: number;
  /** Below this, the kubelet starts no pods and evicts others, unless `evictionHard` has this signal. */
  readonly minPercent: number;
  readonly signal?: string;
}[] = [
  { path: "/var/lib/etcd", min: 1, recommended: 4, minPercent: 0 },
  {
    path: "/var/lib/containerd",
    min: 2,
    recommended: 10,
    minPercent: 15,
    signal: "imagefs.available",
  },
  { path: "/var/lib/kubelet", min: 1, recommended: 2, minPercent: 10, signal: "nodefs.available" },
];

/** Checks CPUs, memory, swap and disks. kubeadm requires the first two only on masters. */
export function checkResources(
  measurement: NodeMeasurement,
  { definition }: CheckContext,
  findings: NodeFindings,
): void {
  const { profile, node } = measurement;
  const isMaster = node.role === "master";
  if (profile.cpus === null) findings.addSkipped("cpus", "unknown number");
  else if (isMaster && profile.cpus < minCpus) findings.add("cpus", `${profile.cpus} CPU`);
  if (profile.memoryKB === null) findings.addSkipped("memory", "unknown size");
  else if (profile.memoryKB / 1024 < minMemoryMiB) {
    const message = `${Math.floor(profile.memoryKB / 1024)} MiB`;
    findings.add("memory", message, isMaster ? {} : { severity: "warning" });
  }
  if (!keepsSwap(definition)) checkSwap(measurement, findings);
  for (const limits of diskLimits) {
    if (limits.path !== "/var/lib/etcd" || isMaster) {
      checkDisk(measurement, limits, definition, findings);
    }
  }
  checkEtcdDisk(measurement, findings);
}

function checkSwap({ profile }: NodeMeasurement, findings: NodeFindings): void {
  const { swapKB, swapUsedKB, availableKB } = profile;
  if (swapKB === null || swapKB === 0) return;
  const message = `${Math.ceil(swapKB / 1024)} MiB of swap`;
  if (profile.container) {
    const hint = "turn swap off on the host, or keep it: set failSwapOn to false in " +
      "kubeadm.kubeletConfiguration";
    findings.add("swap", `${message}, which belongs to the host of this container`, { hint });
  } else if ((swapUsedKB ?? 0) < (availableKB ?? Infinity)) {
    findings.add("swap", message, { severity: "info" });
  } else {
    const severity = "warning";
    const hint = "free some memory first: the swapped data does not fit into it";
    findings.add("swap", `${message}, in use`, { severity, hint });
  }
}

function checkDisk(
  { profile }: NodeMeasurement,
  limits: (typeof diskLimits)[number],
  { kubeadm }: ClusterDefinition,
  findings: NodeFindings,
): void {
  const id: CheckId = "disk-space";
  const ownLimit = valueAt(kubeadm.kubeletConfiguration, ["evictionHard", limits.signal ?? ""]);
  const disk = profile.disks.find(({ path }) => path === limits.path);
  if (disk === undefined || disk.availableKB === null || disk.sizeKB === null) {
    findings.addSkipped(id, `no answer from df for ${limits.path}`);
    return;
  }
  const free = disk.availableKB / 1024 ** 2;
  const percent = 100 * disk.availableKB / Math.max(1, disk.sizeKB);
  const message = `${free.toFixed(1)} GiB (${percent.toFixed(0)} %) free for ${limits.path}`;
  if (free < limits.min) findings.add(id, message, { needed: `${limits.min} GiB` });
  else if (percent < limits.minPercent && !ownLimit) {
    const needed = `${limits.minPercent} %`;
    const hint =
      "free some space, or lower the limits with kubeadm.kubeletConfiguration.evictionHard";
    findings.add(id, `${message}, so no pods can start`, { needed, hint });
  } else if (free < limits.recommended) {
    findings.add(id, message, { severity: "warning", needed: `${limits.recommended} GiB` });
  }
}

function checkEtcdDisk({ etcdDisk }: NodeMeasurement, findings: NodeFindings): void {
  if (etcdDisk === undefined) return;
  if ("reason" in etcdDisk) findings.addSkipped("etcd-disk", etcdDisk.reason);
  else if (etcdDisk.p99Milliseconds > maxSyncMilliseconds) {
    findings.add("etcd-disk", `99 % of writes synced within ${etcdDisk.p99Milliseconds} ms`);
  }
}

/** Seconds between two nodes. etcd logs warnings above the first limit. */
const warningSeconds = 0.5;
const errorSeconds = 5;
/** Seconds between a node and this machine. */
const localWarningSeconds = 60;
/** New certificates are valid from five minutes before their creation, and those for joining for two hours. */
const validSeconds = { behind: 300, ahead: 7200 };

/** Compares the clocks of the nodes with each other and with the clock of this machine. */
export function checkClocks(
  measurements: readonly NodeMeasurement[],
  context: CheckContext,
): NodeFinding[] {
  const sorted = measurements.toSorted((one, other) => one.clock.offset - other.clock.offset);
  // The median is correct as long as most clocks are.
  const median = sorted[Math.floor((sorted.length - 1) / 2)];
  if (median === undefined) return [];
  return measurements.flatMap((measurement) => {
    const { clock } = measurement;
    const findings = findingsOn(measurement, context);
    const difference = clock.offset - median.clock.offset;
    const certain = Math.abs(difference) - clock.uncertainty - median.clock.uncertainty;
    if (measurement !== median && certain > warningSeconds) {
      const severity = certain > errorSeconds ? {} : { severity: "warning" } as const;
      findings.add("clock", `${formatOffset(difference)} ${median.node.nodeName}`, severity);
    } else if (Math.abs(clock.offset) - clock.uncertainty > localWarningSeconds) {
      const accepted = clock.offset < 0 ? validSeconds.behind : validSeconds.ahead;
      const severity = Math.abs(clock.offset) > accepted ? "error" : "warning";
      const hint = "set the wrong clock; a node whose clock is over 5 minutes behind or 2 hours " +
        "ahead rejects new certificates";
      const message = `${formatOffset(clock.offset)} this machine`;
      findings.add("clock", message, { severity, hint });
    }
    checkTimeSync(measurement, findings);
    return findings.found;
  });
}

function checkTimeSync({ profile }: NodeMeasurement, findings: NodeFindings): void {
  if (profile.ntpSynchronized === "yes") return;
  if (profile.container) findings.addSkipped("time-sync", "a container uses the clock of its host");
  else if (profile.ntpSynchronized !== "no") {
    findings.addSkipped("time-sync", "no answer from timedatectl");
  } else {
    const reason = profile.ntp === "yes" ? "not synchronized yet" : "no time service is running";
    findings.add("time-sync", reason);
  }
}

function formatOffset(seconds: number): string {
  return `${Math.abs(seconds).toFixed(1)} s ${seconds > 0 ? "ahead of" : "behind"}`;
}

function hostnameCommand({ nodeName }: NodeDefinition): string {
  return `hostnamectl set-hostname ${nodeName}`;
}

/**
 * Writes a random ID, and removes the copy that D-Bus has on Debian. `systemd-machine-id-setup` would take the old ID
 * from that copy, or from a UUID that the clones can share too.
 */
const machineIdCommand =
  "systemd-id128 new >/etc/machine-id && rm -f /var/lib/dbus/machine-id && reboot";

/** Checks the hostname and the private address. */
export function checkIdentity(measurement: NodeMeasurement, findings: NodeFindings): void {
  const { profile, node } = measurement;
  const hostname = profile.hostname.toLowerCase();
  // Only a warning: the kubelet gets the node's name from hakube, so the hostname matters only to people.
  if (hostname !== node.nodeName && !hostname.startsWith(`${node.nodeName}.`)) {
    const hint = withCommand(preflightChecks["hostname"].hint, hostnameCommand(node));
    findings.add("hostname", `hostname ${profile.hostname}`, { hint });
  }
  const addresses = profile.addresses.map(({ address }) => address);
  const missing = node.privateIPs.filter((address) => !addresses.includes(address));
  if (addresses.length === 0) {
    findings.addSkipped("private-ip", "no addresses found");
  } else if (missing.length > 0) {
    findings.add("private-ip", `no interface has ${missing.join(" and ")}`);
  }
}

/** Finds duplicates of what must be unique to each node. */
export function checkUniqueness(
  measurements: readonly NodeMeasurement[],
  context: CheckContext,
): NodeFinding[] {
  const findEqual = (
    id: CheckId,
    name: string,
    value: (profile: MachineProfile) => string,
    command?: (node: NodeDefinition) => string,
  ): NodeFinding[] =>
    findDuplicates(measurements, ({ profile }) => value(profile)).flatMap(([text, nodes]) =>
      nodes.flatMap((measurement) => {
        const options = command &&
          { hint: withCommand(preflightChecks[id].hint, command(measurement.node)) };
        return createFinding(measurement, context, id, `the same ${name} ${text}`, options);
      })
    );
  return [
    ...findEqual(
      "hostname-unique",
      "hostname",
      ({ hostname }) => hostname.toLowerCase(),
      hostnameCommand,
    ),
    ...findEqual("machine-id", "machine ID", ({ machineId }) => machineId, () => machineIdCommand),
    // A container reports the UUID of its host, if any.
    ...findEqual(
      "product-uuid",
      "product UUID",
      (profile) => profile.container ? "" : profile.productUuid,
    ),
    ...checkMacs(measurements, context),
  ];
}

/** MAC addresses must differ only within a network. */
function checkMacs(
  measurements: readonly NodeMeasurement[],
  context: CheckContext,
): NodeFinding[] {
  const macOf = (measurement: NodeMeasurement): string => {
    const mac = privateInterface(measurement)?.mac ?? "";
    return /[1-9a-f]/.test(mac) ? mac : "";
  };
  return findDuplicates(measurements, macOf).flatMap(([mac, nodes]) =>
    nodes.flatMap((measurement) => {
      const isInSameNetwork = nodes.some((other) =>
        other !== measurement && inSameNetwork(measurement, other)
      );
      const severity = isInSameNetwork ? {} : { severity: "warning" } as const;
      return createFinding(
        measurement,
        context,
        "mac-address",
        `the same MAC address ${mac}`,
        severity,
      );
    })
  );
}

function inSameNetwork(one: NodeMeasurement, other: NodeMeasurement): boolean {
  const { address = "", prefix } = privateInterface(one) ?? {};
  return contains(`${address}/${prefix}`, other.node.privateIP);
}

function privateInterface(
  { profile, node }: NodeMeasurement,
): MachineProfile["addresses"][number] | undefined {
  return profile.addresses.find(({ address }) => address === node.privateIP);
}

/** Groups nodes with the same value. Empty values are ignored, because they were not measured. */
function findDuplicates(
  measurements: readonly NodeMeasurement[],
  value: (measurement: NodeMeasurement) => string,
): [string, NodeMeasurement[]][] {
  const groups = Map.groupBy(measurements, value);
  return [...groups].filter(([text, nodes]) => text !== "" && nodes.length > 1);
}

function createFinding(
  measurement: NodeMeasurement,
  context: CheckContext,
  id: CheckId,
  message: string,
  options: Partial<NodeFinding> = {},
): NodeFinding[] {
  const findings = findingsOn(measurement, context);
  findings.add(id, message, options);
  return findings.found;
}
