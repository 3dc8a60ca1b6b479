import type { Finding } from "../finding.ts";

/** `info`: hakube fixes the problem itself, or could not measure something. */
export type Severity = "error" | "warning" | "info";

/** A check, as docs/reference/preflight.md explains it. */
export interface PreflightCheck {
  /** The worst severity that its findings can have. */
  readonly severity: Severity;
  /** The requirement. */
  readonly needed: string;
  /** How to fix the problem. `NODE` stands for the name of the node, `DEFINITION` for the path of the definition. */
  readonly hint: string;
}

function error(needed: string, hint: string): PreflightCheck {
  return { severity: "error", needed, hint };
}

function warning(needed: string, hint: string): PreflightCheck {
  return { severity: "warning", needed, hint };
}

function info(needed: string, hint: string): PreflightCheck {
  return { severity: "info", needed, hint };
}

/**
 * Adds a command to a hint. It gets a line of its own, which is never wrapped, so that people can paste it.
 * `tests/lab/cluster/hints_e2e.ts` pastes each one on real machines.
 */
export function withCommand(advice: string, command: string): string {
  return `${advice}; as root on the node, run:\n${command}`;
}

/** All checks, in the order of the report. */
export const preflightChecks = {
  "reachable": error("an SSH login", "test the login: hakube ssh DEFINITION NODE"),
  "root": error("a login as root, or sudo", "log in as root, or as a user who may use sudo"),

  "os": error(
    "Debian 12 or 13, Ubuntu 22.04, 24.04 or 26.04",
    "install one of these systems",
  ),
  "snapshots": error(
    "with snapshots, a master whose curl can sign uploads to S3",
    "use Debian 12, Ubuntu 24.04 or newer on the masters, or remove snapshots from the definition",
  ),
  "architecture": error("amd64 or arm64", "use a machine with one of these architectures"),
  "systemd": error("systemd as the init system", "use a machine that boots with systemd"),
  "commands": error(
    "the commands of a standard installation",
    "install the packages that contain the missing commands",
  ),
  "kernel": error("Linux 4.19 or newer", "upgrade the kernel and reboot the machine"),
  "kernel-modules": error(
    "overlay and br_netfilter, and vxlan if the pod network uses it",
    "install the package with extra kernel modules, for example " +
      "linux-modules-extra-$(uname -r) on Ubuntu",
  ),
  "host-packages": error(
    "the packages of host.packages, in the node's sources or in the pack",
    "check the name: it can differ between distributions",
  ),
  "host-kernel": error(
    "the modules of host.modules, and the settings of host.sysctl",
    "check the name, or add the package with this module to host.packages",
  ),
  "host-mounts": error(
    "each mount of host has its device, and hides no data",
    "attach the disk, and create its file system; lsblk --fs lists the disks of a node",
  ),
  "cgroup": error(
    "cgroup v2 with the controllers cpu, cpuset, memory and pids",
    "remove systemd.unified_cgroup_hierarchy=0 from the kernel command line; to keep cgroup v1, " +
      "set failCgroupV1 to false in kubeadm.kubeletConfiguration and add SystemVerification to " +
      "kubeadm.ignorePreflightErrors",
  ),
  "apparmor": warning(
    "programs in a pod may send signals to each other",
    "load the system's profile for runc: apparmor_parser --replace /etc/apparmor.d/runc",
  ),
  "noexec": error(
    "programs can run from /usr/local/bin, /opt/cni/bin and /var/lib/dpkg",
    "remove noexec from the options of that file system in /etc/fstab, and mount it again",
  ),
  "cpus": error("at least 2 CPUs on a master", "give the machine more CPUs"),
  "memory": error("at least 1700 MiB", "give the machine more memory"),
  "swap": error("no swap", "nothing to do: hakube turns swap off permanently"),
  "disk-space": error(
    "1 GiB for etcd (better 4), 2 GiB and 15 % for containerd (better 10 GiB), 1 GiB and 10 % for " +
      "the kubelet (better 2 GiB)",
    "free some space, or mount a larger disk there",
  ),
  "etcd-disk": warning(
    "99 % of writes synced within 10 ms",
    "put /var/lib/etcd on a local SSD; on a slow disk, etcd may lose its leader under load",
  ),

  "hostname": warning(
    "the node's name as hostname",
    "the cluster works anyway; change the hostname only if logs should show the same name as kubectl",
  ),
  "hostname-unique": warning("a unique hostname", "give each machine the name of its node"),
  "machine-id": warning(
    "a unique machine ID",
    "give each clone a new ID, one at a time; with DHCP, its address can change at the reboot",
  ),
  "product-uuid": warning("a unique product UUID", "give the virtual machine its own UUID"),
  "mac-address": error("a unique MAC address", "give the virtual machine its own MAC address"),
  "private-ip": error(
    "privateIP on one of the node's interfaces",
    "correct privateIP in the definition, or configure the interface",
  ),

  "clock": error(
    "clocks at most 0.5 s apart",
    "synchronize the clocks with chrony or systemd-timesyncd",
  ),
  "time-sync": warning(
    "a synchronized clock",
    "install chrony or systemd-timesyncd, and check that it can reach its servers",
  ),

  "apt": info("idle apt and dpkg", "nothing to do: hakube waits for apt, and repairs dpkg"),
  "apt-sources": error(
    "a list of package sources that apt can read",
    "correct /etc/apt/sources.list and the files in sources.list.d, until apt-get update can read them",
  ),
  "other-cluster": error(
    "no files of another cluster",
    "check the address in the definition; if you installed the cluster with other assets, add " +
      "--assets-dir; to reuse a machine of a cluster that you have given up, see: hakube help reset",
  ),
  "etcd-data": error(
    "no etcd data of another cluster",
    "check the address in the definition; if the data is not needed, move the directory member out of " +
      "/var/lib/etcd",
  ),
  "other-kubernetes": error(
    "no other Kubernetes distribution",
    "uninstall it, or use another machine",
  ),
  "container-runtimes": error(
    "no container runtime except containerd.io",
    "remove the packages that conflict with containerd.io",
  ),
  "cni": warning(
    "no other configuration in /etc/cni/net.d",
    "remove the files of other networks: containerd uses the first file by name",
  ),
  "versions": error(
    "the versions in the definition, or none",
    "write the installed version into the definition, or remove the program",
  ),
  "ports": error("free ports", "stop the program that uses the port, and disable its service"),
  "firewall": error(
    "a firewall that accepts the connections of the cluster",
    "add the missing rules: hakube install --open-firewall DEFINITION",
  ),
  "name-servers": error(
    "name servers that pods can reach",
    "set the address of a name server on the network, or another file as resolvConf in " +
      "kubeadm.kubeletConfiguration",
  ),

  "sources": error(
    "access to packages, etcd, manifests and images",
    "allow the node through the firewall, or set mirrors in the definition",
  ),
  "signing-keys": error(
    "the expected signing keys of the repositories, not expired; a warning 60 days before",
    "put a valid key on the mirror, or set acceptExpiredKeys",
  ),
  "package-versions": error(
    "the versions of the definition in the repositories",
    "check that the repository has packages for this system, or set mirrors in the definition",
  ),
  "distribution-packages": info(
    "the distribution's packages, if there are mirrors",
    "nothing to do if the node reaches its distribution's packages; otherwise, use a pack with --distribution-mirror",
  ),
  "load-balancer-name": error(
    "a name for masterLoadBalancerAddress that every node can resolve",
    "add the name to the DNS that the nodes use, or set an IP address",
  ),
  "virtual-address": error(
    "with keepalived, a free address in the masters' network",
    "choose another address for masterLoadBalancerAddress",
  ),
  "virtual-router-id": warning(
    "with keepalived, a VRRP router ID that no other group in the network uses",
    "set loadBalancer.virtualRouterId to another number",
  ),
  "load-balancer": warning(
    "a load balancer that accepts connections",
    "check that it is running, and that the nodes can reach it",
  ),
  "load-balancer-targets": warning(
    "a load balancer that forwards to every master",
    "add the missing masters to the load balancer",
  ),
  "control-plane-ports": error(
    "TCP 2379, 2380 and 6443 open between masters",
    "open these ports between the masters' private addresses",
  ),
  "vrrp": error(
    "with keepalived, VRRP (IP protocol 112) open between masters",
    "allow IP protocol 112 between the masters in all firewalls, or use another load balancer",
  ),
  "api-ports": error(
    "TCP 6443 open from every node to every master",
    "open this port from all nodes to the masters",
  ),
  "kubelet-ports": error(
    "TCP 10250 open from every master to every node",
    "open this port from the masters to all nodes",
  ),
  "overlay-ports": error(
    "the ports of the pod network open between all nodes",
    "open this port between the private addresses of all nodes",
  ),
  "path-mtu": warning(
    "a network between the nodes that passes packets as large as their interfaces send them",
    "set podNetworkMTU in the definition, or the MTU of the nodes' interfaces",
  ),
} as const satisfies Readonly<Record<string, PreflightCheck>>;

/** The name of a check in reports, in `--ignore-preflight` and in the definition. */
export type CheckId = keyof typeof preflightChecks;

export const checkIds = Object.keys(preflightChecks) as readonly CheckId[];

/** kubeadm's names for the same checks. If kubeadm ignores one, hakube does too. */
export const kubeadmNames: Readonly<Record<string, CheckId>> = {
  numcpu: "cpus",
  mem: "memory",
  swap: "swap",
};

/** What a check has measured on one node. Without a hint of its own, it has that of the check. */
export interface NodeFinding extends Finding {
  readonly id: CheckId;
  readonly severity: Severity;
  readonly node: string;
  /** Replaces the requirement of a check that has several. */
  readonly needed?: string;
}

/** Collects the findings on one node. */
export class NodeFindings {
  readonly #node: string;
  readonly #maxSeverity: Severity;
  readonly found: NodeFinding[] = [];

  /** @param maxSeverity limits the severity, for example to warnings on nodes of a running cluster */
  constructor(node: string, maxSeverity: Severity = "error") {
    this.#node = node;
    this.#maxSeverity = maxSeverity;
  }

  /** Adds a finding with the severity of its check, unless the options have another one. */
  add(id: CheckId, message: string, options: Partial<NodeFinding> = {}): void {
    const severity = options.severity ?? preflightChecks[id].severity;
    const limited = this.#maxSeverity === "warning" && severity === "error" ? "warning" : severity;
    this.found.push({ ...options, id, node: this.#node, message, severity: limited });
  }

  /** Reports that something could not be measured. @param reason follows `not measured:` */
  addSkipped(id: CheckId, reason: string): void {
    this.found.push({
      id,
      node: this.#node,
      severity: "info",
      message: `not measured: ${reason}`,
      hint: "",
    });
  }
}
