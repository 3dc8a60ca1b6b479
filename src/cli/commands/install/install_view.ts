import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../../../definition/cluster_definition.ts";
import { apiServerAddress, formatEndpoint } from "../../../definition/endpoint.ts";
import type { BootstrapPlan } from "../../../operations/install/plan_bootstrap.ts";
import { type ClusterPlan, scriptPath } from "../../../plan/plan.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { limitLines } from "../../output/table.ts";
import type { installPlanDocument } from "./install_documents.ts";
import { clusterArguments } from "../../output/error_report.ts";

/** What is known before the first script runs. */
export interface InstallationSummary {
  readonly bootstrap: BootstrapPlan;
  /** Names of the nodes where a run is in progress. */
  readonly inProgress: readonly string[];
  /** Names of the nodes whose script differs from the one that ran there last. */
  readonly changed: readonly string[];
  readonly joiningMasters: readonly string[];
}

/** The installation plan as JSON. */
export function installPlanFields(
  { definition }: ClusterPlan,
  nodes: readonly NodeDefinition[],
  { bootstrap, inProgress, changed, joiningMasters }: InstallationSummary,
  assetsDir: string,
): DocumentFields<typeof installPlanDocument> {
  const { initialized, etcd } = bootstrap;
  return {
    kind: "InstallPlan",
    clusterName: definition.clusterName,
    cluster: initialized ? "running" : etcd === "new" ? "new" : "incomplete",
    nodes: nodes.map(({ nodeName, ssh }) => ({
      node: nodeName,
      host: ssh.host,
      script: `${assetsDir}/${scriptPath(definition, nodeName)}`,
      inProgress: inProgress.includes(nodeName),
      changed: changed.includes(nodeName),
    })),
    joiningMasters,
  };
}

/** The installation plan as text, above the question whether to run it. */
export function describeInstallation(
  { definition }: ClusterPlan,
  nodes: readonly NodeDefinition[],
  { bootstrap, inProgress, changed, joiningMasters }: InstallationSummary,
  paths: { readonly assetsDir: string; readonly definition: string },
): SafeText {
  const noteFor = (name: string) =>
    inProgress.includes(name)
      ? ", already running"
      : changed.includes(name)
      ? ", changed since its last run"
      : "";
  const scripts = nodes.map((node) =>
    `${node.nodeName} (${node.ssh.host}): ${paths.assetsDir}/` +
    scriptPath(definition, node.nodeName) + noteFor(node.nodeName)
  );
  const lines = limitLines(scripts);
  if (changed.length > 0) {
    lines.push(
      `  ${changed.length} of ${nodes.length} scripts changed since their last run; to compare: ` +
        `hakube diff --against nodes ${clusterArguments(paths.definition, paths.assetsDir)}`,
    );
  }
  return safeLines([
    heading(definition, bootstrap),
    ...lines,
    ...loadBalancerHint(definition, joiningMasters, nodes),
  ]);
}

function heading({ clusterName }: ClusterDefinition, bootstrap: BootstrapPlan): string {
  if (bootstrap.initialized) {
    return `Cluster "${clusterName}" is running. Missing parts will be installed:`;
  }
  return bootstrap.etcd === "new"
    ? `New cluster "${clusterName}":`
    : `Resuming the installation of "${clusterName}":`;
}

/** A load balancer sends nothing to a master that it does not know, and nothing else would show that. */
function loadBalancerHint(
  definition: ClusterDefinition,
  joining: readonly string[],
  selected: readonly NodeDefinition[],
): string[] {
  const { loadBalancer, masterLoadBalancerAddress, masters } = definition;
  if (joining.length === 0) return [];
  if (loadBalancer.type !== "external") {
    return selected.length === allNodes(definition).length
      ? []
      : ["The list of masters on the other nodes will be updated too."];
  }
  const addresses = masters.filter(({ nodeName }) => joining.includes(nodeName))
    .map((master) => `${master.nodeName} (${apiServerAddress(master)})`);
  const endpoint = formatEndpoint(masterLoadBalancerAddress);
  return [
    `Add the joining masters to the load balancer at ${endpoint}: ${addresses.join(", ")}`,
  ];
}
