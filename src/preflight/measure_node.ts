import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { Clock } from "../ports.ts";
import { listOf } from "../spec/steps/node_steps.ts";
import { isAvailable } from "./check_network.ts";
import { packedSystem, type PackSupport } from "./check_pack.ts";
import { completeFirewall } from "./firewall.ts";
import { measureHost } from "./host_needs.ts";
import { measureImages } from "./measure_images.ts";
import { measureRepositories, type RepositoryOptions } from "./measure_repositories.ts";
import {
  type ClockReading,
  type DiskTiming,
  listSources,
  type NodeMeasurement,
} from "./measurements.ts";
import { fetchRequest, hasLoginFor } from "./node_downloads.ts";
import { NodeHttp } from "./node_http.ts";
import type { CheckId } from "./preflight_checks.ts";
import type { MachineProfile, PreflightSession } from "./preflight_protocol.ts";
import { listRepositories } from "./repositories.ts";
import { measureCharts } from "./chart_sources.ts";

export interface MeasureOptions extends RepositoryOptions {
  /** Ignored checks are not measured if that takes time. */
  readonly ignored: ReadonlySet<CheckId>;
  /** undefined: the definition has no pack, or its file is not on this machine. */
  readonly pack?: PackSupport | undefined;
}

/** How often to read a clock. The fastest answer is the most precise. */
const clockReadings = 4;

/** Measures everything that needs no other node, in a few seconds. @throws ConnectionError `lost` */
export async function measureNode(
  node: NodeDefinition,
  session: PreflightSession,
  options: MeasureOptions,
): Promise<NodeMeasurement> {
  const { definition, ignored } = options;
  const clock = await readClock(session, options.clock);
  const ports = listOf("ports", definition, node).map(({ port }) => port);
  const [profile, firewall, resolved] = await Promise.all([
    session.ask("facts", ...ports),
    ignored.has("firewall")
      ? { name: "", commands: [] }
      : completeFirewall("show", session, node, definition),
    session.ask("resolve", definition.masterLoadBalancerAddress.host),
  ]);
  const etcdDisk = node.role === "worker" || ignored.has("etcd-disk")
    ? undefined
    : await timeEtcdDisk(session, profile);
  const downloads = ignored.has("sources")
    ? { sources: [], repositories: [], imageProblems: [], chartProblems: [] }
    : await measureDownloads(node, session, profile, options);
  const packed = options.pack && packedSystem(options.pack, profile)?.packages;
  return {
    node,
    profile,
    clock,
    etcdDisk,
    ...downloads,
    absentPackages: profile.joined ? [] : await findAbsentPackages(node, session, profile, options),
    hostNeeds: node.host && await measureHost(node.host, session, definition, packed),
    firewall,
    loadBalancerAddress: resolved.address,
  };
}

/** `mirrors` has no key for the distribution, so a site with mirrors can overlook these packages. */
async function findAbsentPackages(
  node: NodeDefinition,
  session: PreflightSession,
  profile: MachineProfile,
  { definition, pack }: MeasureOptions,
): Promise<string[]> {
  if (definition.mirrors.kubernetesPackages === undefined) return [];
  const packed = pack && packedSystem(pack, profile)?.packages;
  const needed = listOf("packages", definition, node).filter((name) => !packed?.has(name))
    .toSorted();
  const { packages } = await session.ask("absent", ...needed);
  return needed.filter((name) => packages.includes(name));
}

async function readClock(session: PreflightSession, clock: Clock): Promise<ClockReading> {
  let best: ClockReading | undefined;
  for (let reading = 0; reading < clockReadings; reading++) {
    const start = clock.now().getTime() / 1000;
    const remote = (await session.ask("clock")).clock;
    const end = clock.now().getTime() / 1000;
    const uncertainty = Math.abs(end - start) / 2;
    if (best === undefined || uncertainty < best.uncertainty) {
      best = { offset: remote - (start + end) / 2, uncertainty };
    }
  }
  if (best === undefined) throw new Error("no reading of the clock");
  return best;
}

/** Skipped while etcd is running, because each would distort the other. */
async function timeEtcdDisk(
  session: PreflightSession,
  profile: MachineProfile,
): Promise<DiskTiming> {
  if (profile.listeners.some(({ process }) => process === "etcd")) {
    return { reason: "etcd is running" };
  }
  const { fsync, error } = await session.ask("fsync", "/var/lib/etcd");
  if (fsync === null) return { reason: error ?? "cannot write to it" };
  return { p99Milliseconds: fsync.p99Microseconds / 1000, writes: fsync.writes };
}

/** Asks all servers at once. Then it looks closer at those that answer, so that none is waited for twice. */
async function measureDownloads(
  node: NodeDefinition,
  session: PreflightSession,
  profile: MachineProfile,
  options: MeasureOptions,
): Promise<Pick<NodeMeasurement, "sources" | "repositories" | "imageProblems" | "chartProblems">> {
  const { definition } = options;
  const http = new NodeHttp(session, definition);
  // The masters may not serve their pack yet. The logins for other images can still be wrong.
  if (definition.pack !== undefined) {
    const imageProblems = await measureImages(node, profile, http, options);
    return { sources: [], repositories: [], imageProblems, chartProblems: [] };
  }
  const wanted = listSources(definition, node, profile).filter((one) => hasLoginFor(one, options));
  const { fetch } = await session.ask("fetch", ...fetchRequest(wanted, options));
  const sources = wanted.map((source, index) => ({ source, result: fetch?.[index] }));
  const available = sources.flatMap(({ source, result }) =>
    result !== undefined && isAvailable(result) ? [source.url] : []
  );
  const reached = listRepositories(definition, node, profile)
    .filter(({ keyUrl }) => available.includes(keyUrl));
  // The next new node needs the same keys, but hundreds of workers need not all ask for them.
  const looksAhead = node.role === "master";
  const repositories = await measureRepositories(session, reached, profile, {
    ...options,
    looksAhead,
  });
  const [imageProblems, chartProblems] = fetch === null ? [[], []] : await Promise.all([
    measureImages(node, profile, http, options),
    node.role === "master" ? measureCharts(http, options) : [],
  ]);
  return { sources, repositories, imageProblems, chartProblems };
}
