import { isAddress, isIpv6 } from "../../../definition/address.ts";
import { quote } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import { isObject } from "../../../json.ts";
import type { Draft, DraftNode } from "../../../definition/edit/new_definition.ts";
import { type ImportedSetting, setting } from "../imported_cluster.ts";
import { toNodeName } from "../node_names.ts";
import type { Inventory } from "./inventory.ts";

/** The hosts that become nodes. */
export interface ClusterHosts {
  /** The first master. The settings of the cluster come from its variables. */
  readonly master: string;
  readonly masters: readonly string[];
  /** The masters, then the workers. */
  readonly nodes: readonly string[];
}

/** The addresses that each node gets. */
export type Stack = "ipv4" | "ipv6" | "dual";

export const hostVariables = ["ansible_host", "ansible_ssh_host"];
export const userVariables = ["ansible_user", "ansible_ssh_user"];
export const portVariables = ["ansible_port", "ansible_ssh_port"];
export const keyVariables = ["ansible_ssh_private_key_file", "ansible_private_key_file"];

/** Reads the name and the addresses of a host. @throws UsageError */
export function parseNode(
  host: string,
  inventory: Inventory,
  stack: Stack,
  source: string,
): DraftNode {
  // Without ansible_host, Ansible connects to the host's name.
  const login = inventory.text(host, ...hostVariables) ?? host;
  const addressIn = (name: "ip" | "ip6"): string => {
    const [written] = inventory.setVariables([host], [name, `access_${name}`]);
    const text = written === undefined ? login : inventory.text(host, written);
    const address = text?.replace(/\/\d+$/, "") ?? "";
    if (name === "ip" ? isAddress(address) : isIpv6(address)) return address;
    const cause = written === undefined
      ? `Ansible connects to ${quote(login)}`
      : text === undefined
      ? `${written} is not usable, because ${inventory.rejected.get(written) ?? "it is empty"}`
      : `${written} is ${quote(text)}`;
    throw new UsageError(`${source} has no IP address for ${quote(host)}: ${cause}`, [
      `write the address into the variable ${name} of this host, and run ansible-inventory again`,
    ]);
  };
  const names = { ipv4: ["ip"], ipv6: ["ip6"], dual: ["ip", "ip6"] } as const;
  const addresses = names[stack].map(addressIn);
  return {
    nodeName: nodeNameOf(host, inventory),
    privateIP: addresses.join(","),
    ...(login !== addresses[0] && (isAddress(login) ? { publicIP: login } : { sshHost: login })),
  };
}

function nodeNameOf(host: string, inventory: Inventory): string {
  return toNodeName(inventory.text(host, "kube_override_hostname") ?? host);
}

/** Labels, taints and logins of the nodes. */
export function nodeSettings(inventory: Inventory, hosts: readonly string[]): ImportedSetting[] {
  const forNodes = (
    key: string,
    variables: readonly string[],
    read: (host: string) => unknown = (host) => inventory.text(host, ...variables),
  ): ImportedSetting[] => {
    const values = new Map(hosts.flatMap((host) => {
      const value = read(host);
      return value === undefined ? [] : [[nodeNameOf(host, inventory), value] as const];
    }));
    if (values.size === 0) return [];
    const origins = inventory.setVariables(hosts, variables);
    const [first, ...others] = new Set(values.values());
    const isCommon = key.startsWith("ssh") && values.size === hosts.length && others.length === 0;
    if (isCommon) return setting(origins, key, first);
    return [{ origins, key: `nodes.${key}`, addTo: (draft) => addToNodes(draft, key, values) }];
  };
  return [
    ...forNodes("sshLoginUser", userVariables),
    ...forNodes("sshPort", portVariables, (host) => toPort(inventory.text(host, ...portVariables))),
    ...forNodes("sshLoginKey", keyVariables),
    ...forNodes("labels", ["node_labels"], (host) => parseLabels(inventory, host)),
    ...forNodes("taints", ["node_taints"], (host) => {
      const taints = inventory.list(host, "node_taints");
      return taints.length === 0 ? undefined : taints.map(parseTaint);
    }),
  ];
}

function addToNodes(draft: Draft, key: string, values: ReadonlyMap<string, unknown>): Draft {
  const { masters = [], workers = [] } = draft;
  const add = (node: DraftNode) => {
    const value = values.get(node.nodeName);
    return value === undefined ? node : { ...node, [key]: value };
  };
  return { ...draft, masters: masters.map(add), workers: workers.map(add) };
}

/** Other texts stay, so that the checks can quote them. */
function toPort(text: string | undefined): number | string | undefined {
  return /^\d{1,5}$/.test(text ?? "") ? Number(text) : text;
}

function parseLabels(inventory: Inventory, host: string): object | undefined {
  const labels = inventory.value(host, "node_labels");
  if (isObject(labels)) {
    const toText = (value: unknown) => typeof value === "object" ? value ?? "" : String(value);
    return Object.fromEntries(Object.entries(labels).map(([key, value]) => [key, toText(value)]));
  }
  if (labels !== undefined) {
    inventory.reject("node_labels", "it is not a mapping of keys to values");
  }
  return undefined;
}

/** `key=value:effect` or `key:effect`. The checks report anything else. */
function parseTaint(text: unknown): unknown {
  if (typeof text !== "string") return text;
  const [, key = text, value, effect = ""] = /^([^=:]*)(?:=([^:]*))?:(.*)$/.exec(text) ?? [];
  return { key, ...(value ? { value } : {}), effect };
}
