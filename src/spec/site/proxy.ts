import { contains, isIpv6, networkOf } from "../../definition/address.ts";
import { allNodes, type ClusterDefinition } from "../../definition/cluster_definition.ts";

/**
 * The destinations that nodes reach without the proxy: the cluster itself and the definition's exceptions. For each
 * node the list has its /24 (IPv6: /64) instead of its address, so that it stays short and usually does not change when nodes are
 * added.
 */
export function noProxy(definition: ClusterDefinition): string[] {
  const { proxy, podNetworkCIDR, serviceCIDR, dnsDomain, masterLoadBalancerAddress } = definition;
  const networks = allNodes(definition).flatMap(({ privateIPs }) =>
    privateIPs.map((address) => networkOf(`${address}/${isIpv6(address) ? 64 : 24}`))
  );
  return [
    ...new Set([
      "localhost",
      "127.0.0.0/8",
      // The metadata service of clouds, which also returns tokens.
      "169.254.169.254",
      ...networks,
      masterLoadBalancerAddress.host,
      ...podNetworkCIDR.split(","),
      ...serviceCIDR.split(","),
      ".svc",
      `.${dnsDomain}`,
      ...proxy?.noProxy ?? [],
    ]),
  ];
}

/** Whether `noProxy` lists this host, as in a URL: by name, domain or address range. */
export function bypassesProxy(host: string, exceptions: readonly string[]): boolean {
  const address = host.replaceAll(/[[\]]/g, "");
  return exceptions.some((exception) => {
    if (exception.startsWith(".")) return host.endsWith(exception);
    if (!exception.includes("/")) return address === exception || host.endsWith(`.${exception}`);
    return contains(exception, address);
  });
}

/**
 * The environment variables for the proxy; empty without one. The names are in lower case, which all programs accept.
 * curl reads `http_proxy` only in lower case.
 */
export function proxyEnvironment(definition: ClusterDefinition): [name: string, value: string][] {
  const { proxy } = definition;
  if (proxy === undefined) return [];
  return [
    ...(proxy.http === undefined ? [] : [["http_proxy", proxy.http] as [string, string]]),
    ...(proxy.https === undefined ? [] : [["https_proxy", proxy.https] as [string, string]]),
    ["no_proxy", noProxy(definition).join(",")],
  ];
}
