import { bundledHooks } from "../assets/templates.ts";
import { isAddress } from "../definition/address.ts";
import { defaultNetworkProvider } from "../definition/hook_references.ts";
import { listNames, quote } from "../definition/quote.ts";
import { UsageError } from "../errors.ts";
import { isObject, parseJson } from "../json.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import type { Draft } from "./draft.ts";
import { type DraftNode, toNodeName } from "./node_names.ts";

/** What an inventory of Kubespray says about a cluster. */
export interface ParsedInventory {
  /** Names and addresses of the nodes. */
  readonly draft: Draft;
  /** What hakube takes from the variables. Add one after the other, because hakube may not accept every value. */
  readonly settings: readonly InventorySetting[];
  /** What hakube does differently. One sentence each. */
  readonly differences: readonly string[];
  /** Names of all other variables. */
  readonly unused: readonly string[];
}

export interface InventorySetting {
  /** The variables that it comes from. */
  readonly variables: readonly string[];
  readonly addTo: (draft: Draft) => Draft;
}

/**
 * Parses the output of `ansible-inventory --list` for an inventory of Kubespray
 * (https://github.com/kubernetes-sigs/kubespray/blob/master/docs/ansible/inventory.md).
 * @param source name of the file, for error messages
 * @throws UsageError
 */
export function parseInventory(text: string, source: string): ParsedInventory {
  const inventory = new Inventory(parseJson(text), source);
  const masters = inventory.hostsIn("kube_control_plane", "kube_controlplane", "kube_master");
  if (masters.length === 0) {
    throw new UsageError(`${source} has no hosts in the group kube_control_plane`, [
      "hakube reads the inventories of Kubespray",
    ]);
  }
  const schedulable = inventory.hostsIn("kube_node");
  const workers = schedulable.filter((host) => !masters.includes(host));
  const node = (host: string) => ({
    ...parseNode(host, inventory, source),
    // In Kubespray, a host in both groups is a master that also runs pods.
    ...(masters.includes(host) && schedulable.includes(host) && { schedulable: true }),
  });
  const hosts = [...masters, ...workers];
  return {
    draft: { masters: masters.map(node), workers: workers.map(node) },
    settings: [...nodeSettings(inventory, hosts), ...clusterSettings(inventory, masters[0] ?? "")],
    differences: findDifferences(inventory, masters, hosts),
    unused: inventory.unusedVariables(hosts),
  };
}

/** Reads groups and variables, and remembers which variables were read. */
class Inventory {
  readonly #groups: Record<string, unknown>;
  readonly #variables: Record<string, unknown>;
  readonly #read = new Set<string>();

  constructor(document: unknown, source: string) {
    const { _meta: meta, ...groups } = isObject(document) ? document : {};
    const variables = isObject(meta) ? meta["hostvars"] : undefined;
    const hasGroupVariables = Object.values(groups).some((group) =>
      isObject(group) && group["vars"] !== undefined
    );
    if (!isObject(variables) || hasGroupVariables) {
      // A JSON file may be the one that this command writes.
      const file = /\.json$|^standard input$/.test(source)
        ? "inventory.ini"
        : quoteForShell(source);
      throw new UsageError(`${source} is not the output of ansible-inventory --list`, [
        `run: ansible-inventory -i ${file} --list >inventory.json`,
      ]);
    }
    this.#groups = groups;
    this.#variables = variables;
  }

  get hosts(): string[] {
    return Object.keys(this.#variables);
  }

  /** Returns the hosts of the groups and of their child groups. Old inventories have `-` in place of `_`. */
  hostsIn(...names: readonly string[]): string[] {
    const hosts = new Set<string>();
    const visited = new Set<string>();
    const visit = (name: string) => {
      const group = this.#groups[name];
      if (!isObject(group) || visited.has(name)) return;
      visited.add(name);
      for (const host of texts(group["hosts"])) hosts.add(host);
      for (const child of texts(group["children"])) visit(child);
    };
    const isNamed = (group: string) => names.includes(group.replaceAll("-", "_"));
    for (const group of Object.keys(this.#groups).filter(isNamed)) visit(group);
    return [...hosts];
  }

  /** Returns the first of these variables that a host has. */
  value(host: string, ...names: readonly string[]): unknown {
    for (const name of names) this.#read.add(name);
    return names.map((name) => this.resolve(host, this.#variablesOf(host)[name]))
      .find((value) => value !== undefined && value !== null && value !== "");
  }

  /** Returns those of the variables that at least one of the hosts has. */
  setVariables(hosts: readonly string[], names: readonly string[]): string[] {
    return names.filter((name) => hosts.some((host) => this.value(host, name) !== undefined));
  }

  /** {@link value} as text. */
  text(host: string, ...names: readonly string[]): string | undefined {
    const value = this.value(host, ...names);
    return value === undefined || typeof value === "object" ? undefined : String(value);
  }

  /** Replaces the template `{{ other_variable }}`, because ansible-inventory does not evaluate templates. */
  resolve(host: string, value: unknown): unknown {
    const [, name] = /^\{\{ *(\w+) *\}\}$/.exec(String(value)) ?? [];
    return name === undefined ? value : this.#variablesOf(host)[name];
  }

  #variablesOf(host: string): Record<string, unknown> {
    const variables = this.#variables[host];
    return isObject(variables) ? variables : {};
  }

  /** The names of the variables of these hosts that were not read. */
  unusedVariables(hosts: readonly string[]): string[] {
    const names = hosts.flatMap((host) => Object.keys(this.#variablesOf(host)));
    return [...new Set(names)].filter((name) => !this.#read.has(name)).sort();
  }
}

function texts(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === "string") : [];
}

function parseNode(host: string, inventory: Inventory, source: string): DraftNode {
  // Without ansible_host, Ansible connects to the host's name.
  const login = inventory.text(host, "ansible_host", "ansible_ssh_host") ?? host;
  const privateIP = inventory.text(host, "ip", "access_ip") ?? login;
  if (!isAddress(privateIP)) {
    throw new UsageError(`${source} has no IP address for ${quote(host)}`, [
      "add the variable ip to this host, and run ansible-inventory again",
    ]);
  }
  return {
    nodeName: toNodeName(host),
    privateIP,
    ...(login !== privateIP && (isAddress(login) ? { publicIP: login } : { sshHost: login })),
  };
}

/** Labels, taints and logins of the nodes. */
function nodeSettings(inventory: Inventory, hosts: readonly string[]): InventorySetting[] {
  const forNodes = (
    key: string,
    variables: readonly string[],
    parse: (value: unknown) => unknown,
  ): InventorySetting[] => {
    const values = new Map(hosts.flatMap((host) => {
      const value = inventory.value(host, ...variables);
      return value === undefined ? [] : [[toNodeName(host), parse(value)] as const];
    }));
    if (values.size === 0) return [];
    return [{
      variables: inventory.setVariables(hosts, variables),
      addTo: (draft) => addToNodes(draft, key, values),
    }];
  };
  const keyFiles = ["ansible_ssh_private_key_file", "ansible_private_key_file"];
  return [
    ...forNodes("sshLoginUser", ["ansible_user", "ansible_ssh_user"], String),
    ...forNodes("sshPort", ["ansible_port", "ansible_ssh_port"], Number),
    ...forNodes("sshLoginKey", keyFiles, String),
    ...forNodes("labels", ["node_labels"], parseLabels),
    ...forNodes("taints", ["node_taints"], (taints) => texts(taints).map(parseTaint)),
  ];
}

/** Sets a key of the nodes, or of the whole cluster if SSH settings are the same for all nodes. */
function addToNodes(draft: Draft, key: string, values: ReadonlyMap<string, unknown>): Draft {
  const { masters = [], workers = [] } = draft;
  const [first] = values.values();
  const isCommon = key.startsWith("ssh") && values.size === masters.length + workers.length &&
    [...values.values()].every((value) => value === first);
  if (isCommon) return { ...draft, [key]: first };
  const add = (node: DraftNode) => {
    const value = values.get(node.nodeName);
    return value === undefined ? node : { ...node, [key]: value };
  };
  return { ...draft, masters: masters.map(add), workers: workers.map(add) };
}

function parseLabels(labels: unknown): Record<string, string> {
  const entries = Object.entries(isObject(labels) ? labels : {});
  return Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
}

/** `key=value:effect` or `key:effect` */
function parseTaint(text: string): object {
  const [, key = text, value, effect = ""] = /^([^=:]*)(?:=([^:]*))?:(.*)$/.exec(text) ?? [];
  return { key, ...(value ? { value } : {}), effect };
}

/** Settings of the whole cluster, from the variables of one master. */
function clusterSettings(inventory: Inventory, master: string): InventorySetting[] {
  const text = (...names: string[]) => inventory.text(master, ...names);
  // Kubespray also uses the name of the cluster as DNS domain, so the default says nothing about the user's choice.
  const withoutDefault = (name: string | undefined) => name === "cluster.local" ? undefined : name;
  const http = text("http_proxy");
  const https = text("https_proxy");
  const names = texts(inventory.value(master, "supplementary_addresses_in_ssl_keys"));
  return [
    ...setting(["cluster_name"], { clusterName: withoutDefault(text("cluster_name")) }),
    ...setting(["dns_domain"], { dnsDomain: withoutDefault(text("dns_domain", "cluster_name")) }),
    ...setting(["kube_version"], { kubernetesVersion: text("kube_version")?.replace(/^v/, "") }),
    // Added one after the other, the first could overlap the default of the second.
    ...setting(inventory.setVariables([master], ["kube_pods_subnet", "kube_service_addresses"]), {
      podNetworkCIDR: text("kube_pods_subnet"),
      serviceCIDR: text("kube_service_addresses"),
    }),
    ...apiAddress(inventory, master),
    ...setting(["supplementary_addresses_in_ssl_keys"], {
      masterFQDNs: names.length > 0 ? names : undefined,
    }),
    ...setting(inventory.setVariables([master], ["http_proxy", "https_proxy"]), {
      proxy: http === undefined && https === undefined ? undefined : { http, https },
    }),
    ...setting(["bastion"], { sshJumpHost: jumpHost(inventory) }),
  ];
}

/** @returns nothing if all values are undefined */
function setting(
  variables: readonly string[],
  keys: Readonly<Record<string, unknown>>,
): InventorySetting[] {
  const known = Object.entries(keys).filter(([, value]) => value !== undefined);
  if (known.length === 0) return [];
  return [{ variables, addTo: (draft) => ({ ...draft, ...Object.fromEntries(known) }) }];
}

function apiAddress(inventory: Inventory, master: string): InventorySetting[] {
  const virtualIp = inventory.text(master, "kube_vip_address");
  if (inventory.text(master, "kube_vip_enabled") === "true" && virtualIp !== undefined) {
    const loadBalancer = { type: "keepalived" };
    return setting(["kube_vip_address"], { masterLoadBalancerAddress: virtualIp, loadBalancer });
  }
  const balancer = inventory.value(master, "loadbalancer_apiserver");
  if (isObject(balancer)) {
    const address = inventory.resolve(master, balancer["address"]) ??
      inventory.text(master, "apiserver_loadbalancer_domain_name");
    const port = inventory.resolve(master, balancer["port"]) ?? 6443;
    return setting(["loadbalancer_apiserver"], {
      masterLoadBalancerAddress: address === undefined ? undefined : `${address}:${port}`,
    });
  }
  const endpoint = inventory.text(master, "kube_apiserver_endpoint")?.replace(/^https:\/\//, "");
  if (endpoint === undefined) return [];
  return setting(["kube_apiserver_endpoint"], { masterLoadBalancerAddress: endpoint });
}

function jumpHost(inventory: Inventory): string | undefined {
  const [host] = inventory.hostsIn("bastion");
  if (host === undefined) return undefined;
  const user = inventory.text(host, "ansible_user", "ansible_ssh_user");
  const port = inventory.text(host, "ansible_port", "ansible_ssh_port");
  const address = inventory.text(host, "ansible_host", "ansible_ssh_host") ?? host;
  return `${user === undefined ? "" : `${user}@`}${address}${port === undefined ? "" : `:${port}`}`;
}

/** Explains for the value of a variable what hakube does instead; undefined if it does the same. */
const explanations: Readonly<Record<string, (value: string) => string | undefined>> = {
  kube_network_plugin: (name) =>
    name === defaultNetworkProvider
      ? undefined
      : bundledHooks.networkProvider.includes(name)
      ? `hakube installs flannel; to install ${name} instead, add --network ${name}`
      : "hakube installs flannel",
  container_manager: (name) => name === "containerd" ? undefined : "hakube installs containerd",
  enable_dual_stack_networks: (value) =>
    value === "true"
      ? 'add the IPv6 address of each node: "privateIP": "10.0.0.10,fd00::10"'
      : undefined,
  ansible_ssh_common_args: () => "write SSH options into ~/.ssh/config, where hakube finds them",
};

const passwords = [
  "ansible_password",
  "ansible_ssh_pass",
  "ansible_become_password",
  "ansible_become_pass",
];

function findDifferences(
  inventory: Inventory,
  masters: readonly string[],
  nodes: readonly string[],
): string[] {
  const [master = ""] = masters;
  const explained = Object.entries(explanations).flatMap(([name, explain]) => {
    // Calico is the default of Kubespray.
    const value = inventory.text(master, name) ??
      (name === "kube_network_plugin" ? "calico" : undefined);
    const explanation = value === undefined ? undefined : explain(value);
    return explanation === undefined ? [] : [`${name} ${quote(value)}: ${explanation}`];
  });
  const used = [...nodes, ...inventory.hostsIn("bastion")];
  const others = inventory.hosts.filter((host) => !used.includes(host));
  const etcd = inventory.hostsIn("etcd").filter((host) => !masters.includes(host));
  const moved = nodes.filter((host) => {
    const own = inventory.text(host, "ip");
    return own !== undefined && (inventory.text(host, "access_ip") ?? own) !== own;
  });
  const hasPassword = nodes.some((host) => inventory.value(host, ...passwords) !== undefined);
  const about = (hosts: readonly string[], text: string) =>
    hosts.length === 0 ? [] : [`${text}: ${listNames(hosts, 5)}`];
  return [
    ...explained,
    ...about(etcd, "hakube runs etcd on the masters, not on these hosts"),
    ...about(others.filter((host) => !etcd.includes(host)), "these hosts are not used"),
    ...about(moved, "nodes reach each other at ip, not at access_ip"),
    ...(hasPassword ? ["passwords are not copied; hakube asks for them when it needs them"] : []),
  ];
}
