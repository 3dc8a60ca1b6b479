/** This folder runs the boot scripts, and decides which master creates a new cluster. */

import { assertSameApiServerFiles } from "../../assets/api_server_files.ts";
import { recordOpenFirewall } from "../../assets/cluster_record.ts";
import { assertSameAddress } from "../../assets/cluster_settings.ts";
import { readKubernetesCA } from "../../assets/kubernetes_ca.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { isRemoved } from "../../cluster/removed_nodes.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { UsageError } from "../../errors.ts";
import { ask, askInTerminal, type Operation, type Plan } from "../plan.ts";
import { type Differences, noDifferences } from "../planner/differences.ts";
import { orderTasks } from "../planner/order_tasks.ts";
import { planTasks } from "../planner/plan_tasks.ts";
import type { RehearsalChoice } from "../rehearsal/rehearsal_choice.ts";
import { describeChanges } from "../settings/settings.ts";
import { planInstallation } from "./boot_script_stage.ts";
import { restartWork } from "./boot_script_work.ts";
import type { PreflightChoices } from "./check_machines.ts";
import { assertScriptsCanRun } from "../../earlier/clusters.ts";
import {
  comparisonHint,
  firstSteps,
  installHeading,
  installPlanFields,
  leftOutHint,
} from "./install_plan.ts";

export interface InstallRequest extends PreflightChoices, RehearsalChoice {
  /** None for all nodes. */
  readonly names: readonly string[];
  /** Whether a new cluster may start without some of its masters. */
  readonly allowPartial: boolean;
}

/** Runs the boot scripts: for a new cluster, for new nodes, or to repair nodes. */
export function install(request: InstallRequest): Operation {
  if (request.opensFirewall && request.names.length > 0) {
    throw new UsageError("--open-firewall does not work for single nodes", [
      "use it for all nodes, because each node has rules for the others: " +
      "hakube install --open-firewall DEFINITION",
    ]);
  }
  return {
    installsKeys: true,
    bringsBack: request.names,
    appliesAddons: request.names.length === 0,
    async prepare({ spec, assets }) {
      await assertScriptsCanRun(spec, assets);
      assertSameAddress(assets.clusterRecord ?? {}, spec);
      return selectNodes(spec, request.names);
    },
    plan: (cluster) => planInstall(cluster, request),
  };
}

async function planInstall(cluster: LiveCluster, request: InstallRequest): Promise<Plan> {
  const { spec, assets, assets: { clusterRecord: before } } = cluster;
  const chosen = selectNodes(spec, request.names)
    .filter(({ nodeName }) => !isRemoved(cluster.runs.failures, nodeName));
  const [installation] = await Promise.all([
    planInstallation(cluster, chosen, request.allowPartial),
    // Loading the CA takes a moment, which hakube has while it waits for the masters. The runs report a damaged one.
    readKubernetesCA(assets).catch(() => {}),
  ]);
  const { bootstrap, changed, joiningMasters } = installation;
  if (joiningMasters.length > 0) assertSameApiServerFiles(before ?? {}, spec);
  const differences = await findScripts(cluster, chosen, joiningMasters);
  const tasks = orderTasks(differences, false).filter(({ kind }) =>
    kind === "addons"
      ? request.names.length === 0
      : kind !== "release-address" || chosen.some(({ role }) => role === "master")
  );
  const { fields, ...planned } = await planTasks({
    cluster,
    request,
    chosen,
    differences,
    tasks,
    installation,
  });
  const leftOut = describeChanges(before ?? {}, spec);
  const question = "Run these scripts as root on these machines?";
  return {
    ...planned,
    document: {
      ...installPlanFields(spec, chosen, installation, assets.directory, leftOut),
      ...fields,
    },
    heading: installHeading(spec.definition, bootstrap),
    hints: [...comparisonHint(changed.length, chosen.length), ...leftOutHint(leftOut)],
    // A new cluster has no record before its boot scripts have run.
    ...request.opensFirewall &&
      { verify: () => recordOpenFirewall(cluster.ports, assets.directory) },
    confirmation: bootstrap.etcd === "new" ? askInTerminal(question) : ask(question),
    nextSteps: () => before ? leftOutHint(leftOut) : firstSteps(assets.directory, spec.definition),
  };
}

/**
 * `install` runs the script of each chosen node, whether or not something differs. They run together, unless some restart
 * working nodes while masters join: the cluster may be too weak for that until it has these masters.
 */
async function findScripts(
  cluster: LiveCluster,
  chosen: readonly NodeDefinition[],
  joiningMasters: readonly string[],
): Promise<Differences> {
  const mastersFirst = joiningMasters.length > 0 && (await restartWork(cluster, chosen)).length > 0;
  const { first = [], later = [] } = Object.groupBy(
    namesOf(chosen),
    (name) => !mastersFirst || joiningMasters.includes(name) ? "first" : "later",
  );
  const afterRestore = (cluster.assets.clusterRecord?.repairs ?? []).length > 0;
  return { ...noDifferences, missing: first, changedScripts: later, afterRestore };
}
