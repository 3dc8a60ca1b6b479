import { isIpv6 } from "./address.ts";
import { type DefinitionInput, definitionSchema } from "./definition_schema.ts";
import { defaultsOf } from "./keys/key.ts";

/** Defaults of top-level keys. Those of versions come from the release catalog. */
export const definitionDefaults = defaultsOf(definitionSchema);

/** A complete definition has these under another name, has them in each node, or does not need them. */
const movedKeys = [
  ...["$schema", "definitionVersion", "dockerVersion", "helmVersion", "etcdCACertExpiry"],
  ...["sshLoginUser", "sshLoginKey", "sshPort", "sshJumpHost", "packageManager"],
] as const;

/** The keys as the schema declares them. Those with a default are always there. */
export type PlainKeys = Readonly<
  Omit<DefinitionInput & typeof definitionDefaults, typeof movedKeys[number]>
>;

/** Applies the constant defaults of the schema. */
export function plainKeys(input: DefinitionInput): PlainKeys {
  const entries = [definitionDefaults, input].flatMap((keys) => Object.entries(keys))
    .filter(([name, value]) => value !== undefined && !movedKeys.some((moved) => moved === name));
  return Object.fromEntries(entries) as PlainKeys;
}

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
