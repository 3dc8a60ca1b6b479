import { isIpv6 } from "./address.ts";
import { definitionSchema } from "./definition_schema.ts";
import { defaultsOf } from "./keys/key.ts";

/** Defaults of top-level keys. Those of versions come from the release catalog. */
export const definitionDefaults = defaultsOf(definitionSchema);

/** The address ranges for IPv6. */
const ipv6Ranges = { podNetworkCIDR: "fd00:10:32::/48", serviceCIDR: "fd00:10:96::/112" } as const;

/**
 * Returns the default range for pods or services. In a dual-stack cluster, these are two ranges.
 * @param privateIP of any node
 */
export function defaultRange(key: keyof typeof ipv6Ranges, privateIP = ""): string {
  return privateIP.split(",")
    .map((address) => isIpv6(address) ? ipv6Ranges[key] : definitionDefaults[key])
    .join(",");
}
