import { type CheckId, checkIds, preflightChecks } from "../../src/preflight/preflight_checks.ts";
import { generatedNote, table } from "./markdown.ts";

const introduction =
  `\`hakube preflight\` checks your machines and the network between them, and leaves no changes. It needs a definition and SSH access. With current assets, it can also tell whether a machine belongs to this cluster.

- An **error** prevents an installation, and the exit code is 7. A missing SSH key or an unknown host key stops the command with code 5.
- A **warning** is a risk. A **note** (\`info\`) needs no action.
- To ignore a check, use \`--ignore-preflight CHECK,...\`, or \`ignorePreflight\` in the definition. \`NumCPU\`, \`Mem\` and \`Swap\` in \`kubeadm.ignorePreflightErrors\` also count.
- If you name nodes, hakube checks only these, and the connections between them.

\`hakube install\` runs the checks that need no test connections. On nodes that are already in the cluster, errors are only warnings, except \`versions\`. \`hakube upgrade\` and \`hakube apply\` check signing keys and package versions. They leave the signature of a package list to apt and dnf. On a node without curl, these checks wait until the step \`packages\`.

## All checks

The limits come from kubeadm, etcd and the kubelet. The severity is the worst that a check can report.`;

/** What the requirement of a check does not say: how it is measured, other limits, and exceptions. */
const details: Readonly<Partial<Record<CheckId, string>>> = {
  "architecture": "Masters also need a known checksum of etcd, or `mirrors.etcdReleases.sha256`",
  "kernel-modules": "Only a note in containers",
  "cgroup": "Before Kubernetes 1.35, v1 is only a note. On a Raspberry Pi, add " +
    "`cgroup_enable=memory` to `/boot/firmware/cmdline.txt`",
  "memory": "Only a warning on workers",
  "swap": "A note; a warning if the swapped data does not fit into memory; an error in a container",
  "disk-space": "The percentages are the kubelet's, unless you set `evictionHard`",
  "etcd-disk": "200 writes of 2300 bytes. Skipped while etcd runs",
  "machine-id": "Clones may get the same address from DHCP",
  "product-uuid": "Skipped in containers",
  "mac-address": "Only a warning in different networks",
  "clock": "An error from 5 s on. Compared with your computer, a warning from 60 s on, and an " +
    "error if nodes are 5 minutes behind or 2 hours ahead",
  "time-sync": "`install` waits up to a minute for it. Skipped in containers",
  "other-kubernetes": "k3s, RKE2, k0s and MicroK8s",
  "container-runtimes": "`docker-ce` and `cri-o` are only a warning",
  "ports": "TCP 10248, 10249, 10250, 10256, those of the pod network, and 7443 with a load " +
    "balancer on each node. On masters also 6443, 2379, 2380, 2381, 10257 and 10259",
  "name-servers": "None may be on the loopback interface, or in the ranges for pods and services",
  "sources": "Each must answer within 10 s. Follows redirects, and looks for each image in mirrors",
  "signing-keys": "See [an expired key](../troubleshooting.md#the-signing-key-has-expired)",
  "virtual-router-id": "Listens for four seconds",
  "load-balancer":
    "A note while no master runs. An error if a master cannot reach itself through it",
  "load-balancer-targets": "Listens on port 6443 for five seconds",
  "overlay-ports": "20 random pairs of nodes. Skipped where the pod network runs",
  "path-mtu": "Skipped if the port of the pod network is in use",
};

/** Creates `docs/reference/preflight.md` from the list of checks. */
export function preflightReference(): string {
  const rows = checkIds.map((id) => {
    const { severity, needed, hint } = preflightChecks[id];
    const requirement = id in details ? `${needed}. ${details[id]}` : needed;
    return [`\`${id}\``, severity, requirement, hint];
  });
  return [
    "# Preflight checks",
    generatedNote("src/preflight/preflight_checks.ts and scripts/reference/preflight_reference.ts"),
    introduction,
    table(["check", "severity", "requirement", "how to fix it"], rows),
  ].join("\n\n") + "\n";
}
