/**
 * This folder decides which files, certificates and secrets each node gets. It uses no files, clock or random numbers,
 * so the same definition always gives the same spec.
 */

import type { Release } from "../catalog/kubernetes.ts";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import { newWorker } from "./autoscaling.ts";
import { caSpecs, certificateSpecs } from "./certificate_specs.ts";
import { isIssuedPerRun, secretSpecs } from "./secret_specs.ts";
import { neededSources } from "./sources/needed_sources.ts";
import type { ClusterSpec, FileSpec, NodeSpec } from "./spec.ts";
import { listOf, stepsOf } from "./steps/node_steps.ts";
import { getRelease } from "./release_catalog.ts";
import { mirrorSecrets } from "./site/pack_mirror.ts";
import { originalMirrors } from "./sources/original_mirrors.ts";

/**
 * Decides what each node gets.
 * @param checked its Kubernetes version must be in the release catalog
 * @throws Error if the version is not in the catalog
 */
export function clusterSpec(checked: ClusterDefinition): ClusterSpec {
  const definition = withNodeMirrors(checked);
  const release = getRelease(definition);
  const registries = packedRegistries(definition, release);
  const nodes = allNodes(definition);
  const filesOf = filesByNode(definition);
  return {
    definition,
    release,
    cas: caSpecs(definition),
    certificates: certificateSpecs(definition),
    nodes: nodes.map((node) =>
      withPack(definition, registries, {
        node,
        files: filesOf(node),
        secrets: secretSpecs(definition, node),
      })
    ),
  };
}

/** Decides what a machine gets that joins by itself. The masters give it its certificates. */
export function newWorkerSpec(definition: ClusterDefinition): NodeSpec {
  const release = getRelease(definition);
  const node = newWorker(definition);
  return withPack(definition, packedRegistries(definition, release), {
    node,
    files: filesByNode(definition)(node),
    secrets: secretSpecs(definition, node).filter(({ source }) => !isIssuedPerRun(source)),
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
  const { images } = neededSources({ definition, release });
  return [...new Set(images.map(({ registry }) => registry))];
}

/** Adds the access to the masters' mirrors. It replaces the `hosts.toml` of these registries. */
function withPack(
  definition: ClusterDefinition,
  registries: readonly string[],
  spec: NodeSpec,
): NodeSpec {
  if (definition.pack === undefined) return spec;
  const { node, files, secrets } = spec;
  const added = mirrorSecrets(definition, node, registries);
  const replaced = new Set(added.flatMap(({ installAs }) => installAs?.path ?? []));
  return {
    node,
    files: files.filter(({ path }) => !replaced.has(path)),
    secrets: [...secrets.filter(({ installAs }) => !replaced.has(installAs?.path ?? "")), ...added],
  };
}

/** Returns a function that lists the files of a node. Nodes of one kind share the same objects where they can. */
function filesByNode(definition: ClusterDefinition): (node: NodeDefinition) => FileSpec[] {
  const shared = new Map<string, FileSpec[]>();
  return (node) =>
    stepsOf(definition, node).flatMap((step) => {
      const kind = `${step.name} ${node.role} ${node.packageManager}`;
      const files = shared.get(kind) ?? listOf("sharedFiles", definition, node, [step]);
      shared.set(kind, files);
      return [...files, ...listOf("files", definition, node, [step])];
    });
}
