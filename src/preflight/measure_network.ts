import { isIpv4 } from "../definition/address.ts";
import { urlHost } from "../definition/endpoint.ts";
import { ConnectionError } from "../errors.ts";
import type { Random } from "../ports.ts";
import type { MeasureOptions } from "./measure_node.ts";
import {
  apiPort,
  type LoadBalancerProbes,
  type NetworkMeasurement,
  networkPorts,
  type NodeMeasurement,
  packPort,
  type PathMtu,
  type Probe,
  type ProbeOutcome,
  type VirtualRouter,
  vrrpPort,
} from "./measurements.ts";
import type { CheckId } from "./preflight_checks.ts";
import type { PreflightSession, ProbeResult } from "./preflight_protocol.ts";

/** A measured node, and the preflight session that is still open on it. */
export interface MeasuredNode {
  readonly measurement: NodeMeasurement;
  readonly session: PreflightSession;
}

export interface NetworkOptions extends MeasureOptions {
  readonly random: Random;
}

const maxProbesPerRequest = 500;
/** How long to wait for the load balancer's next health check. */
const loadBalancerSeconds = 5;

/** Opens ports on the nodes, and connects from each node to the others and to the load balancer. */
export async function measureNetwork(
  nodes: readonly MeasuredNode[],
  options: NetworkOptions,
): Promise<{ network: NetworkMeasurement; loadBalancer: LoadBalancerProbes }> {
  const token = options.random.bytes(16).toHex();
  const listeners = new Map<string, readonly string[]>();
  await forEachNode(nodes, async ({ measurement, session }) => {
    const ports = listenedPorts(measurement, options);
    const { nodeName } = measurement.node;
    if (ports.length === 0) return;
    listeners.set(nodeName, (await session.ask("listen", nodeName, token, ...ports)).listen);
  });
  const plan = planProbes(
    nodes.map(({ measurement }) => measurement),
    (node, port) =>
      listeners.get(node.node.nodeName)?.includes(port) || isClusterListening(node, port),
    options,
  );
  const probes: ProbeOutcome[] = [];
  await forEachNode(nodes, async (from) => {
    const name = from.measurement.node.nodeName;
    probes.push(...await runProbes(from, plan.get(name) ?? [], nodes, token));
  });
  const mtus = await measureMtus(nodes, listeners, token, options);
  const [loadBalancer, routers] = await Promise.all([
    probeLoadBalancer(nodes, listeners, token, options),
    findRouters(nodes, options),
  ]);
  return { network: { listeners, probes, mtus, routers }, loadBalancer };
}

/** Measures the largest packet from each node to the next one, through the port of the pod network. */
async function measureMtus(
  nodes: readonly MeasuredNode[],
  listeners: ReadonlyMap<string, readonly string[]>,
  token: string,
  { definition, ignored }: NetworkOptions,
): Promise<ReadonlyMap<string, PathMtu>> {
  const mtus = new Map<string, PathMtu>();
  const port = networkPorts(definition).find((one) => one.port.startsWith("udp/"))?.port ?? "";
  const listening = nodes.filter(({ measurement: { node } }) =>
    isIpv4(node.privateIP) && listeners.get(node.nodeName)?.includes(port)
  );
  if (listening.length < 2 || ignored.has("path-mtu")) return mtus;
  await forEachNode(listening, async (from) => {
    const to = listening[(listening.indexOf(from) + 1) % listening.length]?.measurement.node;
    if (to === undefined) return;
    const measured = await from.session.ask("mtu", token, to.privateIP, port.slice(4));
    mtus.set(from.measurement.node.nodeName, { to: to.nodeName, ...measured });
  });
  return mtus;
}

/** Finds VRRP groups in the network of the masters, if these will share a virtual IP. */
async function findRouters(
  nodes: readonly MeasuredNode[],
  { definition: { loadBalancer }, ignored }: NetworkOptions,
): Promise<ReadonlyMap<string, readonly VirtualRouter[]>> {
  const all = new Map<string, readonly VirtualRouter[]>();
  if (loadBalancer.type !== "keepalived" || ignored.has("virtual-router-id")) return all;
  const masters = nodes.filter(({ measurement: { node } }) => node.role === "master");
  await forEachNode(masters, async ({ measurement: { node }, session }) => {
    const { found } = await session.ask("routers", node.privateIP);
    all.set(
      node.nodeName,
      found.map((text) => {
        const [id, address = ""] = text.split(" ");
        return { id: Number(id), address };
      }),
    );
  });
  return all;
}

/** Connects to the load balancer once from each node, without opening ports on the masters. */
export async function probeLoadBalancerOnce(
  nodes: readonly MeasuredNode[],
  options: MeasureOptions,
): Promise<LoadBalancerProbes> {
  return await loadBalancerRound(nodes, "none", 1, options);
}

/** Whether a program of the cluster is listening on the port, on an address that other nodes can reach. */
function isClusterListening({ node, profile }: NodeMeasurement, port: string): boolean {
  const open = ["*", "0.0.0.0", "[::]", urlHost(node.privateIP)];
  return port.startsWith("tcp/") &&
    profile.listeners.some((listener) => listener.port === port && open.includes(listener.address));
}

async function runProbes(
  { measurement, session }: MeasuredNode,
  probes: readonly Probe[],
  nodes: readonly MeasuredNode[],
  token: string,
): Promise<ProbeOutcome[]> {
  const addresses = new Map(
    nodes.map(({ measurement: { node } }) => [node.nodeName, node.privateIP]),
  );
  const outcomes: ProbeOutcome[] = [];
  for (let start = 0; start < probes.length; start += maxProbesPerRequest) {
    const batch = probes.slice(start, start + maxProbesPerRequest);
    const targets = batch.map(({ to, port }) => port.replace("/", `/${addresses.get(to)}/`));
    const { probe } = await session.ask("probe", token, ...targets);
    outcomes.push(...batch.map((one, index) => ({
      ...one,
      from: measurement.node.nodeName,
      result: probe?.[index],
    })));
  }
  return outcomes;
}

/** Connects to the load balancer until it has reached every listening master, for at most a few seconds. */
async function probeLoadBalancer(
  nodes: readonly MeasuredNode[],
  listeners: ReadonlyMap<string, readonly string[]>,
  token: string,
  options: MeasureOptions,
): Promise<LoadBalancerProbes> {
  const { ignored, definition } = options;
  if (definition.loadBalancer.type === "local") return new Map(); // it does not run yet
  if (ignored.has("load-balancer") && ignored.has("load-balancer-targets")) return new Map();
  const missing = new Set(
    [...listeners].filter(([, ports]) => ports.includes(apiPort)).map(([name]) => name),
  );
  // Enough attempts for a load balancer that picks masters at random to reach them all.
  const { length: masters } = definition.masters;
  const attempts = Math.max(masters, Math.ceil(12 * masters / Math.max(1, nodes.length)));
  const all = new Map<string, readonly ProbeResult[]>();
  const end = options.clock.monotonicSeconds() + loadBalancerSeconds;
  for (;;) {
    let hasAnswer = false;
    for (const [name, results] of await loadBalancerRound(nodes, token, attempts, options)) {
      all.set(name, [...all.get(name) ?? [], ...results]);
      for (const { node, state } of results) {
        missing.delete(node);
        hasAnswer ||= state === "open" || state === "refused";
      }
    }
    const isOver = options.clock.monotonicSeconds() >= end;
    if (missing.size === 0 || !hasAnswer || isOver) return all;
    await options.clock.sleep(1);
  }
}

async function loadBalancerRound(
  nodes: readonly MeasuredNode[],
  token: string,
  attempts: number,
  { definition }: MeasureOptions,
): Promise<LoadBalancerProbes> {
  const results = new Map<string, readonly ProbeResult[]>();
  await forEachNode(nodes, async ({ measurement, session }) => {
    const { loadBalancerAddress: address, node } = measurement;
    if (address === "") return;
    const target = `tcp/${address}/${definition.masterLoadBalancerAddress.port}`;
    const { probe } = await session.ask(
      "probe",
      token,
      ...new Array<string>(attempts).fill(target),
    );
    results.set(node.nodeName, probe ?? []);
  });
  return results;
}

/** Runs `work` on all nodes in parallel. A node that disconnects has no results and does not affect the others. */
async function forEachNode(
  nodes: readonly MeasuredNode[],
  work: (node: MeasuredNode) => Promise<void>,
): Promise<void> {
  await Promise.all(nodes.map(async (node) => {
    try {
      await work(node);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
    }
  }));
}

/** How many pairs of nodes test each port of the pod network. */
const maxOverlayPairs = 20;

/** For ignored checks, nodes open no ports and no connections. */
type NetworkPlanOptions = Pick<NetworkOptions, "definition" | "random" | "ignored">;

/** Lists the ports that preflight opens on a node, for the other nodes to connect to. */
export function listenedPorts(
  { node }: NodeMeasurement,
  { definition, ignored }: Omit<NetworkPlanOptions, "random">,
): string[] {
  const isNeeded = (...checks: CheckId[]): boolean => !checks.every((id) => ignored.has(id));
  const isMaster = node.role === "master";
  const ports: (readonly [port: string, isOpened: boolean])[] = [
    [apiPort, isMaster && isNeeded("control-plane-ports", "api-ports", "load-balancer-targets")],
    ["tcp/2379", isMaster && isNeeded("control-plane-ports")],
    ["tcp/2380", isMaster && isNeeded("control-plane-ports")],
    [vrrpPort, isMaster && definition.loadBalancer.type === "keepalived" && isNeeded("vrrp")],
    [packPort, isMaster && definition.pack !== undefined && isNeeded("sources")],
    ["tcp/10250", isNeeded("kubelet-ports")],
    ...networkPorts(definition).map(({ port }) => [port, isNeeded("overlay-ports")] as const),
  ];
  return ports.filter(([, isOpened]) => isOpened).map(([port]) => port);
}

/**
 * Plans the connections between nodes.
 * @param isOpen whether anything is listening on the port, on an address that other nodes can reach
 * @returns the connections that each node opens, by its name
 */
export function planProbes(
  nodes: readonly NodeMeasurement[],
  isOpen: (node: NodeMeasurement, port: string) => boolean,
  { definition, random, ignored }: NetworkPlanOptions,
): Map<string, Probe[]> {
  const plan = new Map<string, Probe[]>();
  const isMaster = ({ node }: NodeMeasurement): boolean => node.role === "master";
  for (const from of nodes) {
    const probes: Probe[] = [];
    const add = (check: CheckId, to: NodeMeasurement, port: string): void => {
      if (!ignored.has(check) && isOpen(to, port)) {
        probes.push({ check, to: to.node.nodeName, port });
      }
    };
    for (const to of nodes) {
      if (to === from) continue;
      if (isMaster(to)) {
        if (isMaster(from)) {
          for (const port of ["tcp/2379", "tcp/2380", apiPort]) {
            add("control-plane-ports", to, port);
          }
          if (definition.loadBalancer.type === "keepalived") add("vrrp", to, vrrpPort);
        } else add("api-ports", to, apiPort);
        if (definition.pack !== undefined) add("sources", to, packPort);
      }
      if (isMaster(from)) add("kubelet-ports", to, "tcp/10250");
    }
    plan.set(from.node.nodeName, probes);
  }
  if (ignored.has("overlay-ports")) return plan;
  for (const { port } of networkPorts(definition)) {
    const reachable = nodes.filter((node) => isOpen(node, port));
    for (const [from, to] of samplePairs(reachable, maxOverlayPairs, random)) {
      const probe = { check: "overlay-ports", to: to.node.nodeName, port } as const;
      plan.get(from.node.nodeName)?.push(probe);
    }
  }
  return plan;
}

/** Picks up to `count` random ordered pairs of different items. */
export function samplePairs<Item>(
  items: readonly Item[],
  count: number,
  random: Random,
): [Item, Item][] {
  const { length } = items;
  const total = length * (length - 1);
  const chosen = new Set<number>();
  if (total <= count) {
    for (let index = 0; index < total; index++) chosen.add(index);
  }
  while (chosen.size < Math.min(count, total)) {
    chosen.add(new DataView(random.bytes(4).buffer).getUint32(0) % total);
  }
  return [...chosen].flatMap((index): [Item, Item][] => {
    const first = Math.floor(index / (length - 1));
    const other = index % (length - 1);
    const [from, to] = [items[first], items[other < first ? other : other + 1]];
    return from === undefined || to === undefined ? [] : [[from, to]];
  });
}
