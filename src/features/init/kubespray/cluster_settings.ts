import { urlHost } from "../../../definition/endpoint.ts";
import { valueAt } from "../../../definition/json_path.ts";
import { isObject } from "../../../json.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import { draftRange, type RangeKey } from "../free_ranges.ts";
import { type ImportedSetting, setting } from "../imported_cluster.ts";
import type { Inventory } from "./inventory.ts";
import {
  hostVariables,
  keyVariables,
  portVariables,
  type Stack,
  userVariables,
} from "./inventory_nodes.ts";

export interface SettingsContext {
  readonly inventory: Inventory;
  /** The host whose variables count. */
  readonly master: string;
  readonly stack: Stack;
  /** The keys of the definition that options set. */
  readonly givenKeys: ReadonlySet<string>;
}

/** Settings of the whole cluster. */
export function clusterSettings(context: SettingsContext): ImportedSetting[] {
  const { inventory, master } = context;
  const text = (...names: string[]) => inventory.text(master, ...names);
  // Kubespray also uses the name of the cluster as DNS domain, so the default says nothing about the user's choice.
  const withoutDefault = (name: string | undefined) => name === "cluster.local" ? undefined : name;
  const [dnsVariable = "cluster_name"] = inventory.setVariables([master], ["dns_domain"]);
  return [
    ...setting(["cluster_name"], "clusterName", withoutDefault(text("cluster_name"))),
    ...setting([dnsVariable], "dnsDomain", withoutDefault(text(dnsVariable))),
    ...setting(["kube_version"], "kubernetesVersion", text("kube_version")?.replace(/^v/, "")),
    ...rangeSettings("kube_pods_subnet", "podNetworkCIDR", context),
    ...rangeSettings("kube_service_addresses", "serviceCIDR", context),
    ...apiSettings(context),
    ...certificateNames("supplementary_addresses_in_ssl_keys", context),
    ...proxySettings(context),
  ];
}

/** In a dual-stack cluster, each of the two ranges counts even if hakube does not accept the other. */
function rangeSettings(
  ipv4Variable: string,
  key: RangeKey,
  { inventory, master, stack }: SettingsContext,
): ImportedSetting[] {
  const ipv6Variable = `${ipv4Variable}_ipv6`;
  const variables = {
    ipv4: [ipv4Variable],
    ipv6: [ipv6Variable],
    dual: [ipv4Variable, ipv6Variable],
  };
  return variables[stack].flatMap((variable, position) => {
    const range = inventory.text(master, variable);
    if (range === undefined) return [];
    const addTo = (draft: Draft) => {
      const ranges = String(draft[key] ?? draftRange(draft, key)).split(",");
      return { ...draft, [key]: ranges.with(position, range).join(",") };
    };
    return [{ origins: [variable], key, addTo }];
  });
}

const domainVariable = "apiserver_loadbalancer_domain_name";

function apiSettings(context: SettingsContext): ImportedSetting[] {
  const { inventory, master } = context;
  const balancer = inventory.value(master, "loadbalancer_apiserver");
  const address = textOf(valueAt(balancer, ["address"]));
  const names = certificateNames(domainVariable, context);
  const virtualIp = findVirtualIp(context, address);
  if (virtualIp !== undefined) {
    const port = textOf(valueAt(balancer, ["port"])) ?? "6443";
    const reason = `a virtual IP has the port 6443, not ${port}`;
    if (port !== "6443") inventory.reject("loadbalancer_apiserver", reason);
    return [...virtualIpSettings(virtualIp, context), ...names];
  }
  if (balancer === undefined) {
    const endpoint = inventory.text(master, "kube_apiserver_endpoint")?.replace(
      /^https:\/\/|\/$/g,
      "",
    );
    return [
      ...setting(["kube_apiserver_endpoint"], "masterLoadBalancerAddress", endpoint),
      ...names,
    ];
  }
  const host = address ?? inventory.text(master, domainVariable);
  if (!isObject(balancer) || host === undefined) {
    inventory.reject("loadbalancer_apiserver", "it has no key address");
    return names;
  }
  const port = textOf(balancer["port"]) ?? inventory.text(master, "kube_apiserver_port") ?? "6443";
  const origins = ["loadbalancer_apiserver", ...(address === undefined ? [domainVariable] : [])];
  const endpoint = setting(origins, "masterLoadBalancerAddress", `${urlHost(host)}:${port}`);
  return address === undefined ? endpoint : [...endpoint, ...names];
}

function textOf(value: unknown): string | undefined {
  return typeof value === "object" ? undefined : `${value ?? ""}`.trim() || undefined;
}

/** @param balancer the address at which Kubespray's nodes reach the API */
function findVirtualIp(
  { inventory, master }: SettingsContext,
  balancer: string | undefined,
): string | undefined {
  const address = inventory.text(master, "kube_vip_address");
  if (address === undefined) return undefined;
  const missing = ["kube_vip_enabled", "kube_vip_controlplane_enabled"]
    .find((name) => inventory.flag(master, name) !== true);
  if (missing === undefined && (balancer ?? address) === address) return address;
  const reason = missing === undefined
    ? "loadbalancer_apiserver has another address"
    : `${missing} is not true`;
  inventory.reject("kube_vip_address", reason);
  return undefined;
}

function virtualIpSettings(address: string, context: SettingsContext): ImportedSetting[] {
  const { inventory, master, givenKeys } = context;
  const key = "masterLoadBalancerAddress";
  const origins = ["kube_vip_address"];
  if (givenKeys.has("loadBalancer")) return setting(origins, key, address);
  const device = inventory.text(master, "kube_vip_interface");
  const loadBalancer = { type: "keepalived", ...(device && { interface: device }) };
  const ofBalancer = device ? ["kube_vip_interface"] : [];
  if (givenKeys.has(key)) {
    return [
      ...setting(origins, key, address),
      ...setting(["kube_vip_enabled", ...ofBalancer], "loadBalancer", loadBalancer),
    ];
  }
  // Together, because the address is useless if hakube cannot put it on the masters.
  const addTo = (draft: Draft) => ({ ...draft, [key]: address, loadBalancer });
  return [{ origins: [...origins, ...ofBalancer], key, addTo }];
}

function certificateNames(
  variable: string,
  { inventory, master }: SettingsContext,
): ImportedSetting[] {
  const names = inventory.list(master, variable);
  if (names.length === 0) return [];
  const addTo = (draft: Draft) => ({
    ...draft,
    masterFQDNs: [...new Set([draft["masterFQDNs"] ?? [], names].flat())],
  });
  return [{ origins: [variable], key: "masterFQDNs", addTo }];
}

function proxySettings({ inventory, master }: SettingsContext): ImportedSetting[] {
  const http = inventory.text(master, "http_proxy");
  const https = inventory.text(master, "https_proxy");
  if (http === undefined && https === undefined) return [];
  const origins = inventory.setVariables([master], ["http_proxy", "https_proxy"]);
  const exceptions = ["no_proxy", "additional_no_proxy"].flatMap((variable): ImportedSetting[] => {
    // `*.example.com` and `.example.com` mean the same.
    const entries = inventory.list(master, variable)
      .map((entry) => typeof entry === "string" ? entry.replace(/^\*\./, ".") : entry);
    const addTo = (draft: Draft) => {
      const noProxy = [...new Set([valueAt(draft, ["proxy", "noProxy"]) ?? [], entries].flat())];
      return { ...draft, proxy: { http, https, noProxy } };
    };
    return entries.length === 0 ? [] : [{ origins: [variable], key: "proxy", addTo }];
  });
  return [...setting(origins, "proxy", { http, https }), ...exceptions];
}

/** Like Kubespray, hakube uses the first host of the group `bastion`. */
export function jumpHostSetting(inventory: Inventory, master: string): ImportedSetting[] {
  const [host] = inventory.hostsIn("bastion");
  if (host === undefined) return [];
  const user = inventory.text(host, ...userVariables);
  const port = inventory.text(host, ...portVariables);
  const given = inventory.text(host, ...hostVariables);
  if (given === undefined && inventory.setVariables([host], hostVariables).length > 0) {
    inventory.reject("bastion", "its address is not known; add --jump-host");
    return [];
  }
  const key = inventory.text(host, ...keyVariables);
  if (key !== undefined && key !== inventory.text(master, ...keyVariables)) {
    inventory.reject("the SSH key of the bastion", "set it as IdentityFile in ~/.ssh/config");
  }
  const address = urlHost(given ?? host);
  const jumpHost = `${user === undefined ? "" : `${user}@`}${address}${
    port === undefined ? "" : `:${port}`
  }`;
  return setting(["bastion"], "sshJumpHost", jumpHost);
}
