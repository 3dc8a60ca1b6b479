import { certificateBlocks } from "../definition/certificates.ts";
import {
  type ClusterDefinition,
  type JsonObject,
  type PackageManager,
  usesIpv6,
} from "../definition/cluster_definition.ts";
import { nodePaths } from "./node_paths.ts";
import type { FileSpec } from "./spec.ts";
import { toYaml } from "./yaml_documents.ts";

/** Kernel modules for containerd's snapshots and for bridged pod traffic. */
const modules = ["overlay", "br_netfilter"];

/** Limits of the kernel that a node needs at least. */
const kernelLimits: Readonly<Record<string, number>> = {
  // Each pod and each `kubectl logs --follow` needs some. The default of 128 is enough for about 50 pods.
  "fs.inotify.max_user_instances": 8192,
  // The kernel remembers the link-layer addresses of pods, and of all machines in the same network. By default, it can
  // reach at most 1024. Above the first limit, it forgets those that it no longer uses after five seconds.
  ...Object.fromEntries(["ipv4", "ipv6"].flatMap((family) => [
    [`net.${family}.neigh.default.gc_thresh2`, 32768],
    [`net.${family}.neigh.default.gc_thresh3`, 65536],
  ])),
};

/** The names that pod networks and kube-proxy give to their interfaces: flannel, Calico, Cilium, Weave. */
const podInterfaces = [
  ...["cni0", "flannel.*", "veth????????"],
  ...["cali*", "tunl0", "vxlan.calico", "wireguard.cali"],
  ...["cilium_*", "lxc_health", "lxc????????????"],
  ...["weave", "datapath", "vethwe*", "vxlan-6784"],
  ...["kube-ipvs0", "nodelocaldns"],
];

/** Whether the definition tells the kubelet to run with swap. Then nodes keep theirs. */
export function keepsSwap({ kubeadm }: ClusterDefinition): boolean {
  return kubeadm.kubeletConfiguration["failSwapOn"] === false;
}

/** On systems with dnf, keeps NetworkManager away from the pods' interfaces, to which it could give other addresses. */
export function networkManagerSettings(packageManager: PackageManager): FileSpec[] {
  if (packageManager === "apt") return [];
  const names = podInterfaces.map((name) => `interface-name:${name}`).join(";");
  return [
    file(nodePaths.networkManager, [
      "# Written by hakube. The interfaces of pods belong to the pod network.",
      "[keyfile]",
      `unmanaged-devices+=${names}`,
    ]),
  ];
}

/**
 * The security context of pods that may use files of their node, which SELinux refuses to others. The type means "super
 * privileged container". Nodes without SELinux ignore it.
 */
export const nodeAccess: JsonObject = { seLinuxOptions: { type: "spc_t" } };

/** On systems with dnf, lets the static pods of kubeadm read their certificates and write the audit log. */
export function staticPodPatches(packageManager: PackageManager): FileSpec[] {
  if (packageManager === "apt") return [];
  const content = "# With SELinux, only pods of this type may use files of the node.\n" +
    toYaml([{ spec: { securityContext: nodeAccess } }]);
  return ["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map((program) => ({
    step: "control-plane",
    path: `${nodePaths.kubeadmPatches}/${program}.yaml`,
    mode: "0644",
    content,
  }));
}

/** Files that apply the kernel settings of a node at every boot and whenever the kubelet starts. */
export function kernelSettings(definition: ClusterDefinition): FileSpec[] {
  return [
    file(nodePaths.kernelModules, [
      "# Written by hakube. Loaded at boot, for containerd's snapshots and bridged pod traffic.",
      ...modules,
      ...networkModules(definition),
    ]),
    file(nodePaths.sysctls, [
      "# Written by hakube. Forward traffic to pods, and let iptables process bridged traffic.",
      "net.ipv4.ip_forward = 1",
      ...(usesIpv6(definition) ? ["net.ipv6.conf.all.forwarding = 1"] : []),
      "net.bridge.bridge-nf-call-iptables = 1",
      "net.bridge.bridge-nf-call-ip6tables = 1",
      "# Required by the kubelet because protectKernelDefaults is set.",
      "vm.overcommit_memory = 1",
      "kernel.panic = 10",
      "kernel.panic_on_oops = 1",
      "# Also required, but already the kernel's defaults. The minus ignores errors where they",
      "# cannot be written, as in a container.",
      "-vm.panic_on_oom = 0",
      "-kernel.keys.root_maxkeys = 1000000",
      "-kernel.keys.root_maxbytes = 25000000",
    ]),
    file(nodePaths.limits, [
      "# Written by hakube. Enough for hundreds of pods, and for thousands of nodes in the same network.",
      "# To set another value, use a file with a higher number.",
      ...Object.entries(kernelLimits).map(([name, value]) => `-${name} = ${value}`),
    ]),
    file(nodePaths.podInterfaces, [
      "# Written by hakube. The interfaces of pods belong to the pod network. If another file here matches all",
      "# interfaces, systemd-networkd would disconnect the pods when it restarts.",
      "[Match]",
      `Name=${[...podInterfaces, ...otherInterfaces(definition)].join(" ")}`,
      "",
      "[Link]",
      "Unmanaged=yes",
    ]),
    file(nodePaths.kubeletDropIn, [
      "# Written by hakube. If containerd is not ready, the kubelet exits and tries again ten seconds later.",
      "[Unit]",
      "After=containerd.service",
      "[Service]",
      "# The kubelet does not start without these settings, and something else may have changed them after",
      "# boot. The minus ignores errors: the kubelet itself says what is wrong.",
      `ExecStartPre=-/usr/sbin/modprobe --all ${modules.join(" ")}`,
      `ExecStartPre=-/usr/sbin/sysctl --quiet --load=${nodePaths.sysctls}`,
      ...(keepsSwap(definition) ? [] : ["ExecStartPre=-/usr/sbin/swapoff --all"]),
    ]),
  ];
}

/** The modules that `podNetwork` needs. They change the scripts of all nodes, so `apply` checks all kernels. */
function networkModules({ podNetwork, hooks }: ClusterDefinition): string[] {
  const hasController = podNetwork?.networkPolicies &&
    hooks.networkProvider.reference === "flannel";
  return [...podNetwork?.encryption ? ["wireguard"] : [], ...hasController ? ["nft_queue"] : []];
}

function otherInterfaces(definition: ClusterDefinition): string[] {
  return [
    ...usesIpv6(definition) ? ["flannel-v6.*"] : [],
    ...definition.podNetwork?.encryption ? ["flannel-wg*"] : [],
  ];
}

function file(path: string, lines: readonly string[]): FileSpec {
  return { step: "host", path, mode: "0644", content: lines.map((line) => `${line}\n`).join("") };
}

/**
 * The API server's audit policy. It logs who did what to which object, but never the objects themselves, because they
 * include Secrets.
 *
 * It leaves out the routine requests that Kubernetes repeats every few seconds. In an idle cluster with two nodes they
 * are 2.9 kB/s, which would fill the log in days.
 */
export function auditPolicy(): string {
  return toYaml([{
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    // Otherwise every request would be logged twice.
    omitStages: ["RequestReceived"],
    rules: [
      { level: "None", nonResourceURLs: ["/healthz*", "/livez*", "/readyz*"] },
      // Heartbeats of nodes, and leader election.
      {
        level: "None",
        verbs: ["get", "update"],
        resources: [{ group: "coordination.k8s.io", resources: ["leases"] }],
      },
      // The API server reads its own data.
      { level: "None", users: ["system:apiserver"], verbs: ["get", "list", "watch"] },
      { level: "Metadata" },
    ],
  }]);
}

/**
 * CAs for the system's trust store, which apt, dnf, curl and containerd use (update-ca-certificates(8),
 * update-ca-trust(8)).
 */
export function trustedCAFiles(
  { trustedCAs }: ClusterDefinition,
  packageManager: PackageManager,
): FileSpec[] {
  // One certificate per file, because programs that look up CAs by hash ignore files with several.
  return trustedCAs.flatMap(({ name, pem }) =>
    certificateBlocks(pem).map((block, index): FileSpec => ({
      step: "trust",
      path: `${nodePaths.trustedCAs[packageManager]}/hakube-${name}${
        index === 0 ? "" : `.${index + 1}`
      }.crt`,
      mode: "0644",
      content: `${block}\n`,
    }))
  );
}
