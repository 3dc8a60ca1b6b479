import { contains, isAddress, networkOf, overlap, unreachableRanges } from "../address.ts";
import { defaultRange } from "../definition_defaults.ts";
import { type DefinitionDraft, draftNodes, isInvalid } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { parseEndpoint } from "../endpoint.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { canonicalFlag } from "../flag_names.ts";
import { type JsonPath, pathLabel, valueAt } from "../json_path.ts";
import { quote } from "../../text.ts";
import { whenApplied } from "./when_applied.ts";

interface Network {
  readonly key: "podNetworkCIDR" | "serviceCIDR";
  /** One range, also in a dual-stack cluster. */
  readonly range: string;
}

/**
 * Shortest and longest prefix. kube-apiserver accepts no range with more than 2^20 addresses, and kubeadm none with
 * fewer than ten.
 */
const servicePrefixes = { ipv4: [12, 28], ipv6: [108, 124] } as const;

/** The controller manager divides the pod network into at most 2^16 parts. */
const maxNodeBits = 16;

/** @returns the prefix length of the range, and the shortest and longest that are allowed */
function prefixesOf(
  draft: DefinitionDraft,
  { key, range }: Network,
): readonly [number, shortest: number, longest: number] {
  const prefix = Number(range.split("/")[1]);
  const family = range.includes(":") ? "ipv6" : "ipv4";
  if (key === "serviceCIDR") return [prefix, ...servicePrefixes[family]];
  const longest = nodePrefix(draft, family);
  return [prefix, longest - maxNodeBits, longest];
}

/** The prefix length of the part of the pod network that the controller manager gives each new node. */
export function nodePrefix({ kubeadm }: DefinitionDraft, family: "ipv4" | "ipv6"): number {
  const names = ["node-cidr-mask-size", `node-cidr-mask-size-${family}`];
  const written = valueAt(kubeadm?.clusterConfiguration, ["controllerManager", "extraArgs"]);
  const size = (Array.isArray(written) ? written : [])
    .findLast((argument: unknown) => names.includes(canonicalFlag(valueAt(argument, ["name"]))));
  return Number(valueAt(size, ["value"])) || { ipv4: 24, ipv6: 64 }[family];
}

/** Checks form and size of the pod and service ranges, and that they do not contain other addresses. */
export function checkNetworks(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const keys = (["podNetworkCIDR", "serviceCIDR"] as const).filter((key) => !isInvalid(draft, key));
  const networks = keys.flatMap((key) =>
    (draft[key] ?? defaultRange(key, draft.masters?.[0]?.privateIP)).split(",")
      .map((range): Network => ({ key, range }))
  );
  return [
    ...checkFamilies(draft),
    ...networks.flatMap((network) => checkForm(draft, network, deps)),
    ...checkOverlap(draft, networks),
    ...checkPodNetworkSize(draft, networks).map((error) => whenApplied(error, deps)),
    ...checkMachines(draft, networks),
  ];
}

/** Nodes, pods and services must all have IPv4 addresses, IPv6 addresses, or both. */
function checkFamilies(draft: DefinitionDraft): FindingAt[] {
  const [first, ...others] = draftNodes(draft)
    .flatMap(({ path, node: { privateIP } }) => privateIP === undefined ? [] : { path, privateIP });
  if (first === undefined) return [];
  const families = familiesOf(first.privateIP);
  const nodes = others.filter(({ privateIP }) => familiesOf(privateIP) !== families)
    .map(({ path, privateIP }) => {
      const message = `privateIP ${quote(privateIP)} has ${familiesOf(privateIP)}, ` +
        `but ${pathLabel(first.path)} has ${families}`;
      return errorAt([...path, "privateIP"], "ip-families", message, dualStackHint);
    });
  const ranges = (["podNetworkCIDR", "serviceCIDR"] as const).flatMap((key) => {
    const written = draft[key];
    if (written === undefined || familiesOf(written) === families) return [];
    const message = `${key} ${quote(written)} has ${familiesOf(written)}, but the nodes have ` +
      families;
    const hint = `write for example ${quote(defaultRange(key, first.privateIP))}`;
    return [errorAt([key], "ip-families", message, hint)];
  });
  const { host } = parseEndpoint(draft.masterLoadBalancerAddress ?? "");
  const isOther = isAddress(host) && draft.loadBalancer?.type !== "local" &&
    !families.includes(familiesOf(host));
  const message = `masterLoadBalancerAddress ${quote(host)} has ${familiesOf(host)}, but the ` +
    `nodes have ${families}`;
  const hint = "make sure that all nodes can reach it";
  return [
    ...nodes,
    ...ranges,
    ...(isOther
      ? [warningAt(["masterLoadBalancerAddress"], "load-balancer-family", message, hint)]
      : []),
  ];
}

const dualStackHint =
  'in a dual-stack cluster, each node has two addresses in quotes: "10.0.0.10,fd00::10"';

function familiesOf(addresses: string): string {
  return addresses.split(",").map((one) => one.includes(":") ? "IPv6" : "IPv4").join(" and ");
}

function checkForm(draft: DefinitionDraft, network: Network, deps: DefinitionDeps): FindingAt[] {
  const { key, range } = network;
  if (draft[key] === undefined) return [];
  const canonical = networkOf(range);
  const findings: FindingAt[] = [];
  if (range !== canonical) {
    const message = `${key} ${quote(range)} does not start at the first address of its range`;
    findings.push(errorAt([key], "not-canonical", message, `write ${quote(canonical)}`));
  }
  const [prefix, shortest, longest] = prefixesOf(draft, network);
  if (prefix < shortest || prefix > longest) {
    const message = `${key} ${
      quote(range)
    } must have a prefix length from /${shortest} to /${longest}`;
    const error = errorAt([key], "prefix-range", message);
    // For pods, the limits depend on an argument that only affects new nodes.
    findings.push(key === "podNetworkCIDR" ? whenApplied(error, deps) : error);
  }
  if (overlap(unreachableRanges, range)) {
    const message = `${key} ${quote(range)} overlaps with a reserved range`;
    findings.push(errorAt([key], "reserved-range", message));
  }
  return findings;
}

function checkOverlap(draft: DefinitionDraft, networks: readonly Network[]): FindingAt[] {
  const key = draft.podNetworkCIDR === undefined ? "serviceCIDR" : "podNetworkCIDR";
  const services = networks.filter((network) => network.key === "serviceCIDR");
  return networks.filter((network) => network.key === "podNetworkCIDR").flatMap((pods) =>
    services.filter(({ range }) => overlap(pods.range, range)).map(({ range }) => {
      const message = `podNetworkCIDR ${quote(networkOf(pods.range))} and serviceCIDR ` +
        `${quote(networkOf(range))} overlap`;
      return errorAt([key], "overlapping-networks", message);
    })
  );
}

function checkPodNetworkSize(draft: DefinitionDraft, networks: readonly Network[]): FindingAt[] {
  const nodes = (draft.masters?.length ?? 0) + (draft.workers?.length ?? 0);
  return networks.filter(({ key }) => key === "podNetworkCIDR").flatMap((pods) => {
    const [prefix, , longest] = prefixesOf(draft, pods);
    const capacity = 2 ** (longest - prefix);
    if (prefix > longest || nodes <= capacity) return [];
    const message =
      `podNetworkCIDR ${quote(networkOf(pods.range))} has room for only ${capacity} ` +
      `of ${nodes} nodes, which need a /${longest} each`;
    const hint =
      `use a /${longest - Math.ceil(Math.log2(nodes))} or a larger range; in a running ` +
      "cluster, give new nodes smaller ranges with the controller manager's argument " +
      "node-cidr-mask-size";
    return [errorAt(["podNetworkCIDR"], "pod-network-too-small", message, hint)];
  });
}

/** The address of a machine must not be in a range that the cluster uses for pods or services. */
function checkMachines(draft: DefinitionDraft, networks: readonly Network[]): FindingAt[] {
  const machines: { path: JsonPath; key: string; address: string }[] = draftNodes(draft).flatMap(
    ({ path, node }) =>
      node.privateIP?.split(",")
        .map((address) => ({ path: [...path, "privateIP"], key: "privateIP", address })) ?? [],
  );
  const { host } = parseEndpoint(draft.masterLoadBalancerAddress ?? "");
  // The address of a node is only reported at the node.
  if (isAddress(host) && !machines.some(({ address }) => address === host)) {
    const key = "masterLoadBalancerAddress";
    machines.push({ path: [key], key, address: host });
  }
  return machines.flatMap(({ path, key, address }) =>
    networks.filter(({ range }) => contains(range, address)).map((network) => {
      const range = `${network.key} ${quote(networkOf(network.range))}`;
      const message = `${key} ${quote(address)} is inside ${range}`;
      return errorAt(path, "address-in-network", message, `choose another ${network.key}`);
    })
  );
}
