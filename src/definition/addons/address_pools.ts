import { addressNumber, isAddress, isIpv4, rangeEnds } from "../address.ts";
import { allNodes, type ClusterDefinition } from "../cluster_definition.ts";

/** The first and the last address. */
export type PoolRange = readonly [first: string, last: string];

/** Reads an address, a prefix or `FIRST-LAST`. As for nodes, `10.2.0.200-220` is a range too. */
export function parsePoolRange(text: string): PoolRange | undefined {
  if (text.includes("/")) return rangeEnds(text);
  const [first = "", end = first, ...more] = text.split("-").map((part) => part.trim());
  const last = isAddress(end) ? end : first.replace(/[^.:]*$/, () => end);
  const isRange = more.length === 0 && end !== "" && isAddress(first) && isAddress(last) &&
    isIpv4(first) === isIpv4(last) && addressNumber(first) <= addressNumber(last);
  return isRange ? [first, last] : undefined;
}

/** The addresses and ranges that a load balancer for services must not give away. */
export function addressesInUse(definition: ClusterDefinition): string[] {
  const { masterLoadBalancerAddress, podNetworkCIDR, serviceCIDR } = definition;
  return [
    masterLoadBalancerAddress.host,
    ...allNodes(definition).flatMap(({ privateIPs, publicIP }) => [...privateIPs, publicIP]),
    ...`${podNetworkCIDR},${serviceCIDR}`.split(","),
  ];
}

/** @returns the first of these addresses or prefixes that has an address in common with the range */
export function findOverlap([first, last]: PoolRange, used: readonly string[]): string | undefined {
  return used.find((one) => {
    const [low, high] = rangeEnds(one) ?? [];
    return low !== undefined && high !== undefined && isIpv4(low) === isIpv4(first) &&
      addressNumber(low) <= addressNumber(last) && addressNumber(first) <= addressNumber(high);
  });
}
