import { addressAfter, contains, isAddress, isIpv4 } from "../definition/address.ts";
import { formatEndpoint } from "../definition/endpoint.ts";
import { vxlanOverhead } from "../spec/network/network_provider.ts";
import { formatCount, listNames } from "../text.ts";
import {
  apiPort,
  type CheckContext,
  type Measurements,
  type NodeMeasurement,
  type ProbeOutcome,
} from "./measurements.ts";
import { type NodeDefinition, usesIpv6 } from "../definition/cluster_definition.ts";
import { minimumPodMtu } from "../definition/definition_schema.ts";
import { downloadProblem } from "./node_downloads.ts";
import type { CheckId, NodeFindings } from "./preflight_checks.ts";
import type { FetchResult } from "./preflight_protocol.ts";

/** How many targets one finding lists. */
const maxListedTargets = 5;

/** Checks whether a node can download what it needs. */
export function checkSources(
  { sources, absentPackages }: NodeMeasurement,
  findings: NodeFindings,
): void {
  if (sources.length > 0 && sources.every(({ result }) => result === undefined)) {
    findings.addSkipped("sources", "curl is not installed yet");
  }
  for (const { source: { name, url }, result } of sources) {
    if (result === undefined || isAvailable(result)) continue;
    findings.add("sources", `cannot download ${name} from ${url}: ${downloadProblem(url, result)}`);
  }
  if (absentPackages.length > 0) {
    findings.add(
      "distribution-packages",
      `hakube will install from the distribution: ${absentPackages.join(", ")}`,
    );
  }
}

/** Some servers do not support HEAD. */
export function isAvailable({ status, message }: FetchResult): boolean {
  // After a redirect to a server that does not answer, curl reports the status of the redirect.
  if (message !== "" && status < 400) return false;
  if (status === 405 || status === 501) return true;
  return status >= 200 && status < 400;
}

/** Checks the name servers, as pods on this node will see them. */
export function checkNameServers(
  { profile }: NodeMeasurement,
  { definition: { podNetworkCIDR, serviceCIDR, kubeadm } }: CheckContext,
  findings: NodeFindings,
): void {
  // The user has chosen another file than the one that was measured.
  if (kubeadm.kubeletConfiguration["resolvConf"] !== undefined) return;
  if (profile.nameServers.length === 0) {
    findings.add("name-servers", "no name server is configured");
  }
  const isUnreachable = (server: string): boolean =>
    server === "::1" || server.startsWith("127.") ||
    contains(`${podNetworkCIDR},${serviceCIDR}`, server);
  const unreachable = profile.nameServers.filter(isUnreachable);
  if (unreachable.length > 0) {
    findings.add("name-servers", `pods cannot reach ${unreachable.join(", ")}`);
  }
}

/** Checks whether the node's own firewall accepts what the cluster needs. */
export function checkFirewall(
  { firewall: { name, commands } }: NodeMeasurement,
  { opensFirewall }: CheckContext,
  findings: NodeFindings,
): void {
  if (commands.length === 0) return;
  const introduction = opensFirewall
    ? "hakube will add these rules:"
    : "add them with hakube install --open-firewall DEFINITION, or run there:";
  // firewalld forgets rules at the next boot otherwise. A reload would forget other rules, perhaps the one for SSH.
  const last = name === "firewalld" && !opensFirewall
    ? ["firewall-cmd --runtime-to-permanent"]
    : [];
  findings.add(
    "firewall",
    `${name} lacks ${formatCount(commands.length, "rule")}`,
    {
      hint: [introduction, ...commands, ...last].join("\n"),
      ...(opensFirewall ? { severity: "warning" } : {}),
    },
  );
}

/** Checks whether a node can reach the load balancer. */
export function checkLoadBalancer(
  measurement: NodeMeasurement,
  measurements: Measurements,
  { definition: { loadBalancer, masterLoadBalancerAddress } }: CheckContext,
  findings: NodeFindings,
): void {
  const { host } = masterLoadBalancerAddress;
  const endpoint = formatEndpoint(masterLoadBalancerAddress);
  if (measurement.loadBalancerAddress === "") {
    if (!isAddress(host)) findings.add("load-balancer-name", `cannot resolve ${host}`);
    return;
  }
  // The installation starts it.
  if (loadBalancer.type === "local") return;
  // Before the first installation no machine has keepalived's address.
  if (loadBalancer.type === "keepalived" && !hasHolder(host, measurements)) return;
  const results = measurements.loadBalancer.get(measurement.node.nodeName) ?? [];
  if (!reachesItself(measurement.node, measurements)) {
    const message = `${endpoint} does not lead back to the master that connects to it`;
    const hint = "let the load balancer replace the source address (source NAT); on AWS, turn " +
      "off the preservation of client IP addresses";
    findings.add("load-balancer", message, { severity: "error", hint });
    return;
  }
  const [first] = results;
  if (first === undefined || results.some(({ state }) => state === "open")) return;
  const message = `${endpoint} (${measurement.loadBalancerAddress}): ${first.state}`;
  if (first.state === "refused" && !isAnyMasterListening(measurements)) {
    findings.addSkipped("load-balancer", `${message}, and no master is listening yet`);
  } else findings.add("load-balancer", message);
}

/**
 * Whether a master can connect to itself through the load balancer, as its kubelet does. This fails if the load balancer
 * does not change the source address: the master drops packets from outside that have its own address.
 * @returns true if other nodes did not reach this master either, because then there is another reason
 */
function reachesItself({ nodeName }: NodeDefinition, { loadBalancer }: Measurements): boolean {
  const own = loadBalancer.get(nodeName) ?? [];
  const isReached = [...loadBalancer.values()].flat().some(({ node }) => node === nodeName);
  return !isReached || own.some(({ node }) => node === nodeName) ||
    !own.some(({ state }) => state === "timeout");
}

/** Whether a master is listening, either an API server or preflight itself. */
function isAnyMasterListening({ nodes, network }: Measurements): boolean {
  return nodes.some(({ profile }) =>
    profile.listeners.some((listener) => listener.port === apiPort)
  ) ||
    [...network?.listeners.values() ?? []].some((ports) => ports.includes(apiPort));
}

/** Checks whether the load balancer forwards to this master. */
export function checkForwarding(
  { node, profile }: NodeMeasurement,
  { network, loadBalancer }: Measurements,
  { definition }: CheckContext,
  findings: NodeFindings,
): void {
  // keepalived forwards to only one master at a time, and a local load balancer does not run yet.
  if (definition.loadBalancer.type !== "external") return;
  if (network === undefined || node.role !== "master") return;
  const id = "load-balancer-targets";
  if (!network.listeners.get(node.nodeName)?.includes(apiPort)) {
    if (profile.listeners.some(({ port }) => port === apiPort)) {
      findings.addSkipped(id, "its port 6443 is in use");
    }
    return;
  }
  const reached = new Set([...loadBalancer.values()].flat().map((result) => result.node));
  reached.delete("");
  if (reached.has(node.nodeName)) return;
  if (reached.size > 0) {
    findings.add(id, `connections only reached ${[...reached].toSorted().join(", ")}`);
  } else {
    findings.addSkipped(
      id,
      "no connection reached a master; the load balancer may be waiting for a ready API server",
    );
  }
}

/** Checks whether a node can reach the others. */
export function checkNetwork(
  { node }: NodeMeasurement,
  { network }: Measurements,
  findings: NodeFindings,
): void {
  if (network === undefined) return;
  const own = network.probes.filter(({ from }) => from === node.nodeName);
  const failed = own.flatMap((outcome) => {
    const problem = findProblem(outcome, network.listeners.get(outcome.to)?.includes(outcome.port));
    return problem === undefined ? [] : [{ ...outcome, problem }];
  });
  for (const [check, outcomes] of Map.groupBy(failed, ({ check }): CheckId => check)) {
    for (const [problem, same] of Map.groupBy(outcomes, (outcome) => outcome.problem)) {
      const targets = same.map(({ to, port }) => `${to} ${port}`);
      findings.add(check, `cannot reach ${listNames(targets, maxListedTargets)}: ${problem}`);
    }
  }
  if (own.length > 0 && own.every(({ result }) => result === undefined)) {
    findings.addSkipped("kubelet-ports", "the node could not open any connection");
  }
}

/** Checks whether packets of the pod network can pass between the nodes. */
export function checkMtu(
  { node }: NodeMeasurement,
  { network }: Measurements,
  { definition }: CheckContext,
  findings: NodeFindings,
): void {
  const mtu = network?.mtus.get(node.nodeName);
  if (mtu === undefined || mtu.arrived === 0) return;
  const { to, sent, arrived } = mtu;
  // Headers of IPv6 are 20 bytes longer.
  const overhead = vxlanOverhead + (usesIpv6(definition) ? 20 : 0);
  const { podNetworkMTU = sent } = definition;
  const needed = podNetworkMTU + overhead;
  if (arrived >= Math.min(needed, sent)) return;
  const suggested = arrived - overhead;
  const setting = suggested < minimumPodMtu
    ? ""
    : `podNetworkMTU to ${suggested} in the definition, or `;
  findings.add("path-mtu", `packets to ${to} arrive with ${arrived} bytes, but not with ${sent}`, {
    hint: `set ${setting}the MTU of the nodes' interfaces to ${arrived}`,
  });
}

/** @param isOurs whether preflight itself was listening, which answers with the node's name */
function findProblem({ result, to }: ProbeOutcome, isOurs = false): string | undefined {
  if (result === undefined) return undefined;
  if (result.state !== "open") return result.state;
  if (!isOurs || result.node === to) return undefined;
  return result.node === "" ? "another program answers" : `${result.node} answers`;
}

/** Checks, on a master, the virtual IP that keepalived will move between the masters. */
export function checkVirtualAddress(
  measurement: NodeMeasurement,
  measurements: Measurements,
  { definition, hasFormerMaster = false }: CheckContext,
  findings: NodeFindings,
): void {
  const { loadBalancer, masterLoadBalancerAddress: { host }, masters } = definition;
  const { node, profile } = measurement;
  if (loadBalancer.type !== "keepalived" || node.role !== "master" || !isIpv4(host)) return;
  const own = loadBalancer.interface === undefined
    ? profile.addresses.find(({ address }) => address === node.privateIP)
    : profile.addresses.find((one) => one.interface === loadBalancer.interface);
  if (own === undefined) {
    const name = loadBalancer.interface;
    if (name !== undefined) findings.add("virtual-address", `no interface ${name}`);
  } else if (!isUsableIn(host, own.address, own.prefix)) {
    const network = `${own.address}/${own.prefix} (${own.interface})`;
    findings.add("virtual-address", `${host} is not a usable address in the network of ${network}`);
  }
  const measured = new Set(measurements.nodes.map((one) => one.node.nodeName));
  const knowsAll = !hasFormerMaster && masters.every(({ nodeName }) => measured.has(nodeName));
  if (hasHolder(host, measurements) || !knowsAll) return;
  const [answer] = measurements.loadBalancer.get(node.nodeName) ?? [];
  if (answer?.state === "open" || answer?.state === "refused") {
    findings.add("virtual-address", `${host} is in use by another machine`);
  }
}

/** Checks whether another VRRP group in the network has the same router ID. */
export function checkVirtualRouterId(
  { node }: NodeMeasurement,
  measurements: Measurements,
  { definition: { loadBalancer } }: CheckContext,
  findings: NodeFindings,
): void {
  if (loadBalancer.type !== "keepalived") return;
  const { virtualRouterId: id } = loadBalancer;
  const others = (measurements.network?.routers.get(node.nodeName) ?? []).filter((router) =>
    router.id === id && !hasHolder(router.address, measurements)
  );
  if (others.length === 0) return;
  const addresses = listNames(others.map(({ address }) => address), maxListedTargets);
  findings.add("virtual-router-id", `${addresses} uses the VRRP router ID ${id} too`);
}

/** Whether one of the nodes has this address, as after an installation. */
function hasHolder(address: string, { nodes }: Measurements): boolean {
  return nodes.some(({ profile }) => profile.addresses.some((one) => one.address === address));
}

/** The first address of a network is the network itself, and the last one is for broadcasts (RFC 922). */
function isUsableIn(host: string, address: string, prefix: number | null): boolean {
  if (prefix === null || prefix > 32 || !isIpv4(address)) return true;
  const network = `${address}/${prefix}`;
  if (!contains(network, host)) return false;
  // In networks of one or two addresses, all are usable (RFC 3021).
  return prefix > 30 || [-1, 1].every((steps) => contains(network, addressAfter(host, steps)));
}
