import { allNodes, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { linesIf, listNames } from "../../definition/quote.ts";
import { type Machine, type ObservedCluster, ownPatches, type Review } from "./review.ts";
import { reviewCluster } from "./review_cluster.ts";
import { reviewContainerd } from "./review_containerd.ts";
import { reviewControlPlane } from "./review_control_plane.ts";
import { reviewEtcd, reviewMembers } from "./review_etcd.ts";
import { reviewKubelet } from "./review_kubelet.ts";
import { reviewStaticPods } from "./review_static_pods.ts";

/** Compares a cluster with what hakube will make of it. Nodes with the same finding share a line. */
export function reviewAdoption(cluster: ObservedCluster): Review {
  const general = [reviewCluster(cluster), reviewMembers(cluster)];
  const ofNodes = allNodes(cluster.plan.definition).flatMap((node) => {
    const machine = cluster.machines.get(node.nodeName);
    return (machine === undefined ? [] : reviewNode(node, machine, cluster))
      .map((review) => ({ name: node.nodeName, review }));
  });
  const lines = (kind: keyof Review): string[] => {
    const found = ofNodes.flatMap(({ name, review }) =>
      review[kind].map((text) => ({ name, text }))
    );
    return [
      ...general.flatMap((review) => review[kind]),
      ...[...Map.groupBy(found, ({ text }) => text)].map(([text, group]) =>
        `${listNames(group.map(({ name }) => name), 10)}: ${text}`
      ),
    ];
  };
  return { obstacles: lines("obstacles"), notes: lines("notes") };
}

function reviewNode(node: NodeDefinition, machine: Machine, cluster: ObservedCluster): Review[] {
  return [
    ...(node.role === "master"
      ? [reviewEtcd(node, machine, cluster), reviewControlPlane(node, machine, cluster)]
      : []),
    reviewStaticPods(machine),
    reviewKubelet(machine, cluster),
    reviewContainerd(machine),
    reviewTools(machine, cluster),
  ];
}

/** What the scripts need on a node. */
function reviewTools({ kubectlVersion, patches }: Machine, { plan }: ObservedCluster): Review {
  const { kubernetesVersion } = plan.definition;
  const [kubectl = ""] = kubectlVersion.split("-");
  const directory = ownPatches(plan);
  const obstacles = linesIf(
    [
      kubectl !== "" && kubectl !== kubernetesVersion,
      `the package kubectl has version ${kubectl}; install ${kubernetesVersion}, or remove it`,
    ],
    [
      directory !== undefined && patches === "",
      `kubeadm needs the directory ${directory} for its patches; create it, even if it stays empty`,
    ],
  );
  return { obstacles, notes: [] };
}
