import { oldAddresses } from "../../assets/cluster_settings.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { findBlocking } from "../../cluster/rules/rules.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { hasUnknownSettings } from "../../earlier/clusters.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import { bootScriptStage } from "../install/boot_script_stage.ts";
import { nodesWithOtherScript } from "../install/boot_script_work.ts";
import type { Stage } from "../plan.ts";
import { isPartial } from "../rollout/choose_nodes.ts";
import { targetVersions } from "../upgrade/installed_versions.ts";
import { changedNodes, planUpgrade } from "../upgrade/plan_upgrade.ts";
import type { Rollback } from "./both_ways.ts";
import { returningNodes } from "./plan_rollback.ts";

/**
 * Ends a rollback with the boot scripts, which have the versions too. Until they have run, `status` does not compare the
 * files of the nodes. They must never block the way back, so whatever is doubtful is left to `apply`.
 */
export async function oldScriptStages(rollback: Rollback): Promise<Stage[]> {
  const { cluster, request, observed, versions, toUndo } = rollback;
  const { spec, ports } = cluster;
  if (isPartial(request) || needsApply(rollback)) return [];
  const changed = (await nodesWithOtherScript(cluster, allNodes(spec.definition))).map(({ node }) =>
    node
  );
  const returning = [...returningNodes(toUndo), ...toUndo.etcd.map(({ node }) => node)];
  const all: readonly Work[] = [
    { kind: "boot-script", nodes: namesOf(changed) },
    { kind: "restart", nodes: namesOf(changed).filter((name) => !returning.includes(name)) },
  ];
  const blocked = all.flatMap((work) =>
    findBlocking(observed, { spec, now: ports.clock.now() }, work).map(({ node = "" }) => node)
      .filter((name) => work.nodes.includes(name))
  );
  const nodes = changed.filter(({ nodeName }) => !blocked.includes(nodeName));
  if (nodes.length === 0) return [];
  // A node that has had no turn in the upgrade may be older than the versions to which the others return.
  const postponed = changedNodes(planUpgrade(versions, targetVersions(spec.definition), 1))
    .filter((name) => !returning.includes(name));
  const options = {
    title: "run the changed boot script",
    postponed,
    retry: "hakube apply DEFINITION",
  };
  return [await bootScriptStage(cluster, nodes, options)];
}

/** With another address or fewer masters, the scripts would change the load balancers before the cluster is ready for that. */
function needsApply({ cluster: { spec, assets: { clusterRecord } }, observed }: Rollback): boolean {
  const defined = spec.definition.masters.map(peerUrl);
  return hasUnknownSettings(clusterRecord) || oldAddresses(clusterRecord ?? {}, spec).length > 0 ||
    (unlessDown(observed.etcd) ?? []).some((member) => !defined.includes(member.peerUrl));
}
