import { bundledHooks } from "../../../assets/templates.ts";
import { defaultNetworkProvider } from "../../../definition/hook_references.ts";
import type { Finding } from "../../../finding.ts";
import { listNames, quote } from "../../../text.ts";
import type { ImportedSetting } from "../imported_cluster.ts";
import { type Inventory, isTrue } from "./inventory.ts";
import type { ClusterHosts } from "./inventory_nodes.ts";

/** Explains for the value of a variable what hakube does instead; undefined if it does the same. */
const explanations: Readonly<Record<string, (value: string) => string | undefined>> = {
  container_manager: (name) => name === "containerd" ? undefined : "hakube installs containerd",
  kube_apiserver_port: (port) => port === "6443" ? undefined : "the API servers use port 6443",
  kube_proxy_mode: (mode) =>
    mode === "iptables" ? undefined : "to keep it, set mode in kubeadm.kubeProxyConfiguration",
  kube_encrypt_secret_data: (value) =>
    isTrue(value) ? undefined : "hakube encrypts Secrets, unless encryptionAtRest is false",
  kubernetes_audit: (value) =>
    isTrue(value) ? undefined : "hakube writes an audit log, unless audit is false",
};

/** Says what hakube does differently from what the variables of the cluster say. */
export function settingDifferences(inventory: Inventory, master: string): Finding[] {
  return Object.entries(explanations).flatMap(([name, explain]) => {
    const value = inventory.text(master, name);
    const explanation = value === undefined ? undefined : explain(value);
    return explanation === undefined
      ? []
      : [{ message: `${name} ${quote(value)}: ${explanation}` }];
  });
}

/** The pod network is not imported, because its settings in Kubespray would be missing. */
export function networkDifference(inventory: Inventory, master: string): Finding[] {
  const name = inventory.text(master, "kube_network_plugin");
  if (name === defaultNetworkProvider) return [];
  if (name === undefined) {
    return [{
      message: "no kube_network_plugin found: hakube installs flannel, unless you add --network",
    }];
  }
  // With `cni`, Kubespray leaves the pod network to the user.
  const own = name === "cni" ? "none" : name;
  const hint = own === "none"
    ? "; to install no pod network, add --network none"
    : bundledHooks.networkProvider.includes(own)
    ? `; to install ${own} instead, add --network ${own}`
    : "";
  return [{ message: `kube_network_plugin ${quote(name)}: hakube installs flannel${hint}` }];
}

/** Kubespray's playbooks create this group, so ansible-inventory does not know that its variables apply. */
export function missingGroupWarning(
  inventory: Inventory,
  { nodes }: ClusterHosts,
): Finding[] {
  const members = new Set(inventory.hostsIn("k8s_cluster"));
  const outside = nodes.filter((host) => !members.has(host));
  if (outside.length === 0) return [];
  const subject = members.size === 0
    ? "the inventory has no group"
    : `${listNames(outside, 5)}: not in the group`;
  return [{
    message: `${subject} k8s_cluster, so all settings in group_vars/k8s_cluster are missing`,
    hint: "in INI, add three lines: [k8s_cluster:children], kube_control_plane and kube_node",
    moreHints: [
      "in YAML, add to the groups: k8s_cluster: { children: { kube_control_plane: {}, kube_node: {} } }",
      "then run ansible-inventory again",
    ],
  }];
}

const passwords = [
  "ansible_password",
  "ansible_ssh_pass",
  "ansible_ssh_password",
  "ansible_become_password",
  "ansible_become_pass",
  "ansible_sudo_pass",
];

/** Names the hosts that are left out, and those that hakube reaches in another way. */
export function hostDifferences(
  inventory: Inventory,
  { masters, nodes }: ClusterHosts,
): Finding[] {
  const isMaster = new Set(masters);
  const etcd = inventory.hostsIn("etcd").filter((host) => !isMaster.has(host));
  const known = new Set([...nodes, ...etcd, ...inventory.hostsIn("bastion").slice(0, 1)]);
  const moved = (name: string) =>
    !inventory.read.has(name) ? [] : nodes.filter((host) => {
      const own = inventory.text(host, name);
      return own !== undefined && (inventory.text(host, `access_${name}`) ?? own) !== own;
    });
  const about = (names: readonly string[], text: string) =>
    names.length === 0 ? [] : [{ message: `${text}: ${listNames(names, 20)}` }];
  return [
    ...about(etcd, "hakube runs etcd on the masters, not on these hosts"),
    ...about(inventory.hosts.filter((host) => !known.has(host)), "these hosts are not used"),
    ...about(moved("ip"), "nodes reach each other at ip, not at access_ip"),
    ...about(moved("ip6"), "nodes reach each other at ip6, not at access_ip6"),
    ...about(
      inventory.setVariables(nodes, passwords),
      "passwords are not copied; hakube asks for them when it needs them",
    ),
  ];
}

/** Names the settings of the cluster for which other nodes have their own value. */
export function conflictWarnings(
  inventory: Inventory,
  { master, nodes }: ClusterHosts,
  variables: readonly string[],
): Finding[] {
  return variables.flatMap((name) => {
    const written = (host: string) => JSON.stringify(inventory.variablesOf(host)[name]);
    const used = written(master);
    const others = nodes.filter((host) => (written(host) ?? used) !== used);
    if (others.length === 0) return [];
    return [{ message: `${name} comes from ${master}, but differs on ${listNames(others, 5)}` }];
  });
}

/** Names the variables that hakube knows, but cannot use. */
export function rejectionWarnings(
  inventory: Inventory,
  settings: readonly ImportedSetting[],
): Finding[] {
  const used = new Set(settings.flatMap(({ origins }) => origins));
  return [...inventory.rejected].map(([name, reason]) => ({
    message: `${name} not used${used.has(name) ? " for some hosts" : ""}: ${reason}`,
  }));
}
