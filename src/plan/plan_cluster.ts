/**
 * This folder decides which files, certificates and secrets each node gets. It uses no files, clock or random numbers,
 * so the same definition always gives the same plan.
 */

import type { Release } from "../catalog/kubernetes.ts";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import { newWorker } from "./autoscaling.ts";
import { listOf, stepsOf } from "./steps/node_steps.ts";
import type { ClusterPlan, NodePlan, PlannedFile } from "./plan.ts";
import { planCAs, planCertificates } from "./plan_certificates.ts";
import { isIssuedPerRun, planSecrets } from "./plan_secrets.ts";
import { getRelease } from "./release_catalog.ts";
import { mirrorSecrets } from "./site/pack_mirror.ts";
import { originalMirrors } from "./sources/original_mirrors.ts";
import { plannedSources } from "./sources/planned_sources.ts";

/**
 * Plans what each node gets.
 * @param checked its Kubernetes version must be in the release catalog
 * @throws Error if the version is not in the catalog
 */
export function planCluster(checked: ClusterDefinition): ClusterPlan {
  const definition = withNodeMirrors(checked);
  const release = getRelease(definition);
  const registries = packedRegistries(definition, release);
  const nodes = allNodes(definition);
  const filesOf = filePlanner(definition);
  return {
    definition,
    release,
    cas: planCAs(definition),
    certificates: planCertificates(definition),
    nodes: nodes.map((node) =>
      withPack(definition, registries, {
        node,
        files: filesOf(node),
        secrets: planSecrets(definition, node),
      })
    ),
  };
}

/** Plans what a machine gets that joins by itself. The masters give it its certificates. */
export function planNewWorker(definition: ClusterDefinition): NodePlan {
  const release = getRelease(definition);
  const node = newWorker(definition);
  return withPack(definition, packedRegistries(definition, release), {
    node,
    files: filePlanner(definition)(node),
    secrets: planSecrets(definition, node).filter(({ source }) => !isIssuedPerRun(source)),
  });
}

/** A pack has each file under the URL of its project, wherever it came from. */
export function withNodeMirrors(definition: ClusterDefinition): ClusterDefinition {
  if (definition.pack === undefined) return definition;
  const { images } = definition.mirrors;
  return { ...definition, mirrors: { ...originalMirrors(definition), images } };
}

function packedRegistries(definition: ClusterDefinition, release: Release): string[] {
  if (definition.pack === undefined) return [];
  const { images } = plannedSources({ definition, release });
  return [...new Set(images.map(({ registry }) => registry))];
}

/** Adds the access to the masters' mirrors. It replaces the `hosts.toml` of these registries. */
function withPack(
  definition: ClusterDefinition,
  registries: readonly string[],
  plan: NodePlan,
): NodePlan {
  if (definition.pack === undefined) return plan;
  const { node, files, secrets } = plan;
  const added = mirrorSecrets(definition, node, registries);
  const replaced = new Set(added.flatMap(({ installAs }) => installAs?.path ?? []));
  return {
    node,
    files: files.filter(({ path }) => !replaced.has(path)),
    secrets: [...secrets.filter(({ installAs }) => !replaced.has(installAs?.path ?? "")), ...added],
  };
}

/** Returns a function that plans the files of a node. Nodes of one kind share the same objects where they can. */
function filePlanner(definition: ClusterDefinition): (node: NodeDefinition) => PlannedFile[] {
  const shared = new Map<string, PlannedFile[]>();
  return (node) =>
    stepsOf(definition, node).flatMap((step) => {
      const kind = `${step.name} ${node.role} ${node.packageManager}`;
      const files = shared.get(kind) ?? listOf("sharedFiles", definition, node, [step]);
      shared.set(kind, files);
      return [...files, ...listOf("files", definition, node, [step])];
    });
}
