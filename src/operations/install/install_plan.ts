import * as z from "zod";
import { assetsOption } from "../../assets/asset_inventory.ts";
import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerAddress, formatEndpoint } from "../../definition/endpoint.ts";
import { type ClusterSpec, scriptPath } from "../../spec/spec.ts";
import { linesIf } from "../../text.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { addonsField } from "../addons/addons.ts";
import { scriptsField } from "../planned_scripts.ts";
import { settingFields } from "../settings/settings.ts";
import type { Installation } from "./installation.ts";
import type { BootstrapPlan } from "./plan_bootstrap.ts";

export const installPlanDocument = jsonDocument("InstallPlan", {
  commands: ["install", "apply", "adopt"],
  meaning: "What will run where, before the first script starts. With `--dry-run`, only a " +
    "`PreflightReport` follows.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  cluster: z.enum(["new", "incomplete", "running"])
    .describe("`new`: nothing is installed. `incomplete`: an earlier installation did not finish."),
  nodes: z.array(z.object({
    node: z.string().describe("Name of the node."),
    host: z.string().describe("The address that hakube connects to."),
    script: z.string().describe("Path of the boot script."),
    inProgress: z.boolean().describe("Whether the script is already running."),
    changed: z.boolean().describe("Whether the script differs from the one that ran there last."),
  })).describe("The selected nodes."),
  joiningMasters: z.array(z.string())
    .describe("Masters that join a running cluster. Add them to an external load balancer."),
  settingsLeftOut: z.array(z.object(settingFields))
    .describe("Settings of the definition that `install` does not change. `apply` does."),
  ...addonsField,
  ...scriptsField,
});

type LeftOut = DocumentFields<typeof installPlanDocument>["settingsLeftOut"];

type InstallationSummary = Pick<
  Installation,
  "bootstrap" | "inProgress" | "changed" | "joiningMasters"
>;

/** The installation plan as JSON. */
export function installPlanFields(
  { definition }: ClusterSpec,
  nodes: readonly NodeDefinition[],
  { bootstrap, inProgress, changed, joiningMasters }: InstallationSummary,
  assetsDir: string,
  settingsLeftOut: LeftOut = [],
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
    settingsLeftOut,
  };
}

/** Boot scripts do not change the settings of a running cluster. */
export function leftOutHint(settings: LeftOut, command: string = "install"): string[] {
  if (settings.length === 0) return [];
  return [
    `${command} leaves out these settings, so they are not in effect:`,
    ...settings.map(({ name, from = "no value", to = "no value" }) => `  ${name}: ${from} → ${to}`),
    "to change them: hakube apply DEFINITION",
  ];
}

/** One line per boot script. */
export function describeScripts(
  { definition }: ClusterSpec,
  nodes: readonly NodeDefinition[],
  { inProgress, changed }: Pick<InstallationSummary, "inProgress" | "changed">,
  assetsDir: string,
): string[] {
  const noteFor = (name: string): string => {
    if (inProgress.includes(name)) return ", already running";
    return changed.includes(name) ? ", changed since its last run" : "";
  };
  return nodes.map(({ nodeName, ssh }) =>
    `${nodeName} (${ssh.host}): ${assetsDir}/${scriptPath(definition, nodeName)}${
      noteFor(nodeName)
    }`
  );
}

/** Says how to see what is new in the scripts. */
export function comparisonHint(changed: number, of: number): string[] {
  return linesIf([
    changed > 0,
    `${changed} of ${of} scripts changed since their last run; to compare: hakube diff --against nodes DEFINITION`,
  ]);
}

/** The first line of the plan. */
export function installHeading(
  { clusterName }: ClusterDefinition,
  bootstrap: BootstrapPlan,
): string {
  if (bootstrap.initialized) {
    return `Cluster "${clusterName}" is running. Missing parts will be installed:`;
  }
  return bootstrap.etcd === "new"
    ? `New cluster "${clusterName}":`
    : `Resuming the installation of "${clusterName}":`;
}

/** An external load balancer sends nothing to a master that it does not know, and nothing else would show that. */
export function loadBalancerNote(
  { loadBalancer, masterLoadBalancerAddress, masters }: ClusterDefinition,
  joining: readonly string[],
): string[] {
  if (joining.length === 0 || loadBalancer.type !== "external") return [];
  const addresses = masters.filter(({ nodeName }) => joining.includes(nodeName))
    .map((master) => `${master.nodeName} (${apiServerAddress(master)})`);
  const endpoint = formatEndpoint(masterLoadBalancerAddress);
  return [
    `Add the joining masters to the load balancer at ${endpoint}: ${addresses.join(", ")}`,
  ];
}

/** What a user does after a cluster was installed. */
export function firstSteps(assetsDir: string, { recipients }: ClusterDefinition): string[] {
  return [
    "Use the cluster:",
    "  hakube kubeconfig DEFINITION --merge",
    ...recipients.length > 0
      ? [`Commit and push ${assetsDir}. It now has the record of the cluster and the host keys.`]
      : [
        `Back up the directory ${assetsDir}. Without it you cannot add nodes or renew certificates:`,
        `  hakube assets export cluster.age${assetsOption(assetsDir)}`,
      ],
  ];
}
