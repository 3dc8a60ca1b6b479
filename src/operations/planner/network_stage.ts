import type { ComparedCluster } from "../../cluster/compare/compare_live_cluster.ts";
import { describeDifference } from "../../cluster/compare/difference.ts";
import { findCoordinator } from "../../cluster/coordinator.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import type { NetworkInEffect } from "../../cluster/facts/network_in_effect.ts";
import { ifPresent } from "../../cluster/required_facts.ts";
import { allNodes, type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { networkRevision } from "../../spec/network/network_files.ts";
import { findNetworkProvider, networkRelease } from "../../spec/network/network_providers.ts";
import { linesIf } from "../../text.ts";
import { PreconditionError } from "../../errors.ts";
import type { Stage } from "../plan.ts";

/** Gives the pod network the version and the settings of the definition. @throws PreconditionError if that could break it */
export async function networkStage(
  cluster: LiveCluster,
  { differences, observed: { network } }: ComparedCluster,
): Promise<Stage> {
  const { definition } = cluster.spec;
  const running = ifPresent(network);
  if (running !== undefined) assertNetworkCanChange(definition, running);
  const master = await findCoordinator(cluster);
  const revision = networkRevision(definition);
  return {
    title: `pod network, on ${master} first; a change that harms a node is undone`,
    // A broken pod network makes all nodes NotReady.
    changes: namesOf(allNodes(definition)),
    details: [
      ...differences.filter(({ fixedBy }) => fixedBy === "network").map(describeDifference),
      ...describeRollout(definition),
    ],
    listsAll: true,
    runs: [{ script: "apply_network", nodes: [master], parameters: { revision } }],
  };
}

/** What users notice of the change, one line each. */
export function describeRollout(definition: ClusterDefinition): string[] {
  return [
    "nodes pull new images first; if one cannot, no pod stops",
    ...linesIf([
      findNetworkProvider(definition)?.restartInterrupts ?? false,
      "WireGuard interrupts traffic: while flannel restarts on a node, its pods reach no pods on other nodes",
    ]),
  ];
}

/** @throws PreconditionError if the definition would change more than its author can know */
export function assertNetworkCanChange(
  definition: ClusterDefinition,
  network: NetworkInEffect,
): void {
  const provider = findNetworkProvider(definition);
  if (provider === undefined) return;
  const { name } = provider;
  const { podNetwork = {} } = definition;
  if (network.isForeign) {
    throw new PreconditionError(
      `hakube cannot change ${name}, because another tool has installed it`,
      [
        "remove the version and the settings from podNetwork, and change the network with that tool",
      ],
    );
  }
  const fixed = fixedDifference(definition, network);
  if (fixed !== undefined) {
    throw new PreconditionError(`the running ${name} cannot change ${fixed}`, [
      "undo this change in podNetwork, or create a new cluster",
    ]);
  }
  const { version } = networkRelease(provider, definition);
  const { version: running = version } = network;
  if (podNetwork.version === undefined && running !== version) {
    throw new PreconditionError(
      `the cluster has ${name} ${running}, but the definition names no version`,
      [
        `to keep it, set podNetwork.version to ${running}`,
        `for the version that comes with hakube, set it to ${version}`,
      ],
    );
  }
  const minor = (text: string): number => Number(text.split(".")[1]);
  // Cilium, "Upgrade Guide": only consecutive minor releases are tested.
  if (name === "cilium" && Math.abs(minor(version) - minor(running)) > 1) {
    throw new PreconditionError(`cilium cannot go from ${running} to ${version} in one step`, [
      "set podNetwork.version to each minor release between them, and apply each",
    ]);
  }
}

/** Assets of an earlier hakube, and those of an adopted cluster, do not record these. */
function fixedDifference(
  { podNetwork = {} }: ClusterDefinition,
  { backend, settings = {}, missing }: NetworkInEffect,
): string | undefined {
  const tunnel = podNetwork.encryption ?? "vxlan";
  if (backend !== undefined) return backend === tunnel ? undefined : `from ${backend} to ${tunnel}`;
  if (missing.length > 0) return undefined;
  return (["encryption", "replaceKubeProxy"] as const).filter((key) =>
    settings[key] !== podNetwork[key]
  )
    .map((key) => `podNetwork.${key}`)[0];
}
