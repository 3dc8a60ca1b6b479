/**
 * This folder finds where a cluster differs from its definition. `status` reports these differences, and `apply`
 * repairs the same ones.
 */

import type { UnverifiedAssets } from "../../assets/check_assets.ts";
import { givenTaints } from "../../assets/recorded_taints.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { knownOr } from "../observation.ts";
import { nodesWithOldMasters } from "../old_masters.ts";
import type { ObservedState } from "../facts/facts.ts";
import { compareDns } from "./compare_dns.ts";
import { compareFirewalls, findOldRules } from "./compare_firewalls.ts";
import { compareNetwork } from "./compare_network.ts";
import { compareNode } from "./compare_node.ts";
import { compareSettings } from "./compare_settings.ts";
import { compareTaints } from "./compare_taints.ts";
import { uncomparedSecrets } from "./compare_user_secrets.ts";
import type { Difference } from "./difference.ts";
import { keepInherited } from "../../earlier/cluster/keep_inherited.ts";

/**
 * Finds what is not as the definition says. Nodes, versions and certificates have their own checks.
 * @param assets without them, files are not compared
 */
export async function compareCluster(
  spec: ClusterSpec,
  observed: ObservedState,
  assets: Pick<UnverifiedAssets, "read" | "manifest" | "clusterRecord"> | undefined,
  userSecrets: UserSecrets,
): Promise<Difference[]> {
  const nodes = new Map(
    [...observed.nodes].filter(([, { files }]) => files.has(nodePaths.kubeletKubeconfig)),
  );
  const onNodes: Difference[] = [];
  for (const nodeSpec of spec.nodes) {
    const found = nodes.get(nodeSpec.node.nodeName);
    if (found !== undefined) {
      onNodes.push(...await compareNode(spec, nodeSpec, found, assets, userSecrets));
    }
  }
  const inherited = assets?.clusterRecord?.inherited;
  const differences = [
    ...compareSettings(spec, { ...observed, nodes }, assets?.clusterRecord ?? {}),
    ...compareNetwork(spec.definition, knownOr(observed.network, undefined)),
    ...compareTaints(
      spec.definition,
      knownOr(observed.kubernetesNodes, []),
      givenTaints(assets?.clusterRecord?.taints, inherited),
    ),
    ...compareDns(spec, observed),
    ...compareKnownMasters(spec, observed),
    ...knownOr(observed.kubernetesNodes, [])
      .filter(({ name }) => observed.nodes.has(name) && !nodes.has(name))
      .map(({ name }): Difference => ({
        rule: "not-joined",
        node: name,
        message: `${nodePaths.kubeletKubeconfig} is missing, so it has to join again`,
        fixedBy: "install",
      })),
    ...compareFirewalls(spec.definition, observed.nodes, assets?.clusterRecord),
    ...findOldRules(spec.definition, observed, assets?.clusterRecord),
    ...onNodes,
    ...uncomparedSecrets(userSecrets),
  ];
  return keepInherited(differences, { spec, observed, assets, inherited });
}

/** Finds load balancers on nodes that do not know all masters of the cluster, or know former ones. */
function compareKnownMasters({ definition }: ClusterSpec, observed: ObservedState): Difference[] {
  const nodes = knownOr(observed.kubernetesNodes, []);
  const joined = definition.masters.filter(({ nodeName }) =>
    nodes.some(({ name }) => name === nodeName)
  );
  return nodesWithOldMasters(definition, nodes, joined).map(({ nodeName }) => ({
    rule: "old-masters",
    node: nodeName,
    message: "its load balancer has an old list of masters",
    fixedBy: "boot-script",
  }));
}
