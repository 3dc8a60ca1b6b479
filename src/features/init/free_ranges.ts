import { contains, overlap } from "../../definition/address.ts";
import { defaultRange, definitionDefaults } from "../../definition/definition_defaults.ts";
import { parseEndpoint } from "../../definition/endpoint.ts";
import { isObject } from "../../json.ts";
import type { Draft } from "../../definition/edit/new_definition.ts";

export type RangeKey = "podNetworkCIDR" | "serviceCIDR";

/** Defaults in order of preference. Together they cover all three private ranges. */
const candidates: Readonly<Record<RangeKey, readonly string[]>> = {
  podNetworkCIDR: [
    definitionDefaults.podNetworkCIDR,
    "10.244.0.0/16",
    "172.20.0.0/14",
    "192.168.128.0/17",
    "10.128.0.0/9",
    "10.0.0.0/10",
    defaultRange("podNetworkCIDR", "::"),
    "fd00:10:244::/48",
  ],
  serviceCIDR: [
    definitionDefaults.serviceCIDR,
    "10.112.0.0/16",
    "172.24.0.0/16",
    "192.168.64.0/18",
    defaultRange("serviceCIDR", "::"),
    "fd00:10:112::/112",
  ],
};

/** The range that a definition with these nodes has without the key. */
export function draftRange({ masters = [] }: Draft, key: RangeKey): string {
  return defaultRange(key, masters[0]?.privateIP);
}

/**
 * Finds a range that is large enough, contains no node and does not overlap the range of the other key.
 * @returns undefined when there is none
 */
export function findFreeRange(draft: Draft, key: RangeKey): string | undefined {
  const free = candidates[key].filter((candidate) => isFree(candidate, draft, key));
  // A cluster with dual-stack has two ranges, and needs a free one of each family.
  const ranges = draftRange(draft, key).split(",").map((usual) =>
    free.find((candidate) => isIPv6(candidate) === isIPv6(usual))
  );
  return ranges.includes(undefined) ? undefined : ranges.join(",");
}

function isFree(range: string, draft: Draft, key: RangeKey): boolean {
  const otherKey = key === "podNetworkCIDR" ? "serviceCIDR" : "podNetworkCIDR";
  if (overlap(range, textOf(draft[otherKey]) ?? draftRange(draft, otherKey))) return false;

  const nodes = [...draft.masters ?? [], ...draft.workers ?? []];
  if (key === "podNetworkCIDR" && nodeCapacity(range) < nodes.length) return false;

  const ofNodes = nodes.flatMap((
    { privateIP, publicIP = "" },
  ) => [...privateIP.split(","), publicIP]);
  const ofLoadBalancer = parseEndpoint(textOf(draft.masterLoadBalancerAddress) ?? "").host;
  return ![...ofNodes, ofLoadBalancer].some((address) => contains(range, address));
}

function isIPv6(range: string): boolean {
  return range.includes(":");
}

function textOf(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

/** Counts the nodes that a range for pods has room for. Each gets a /24, or with IPv6 a /64. */
function nodeCapacity(range: string): number {
  const nodePrefix = isIPv6(range) ? 64 : 24;
  const rangePrefix = Number(range.split("/")[1]);
  return 2 ** (nodePrefix - rangePrefix);
}

/** Adds the ranges that `init` will suggest, so that no answer is rejected because of a default that will be replaced. */
export function withFreeRanges(draft: Draft): Draft {
  if (!isNodeList(draft.masters) || !isNodeList(draft.workers)) return draft;
  // The range for pods is chosen first, so a range for services must not move it.
  const podNetworkCIDR = draft["podNetworkCIDR"] ??
    findFreeRange({ ...draft, serviceCIDR: undefined }, "podNetworkCIDR");
  const withPods = { ...draft, podNetworkCIDR };
  if (draft["serviceCIDR"] !== undefined) return withPods;
  return { ...withPods, serviceCIDR: findFreeRange(withPods, "serviceCIDR") };
}

/** Whether a value is a list of nodes with addresses. An imported draft can have any shape until it is checked. */
function isNodeList(nodes: unknown = []): boolean {
  return Array.isArray(nodes) &&
    nodes.every((node: unknown) =>
      isObject(node) && typeof node["privateIP"] === "string" &&
      ["string", "undefined"].includes(typeof node["publicIP"])
    );
}
