import { listNames } from "../../../text.ts";
import { addressesIn } from "../find_addresses.ts";
import type { ImportedCluster } from "../imported_cluster.ts";
import { type Inventory, isSet, isTrue } from "./inventory.ts";

/** Variables that are worth a warning if they have such a value. */
interface Topic {
  /** What to say about them. */
  readonly text: string;
  readonly names: RegExp;
  /** By default, each value that turns something on. */
  readonly matters?: (value: unknown) => boolean;
}

function counterpart(key: string, names: RegExp): Topic {
  return { text: `not used, but a definition has ${key}`, names };
}

/** The first topic that fits counts. */
const topics: readonly Topic[] = [
  {
    text: "not used; write SSH options into ~/.ssh/config",
    names: /^ansible_ssh_(?:common_|extra_)?args$/,
  },
  {
    text: "not used, because the first master does not have them",
    names:
      /^(?:cluster_name|dns_domain|kube_version|kube_pods_subnet|kube_service_addresses|loadbalancer_apiserver|apiserver_loadbalancer_domain_name|supplementary_addresses_in_ssl_keys|kube_vip_address|https?_proxy)$/,
  },
  counterpart(
    "mirrors",
    /_(?:image_repo|download_url|repo_base_url)$|_(?:registries|registry_mirrors|registries_mirrors|registry_auth)$|^(?:registry_host|(?:files|yum|debian|ubuntu)_repo)$/,
  ),
  counterpart("trustedCAs", /^https_proxy_cert_file$/),
  counterpart("etcdVersion and containerdVersion", /^(?:etcd|containerd)_version$/),
  counterpart("hooks.cloudProvider", /^(?:external_)?cloud_provider$/),
  counterpart("podNetworkMTU", /^(?:calico|calico_veth|cilium|flannel|weave)_mtu$/),
  counterpart("kubeadm.kubeProxyConfiguration", /^kube_proxy_(?!nodeport_addresses$)/),
  counterpart(
    "kubeadm.kubeletConfiguration",
    /^(?:kubelet_|eviction_|(?:kube|system)_(?:\w+_)?reserved$)/,
  ),
  counterpart(
    "kubeadm.clusterConfiguration",
    /^kube_(?:oidc|kubeadm|webhook|controller|scheduler|pod_security|apiserver(?!_ip$))_|^(?:audit_|tls_|kubeadm_feature|kube_feature_gates$)/,
  ),
  {
    ...counterpart("kubeadm.clusterConfiguration", /^kube_network_node_prefix$/),
    matters: isNot(24),
  },
  {
    ...counterpart("kubeadm.clusterConfiguration", /^event_ttl_duration$/),
    matters: isNot("1h0m0s"),
  },
  {
    ...counterpart("kubeadm.clusterConfiguration", /^kube_api_anonymous_auth$/),
    matters: (value) => !isTrue(value),
  },
  {
    text: "hakube does not install these add-ons and features",
    names: /(?<!_arp|_speaker)_enabled$|^enable_nodelocaldns$|_multus$/,
    matters: isTrue,
  },
  // The sample has IPv6 ranges, and public DNS servers for kube-ovn.
  {
    text: "addresses in these variables are not used",
    names: /^(?!kube_ovn_|kube_\w+_ipv6$)/,
    matters: (value) => addressesIn(value).length > 0,
  },
];

function isNot(usual: string | number): (value: unknown) => boolean {
  return (value) => typeof value === "object" || String(value) !== String(usual);
}

function isOn(value: unknown): boolean {
  return typeof value === "object" || !/^(?:false|no|off|0)$/i.test(String(value));
}

/** Sorts the variables that were not read: those that users will miss get a warning, the others are only listed. */
export function describeUnused(
  inventory: Inventory,
  hosts: readonly string[],
): Pick<ImportedCluster, "warnings" | "unused"> {
  const byText = Map.groupBy(
    [...unreadValues(inventory, hosts)].toSorted(([one], [other]) => one < other ? -1 : 1),
    ([name, values]) =>
      topics.find(({ names, matters = isOn }) => names.test(name) && values.values().some(matters))
        ?.text,
  );
  const namesOf = (text: string | undefined) => byText.get(text)?.map(([name]) => name) ?? [];
  const warnings = [...new Set(topics.map(({ text }) => text))].filter((text) => byText.has(text))
    .map((text) => ({ message: `${text}: ${listNames(namesOf(text), 10)}` }));
  // Names that a warning has no room for must be in the full list.
  const unused = [...byText.keys()].flatMap((text) =>
    namesOf(text).slice(text === undefined ? 0 : 10)
  );
  return { warnings, unused: unused.toSorted() };
}

/** The different values of each variable that was not read. */
function unreadValues(inventory: Inventory, hosts: readonly string[]): Map<string, Set<unknown>> {
  const values = new Map<string, Set<unknown>>();
  for (const host of hosts) {
    for (const [name, value] of Object.entries(inventory.variablesOf(host))) {
      if (inventory.read.has(name) || !isSet(value)) continue;
      values.set(name, (values.get(name) ?? new Set()).add(value));
    }
  }
  return values;
}
