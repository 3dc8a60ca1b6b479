import { isAddress } from "./address.ts";
import { localEndpoint, urlHost } from "./endpoint.ts";
import { isObject } from "../json.ts";

/**
 * Writes out the short forms of a definition, before it is checked:
 * - A node can be a string, its address.
 * - Nodes without a name get the next free one: master0, master1 and so on.
 * - The API of a single master has the address of this master.
 * - Several masters without an address for the API have a local load balancer on each node.
 * - An empty `kubeadm`, or an empty document in it, is left out.
 *
 * @param value any value; what is invalid stays as it is
 */
export function expandDefinition(value: unknown): unknown {
  if (!isObject(value)) return value;
  const { masterLoadBalancerAddress, loadBalancer } = value;
  const usedNames = new Set(["masters", "workers"].flatMap((key) => givenNames(value[key])));
  const masters = expandNodes(value["masters"], "master", usedNames);
  const workers = expandNodes(value["workers"], "worker", usedNames);
  const [onlyMaster, ...others]: readonly unknown[] = Array.isArray(masters) ? masters : [];
  const lacksBoth = masterLoadBalancerAddress === undefined && loadBalancer === undefined;
  const isLocal = lacksBoth && others.length > 0 ||
    isObject(loadBalancer) && loadBalancer["type"] === "local";
  const isSingle = lacksBoth && others.length === 0;
  return {
    ...withoutEmptyKubeadm(value),
    ...(isSingle && { masterLoadBalancerAddress: addressOf(onlyMaster) }),
    ...(lacksBoth && others.length > 0 && { loadBalancer: { type: "local" } }),
    ...(isLocal && masterLoadBalancerAddress === undefined &&
      { masterLoadBalancerAddress: localEndpoint }),
    ...(masters !== undefined && { masters }),
    ...(workers !== undefined && { workers }),
  };
}

/** In YAML, an empty key remains when all lines below it are commented out. */
function withoutEmptyKubeadm(value: Record<string, unknown>): Record<string, unknown> {
  const { kubeadm, ...others } = value;
  if (!isObject(kubeadm)) return kubeadm === null ? others : value;
  const entries = Object.entries(kubeadm).filter(([, document]) => document !== null);
  return { ...value, kubeadm: Object.fromEntries(entries) };
}

/** A missing master, or an invalid address, is only reported at the masters. */
function addressOf(master: unknown): string {
  const privateIP = isObject(master) ? master["privateIP"] : undefined;
  const [address = ""] = typeof privateIP === "string" ? privateIP.split(",") : [];
  return isAddress(address) ? urlHost(address) : "unknown.invalid";
}

function givenNames(nodes: unknown): unknown[] {
  return Array.isArray(nodes) ? nodes.map((node) => isObject(node) ? node["nodeName"] : "") : [];
}

function expandNodes(nodes: unknown, role: string, usedNames: ReadonlySet<unknown>): unknown {
  if (!Array.isArray(nodes)) return nodes;
  let number = 0;
  const nextName = (): string => {
    while (usedNames.has(`${role}${number}`)) number++;
    return `${role}${number++}`;
  };
  return nodes.map((node: unknown) => {
    if (typeof node === "string") return { nodeName: nextName(), privateIP: node };
    return isObject(node) && !Object.hasOwn(node, "nodeName")
      ? { nodeName: nextName(), ...node }
      : node;
  });
}
