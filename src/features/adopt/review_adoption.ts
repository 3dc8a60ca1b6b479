import { allNodes, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { linesIf, listNames } from "../../text.ts";
import { type KubeadmCluster, type NodeSetup, type Review, userPatches } from "./review.ts";
import { reviewCluster } from "./review_cluster.ts";
import { reviewContainerd } from "./review_containerd.ts";
import { reviewControlPlane } from "./review_control_plane.ts";
import { reviewEtcd, reviewMembers } from "./review_etcd.ts";
import { reviewKubelet } from "./review_kubelet.ts";
import { parsePod, type StaticPod } from "./static_pod.ts";

/** Compares a cluster with what hakube will make of it. Nodes with the same finding share a line. */
export function reviewAdoption(cluster: KubeadmCluster): Review {
  const general = [reviewCluster(cluster), reviewMembers(cluster)];
  const ofNodes = allNodes(cluster.spec.definition).flatMap((node) => {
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
  return { problems: lines("problems"), notes: lines("notes") };
}

function reviewNode(node: NodeDefinition, machine: NodeSetup, cluster: KubeadmCluster): Review[] {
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
function reviewTools({ kubectlVersion, patches }: NodeSetup, { spec }: KubeadmCluster): Review {
  const { kubernetesVersion } = spec.definition;
  const [kubectl = ""] = kubectlVersion.split("-");
  const directory = userPatches(spec);
  const problems = linesIf(
    [
      kubectl !== "" && kubectl !== kubernetesVersion,
      `the package kubectl has version ${kubectl}; install ${kubernetesVersion}, or remove it`,
    ],
    [
      directory !== undefined && patches === "",
      `kubeadm needs the directory ${directory} for its patches; create it, even if it stays empty`,
    ],
  );
  return { problems, notes: [] };
}

const directory = "/etc/kubernetes/manifests";
const kubeadmPods = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** Reviews the manifests on a node that are not from kubeadm, such as that of kube-vip. */
function reviewStaticPods({ staticPods }: NodeSetup): Review {
  const others = staticPods.split("\x1e").flatMap((entry) => {
    const [file = "", ...lines] = entry.split("\n");
    const pod = parsePod(lines.join("\n"));
    const isOfKubeadm = kubeadmPods.some((name) => file === `${name}.yaml`);
    return pod === undefined || isOfKubeadm ? [] : [{ file, pod }];
  });
  return {
    problems: others.flatMap(({ file, pod }) => podProblems(`${directory}/${file}`, pod)),
    notes: others.map(({ file }) =>
      `the static pod in ${file} keeps running, but a node that hakube installs does not get it`
    ),
  };
}

function podProblems(path: string, { name, hostPaths }: StaticPod): string[] {
  // The kubelet would keep the old pod when hakube changes or removes its manifest.
  if (kubeadmPods.includes(name)) {
    return [`${path} is a second manifest of ${name}; move it out of ${directory}`];
  }
  const keys = hostPaths.find((one) =>
    /^\/etc\/kubernetes\/pki\/(?:front-proxy-ca\.key$|etcd(?:$|\/(?!ca\.crt$)))/.test(one)
  );
  return linesIf([
    // kube-vip needs this file only during `kubeadm init`, and would fail at its next start.
    hostPaths.includes("/etc/kubernetes/super-admin.conf"),
    `${path} mounts /etc/kubernetes/super-admin.conf, which hakube deletes; write admin.conf there instead`,
  ], [
    keys !== undefined,
    `${path} mounts ${keys}, where hakube deletes the keys; give this pod its own copy`,
  ]);
}
