/**
 * This folder checks machines and their network before an installation. Some files measure the nodes, and pure
 * functions judge the measurements.
 */

import type { UnverifiedAssets } from "../assets/check_assets.ts";
import { builtInPrograms } from "../assets/scripts/library.ts";
import { mapLimit } from "../concurrency.ts";
import { withDeadline } from "../deadline.ts";
import {
  type ClusterDefinition,
  masterWithApiAddress,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import { ConnectionError, groupFailures } from "../errors.ts";
import type { Ports, SshConnection } from "../ports.ts";
import { readCADigests } from "../runs/connect_nodes.ts";
import { checkImages, isWrongLogin } from "./check_images.ts";
import { checkLeftovers, checkVersions } from "./check_leftovers.ts";
import {
  checkClocks,
  checkIdentity,
  checkResources,
  checkSystem,
  checkUniqueness,
} from "./check_machines.ts";
import {
  checkFirewall,
  checkForwarding,
  checkLoadBalancer,
  checkMtu,
  checkNameServers,
  checkNetwork,
  checkSources,
  checkVirtualAddress,
  checkVirtualRouterId,
} from "./check_network.ts";
import { checkPack } from "./check_pack.ts";
import { checkRepositories } from "./check_repositories.ts";
import { nameDownloadCauses } from "./download_causes.ts";
import { checkMounts } from "./host_disks.ts";
import { checkHostKernel, checkHostPackages } from "./host_needs.ts";
import {
  type MeasuredNode,
  measureNetwork,
  type NetworkOptions,
  probeLoadBalancerOnce,
} from "./measure_network.ts";
import { measureNode } from "./measure_node.ts";
import {
  type CheckContext,
  findingsOn,
  type Measurements,
  type NodeMeasurement,
} from "./measurements.ts";
import {
  type CheckId,
  type NodeFinding,
  NodeFindings,
  preflightChecks,
} from "./preflight_checks.ts";
import { openPreflight, type PreflightSession } from "./preflight_protocol.ts";
import { makeReport, type PreflightReport } from "./preflight_report.ts";
import { checkCharts } from "./chart_sources.ts";

export interface PreflightOptions extends NetworkOptions {
  /** The nodes to measure. */
  readonly nodes: readonly NodeDefinition[];
  /** Text of the parts in `lib/preflight/`. */
  readonly program: string;
  readonly assets: CheckContext["assets"];
  readonly opensFirewall: CheckContext["opensFirewall"];
  readonly hasFormerMaster?: boolean;
  /** Names of nodes that get the versions of the definition before their boot scripts run. */
  readonly upgraded?: readonly string[];
  /** Returns a connection. Preflight does not close it. */
  readonly connect: (node: NodeDefinition) => Promise<SshConnection>;
  /** How many nodes to connect to at a time. */
  readonly concurrency: number;
  /** Skip what needs open ports. The rest takes one or two seconds. */
  readonly isQuick: boolean;
}

/** The options that do not depend on the command. @param assets they tell which cluster a machine belongs to */
export async function preflightInputs(
  definition: ClusterDefinition,
  assets: Pick<UnverifiedAssets, "read" | "clusterRecord"> | undefined,
  { files, clock, random }: Pick<Ports, "files" | "clock" | "random">,
): Promise<Pick<PreflightOptions, "definition" | "clock" | "random" | "program" | "assets">> {
  const identity = assets && {
    caSha256: await readCADigests(assets),
    etcdClusterId: assets.clusterRecord?.etcdClusterId,
  };
  return {
    definition,
    clock,
    random,
    program: await builtInPrograms(files).program("preflight"),
    assets: identity,
  };
}

/**
 * Timeout for measuring one node, after it is connected. A small machine that is busy with its pods can need more than
 * a minute. This only ends the wait for a program that hangs, because SSH notices a dead connection by itself.
 */
const nodeSeconds = 180;

/** Measures all nodes in parallel, and leaves no changes on them. An unreachable node is a finding like any other. */
export async function runPreflight(options: PreflightOptions): Promise<PreflightReport> {
  const sessions: PreflightSession[] = [];
  try {
    const measurements = await measureAll(options, sessions);
    const findings = [
      ...checkMeasurements(measurements, options)
        .filter(({ id, node }) => id !== "versions" || !options.upgraded?.includes(node)),
      ...skippedChecks(measurements.nodes, options),
    ];
    return makeReport(findings, options.ignored, options.nodes.map(({ nodeName }) => nodeName));
  } finally {
    await Promise.all(sessions.map((session) => session[Symbol.asyncDispose]()));
  }
}

/** @param sessions collects the sessions, for the caller to close */
async function measureAll(
  options: PreflightOptions,
  sessions: PreflightSession[],
): Promise<Measurements> {
  const failures = new Map<string, ConnectionError>();
  const all = await mapLimit(options.nodes, options.concurrency, async (node) => {
    try {
      return await measure(node, options, sessions);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      failures.set(node.nodeName, error);
      return undefined;
    }
  });
  const measured = all.filter((one) => one !== undefined);
  const network = options.isQuick
    ? { loadBalancer: await quickLoadBalancer(measured, options), network: undefined }
    : await measureNetwork(measured, options);
  const nodes = measured.map(({ measurement }) => measurement);
  return { nodes, failures, ...network };
}

async function measure(
  node: NodeDefinition,
  options: PreflightOptions,
  sessions: PreflightSession[],
): Promise<MeasuredNode> {
  const connection = await options.connect(node);
  const session = await openPreflight(connection, options.program, node.nodeName);
  sessions.push(session);
  const measurement: NodeMeasurement = await withDeadline(
    measureNode(node, session, options),
    nodeSeconds,
    () => new ConnectionError("lost", `preflight on "${node.nodeName}" took over ${nodeSeconds} s`),
  );
  return { measurement, session };
}

/** Skips a "load balancer" that is one of the masters: nothing listens there before the installation. */
async function quickLoadBalancer(
  nodes: readonly MeasuredNode[],
  options: PreflightOptions,
): Promise<Measurements["loadBalancer"]> {
  const { loadBalancer } = options.definition;
  const isMaster = masterWithApiAddress(options.definition) !== undefined;
  if (isMaster || loadBalancer.type === "local" || options.ignored.has("load-balancer")) {
    return new Map();
  }
  return await probeLoadBalancerOnce(nodes, options);
}

/** Compares all measurements with the requirements. */
export function checkMeasurements(
  measurements: Measurements,
  context: CheckContext,
): NodeFinding[] {
  const { nodes, failures } = measurements;
  const findings = loginFindings(failures);
  for (const measurement of nodes) {
    const { node: { nodeName, host }, profile, hostNeeds } = measurement;
    const own = findingsOn(measurement, context);
    checkSystem(measurement, context, own);
    checkResources(measurement, context, own);
    checkIdentity(measurement, own);
    checkLeftovers(measurement, context, own);
    checkNameServers(measurement, context, own);
    checkFirewall(measurement, context, own);
    checkSources(measurement, own);
    checkImages(measurement.imageProblems.filter((one) => !isWrongLogin(one)), context, own);
    checkCharts(measurement.chartProblems, context, own);
    checkVirtualAddress(measurement, measurements, context, own);
    checkVirtualRouterId(measurement, measurements, context, own);
    checkLoadBalancer(measurement, measurements, context, own);
    checkForwarding(measurement, measurements, context, own);
    checkNetwork(measurement, measurements, own);
    checkMtu(measurement, measurements, context, own);
    const always = new NodeFindings(nodeName);
    checkVersions(measurement, context, always);
    checkImages(measurement.imageProblems.filter(isWrongLogin), context, always);
    checkRepositories(measurement.repositories, context.definition, always);
    if (host && hostNeeds) {
      checkHostPackages(host, hostNeeds, context.pack !== undefined, always);
      checkHostKernel(host, hostNeeds, always);
      checkMounts(hostNeeds.mounts, profile, context.definition, host, always);
    }
    if (context.pack) checkPack(profile, context.definition, context.pack, always);
    else if (context.definition.pack) always.addSkipped("sources", "the pack is not here");
    findings.push(...own.found, ...always.found);
  }
  return [
    ...nameDownloadCauses(findings, context.definition),
    ...checkUniqueness(nodes, context),
    ...checkClocks(nodes, context),
  ];
}

function loginFindings(failures: Measurements["failures"]): NodeFinding[] {
  return groupFailures([...failures]).flatMap(({ nodes: names, text, error }) =>
    names.flatMap((name) => {
      const unreachable = new NodeFindings(name);
      const id = error.failure === "sudo" ? "root" : "reachable";
      unreachable.add(id, text, { hint: error.hints[0] });
      return unreachable.found;
    })
  );
}

/** Checks that take time, so they are not measured when they are ignored; and the nodes that they apply to. */
const slowNodeChecks: Partial<Record<CheckId, "master" | "any">> = {
  "etcd-disk": "master",
  "sources": "any",
  "load-balancer": "any",
};
/** The same for checks between nodes. If they are ignored, the nodes open no ports for them. */
const slowNetworkChecks: Partial<Record<CheckId, "master" | "any">> = {
  "load-balancer-targets": "master",
  "control-plane-ports": "master",
  "vrrp": "master",
  "virtual-router-id": "master",
  "api-ports": "any",
  "kubelet-ports": "any",
  "overlay-ports": "any",
  "path-mtu": "any",
};

/** Lists ignored checks in the report even if they were not measured. */
function skippedChecks(
  nodes: readonly NodeMeasurement[],
  { ignored, isQuick }: { readonly ignored: ReadonlySet<CheckId>; readonly isQuick: boolean },
): NodeFinding[] {
  const checks = isQuick ? slowNodeChecks : { ...slowNodeChecks, ...slowNetworkChecks };
  return [...ignored].flatMap((id) => {
    const role = checks[id];
    if (role === undefined) return [];
    return nodes.filter(({ node }) => role === "any" || node.role === role).map(({ node }) => ({
      id,
      node: node.nodeName,
      severity: preflightChecks[id].severity,
      message: "not measured",
    }));
  });
}
