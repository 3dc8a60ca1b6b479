import { kubernetesRegistry } from "../../catalog/kubernetes.ts";
import type { JsonValue } from "../../definition/cluster_definition.ts";
import { fullImageName } from "../../definition/image_name.ts";
import { isObject } from "../../json.ts";
import { usesCoreDNS } from "../core_dns.ts";
import type { ClusterSpec } from "../spec.ts";

export interface KubernetesImages {
  /** The image from containerd's configuration, which every pod needs. */
  readonly pause: string;
  readonly others: readonly string[];
}

/**
 * The images that a node with this role pulls for Kubernetes itself. A custom repository or CoreDNS image in
 * `kubeadm.clusterConfiguration` has the same effect as in kubeadm (`GetKubernetesImage` and `GetDNSImage` in its
 * `images.go`).
 */
export function kubernetesImages(
  { definition, release }: Pick<
    ClusterSpec,
    "definition" | "release"
  >,
  role: "master" | "worker",
): KubernetesImages {
  const { kubernetesVersion, kubeadm } = definition;
  const { imageRepository, dns } = kubeadm.clusterConfiguration;
  const repository = nonEmptyText(imageRepository) ?? kubernetesRegistry;
  const component = (name: string) => `${repository}/${name}:v${kubernetesVersion}`;
  const controlPlane = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
  // kubeadm pulls this image as well, regardless of containerd's configuration.
  const pause = `${repository}/pause:${release.pause}`;
  const defaultPause = `${kubernetesRegistry}/pause:${release.pause}`;
  return {
    pause: defaultPause,
    others: [
      ...(role === "master" ? controlPlane.map(component) : []),
      component("kube-proxy"),
      ...(usesCoreDNS(definition) ? [coreDNSImage(repository, dns, release.coreDNS)] : []),
      ...(role === "master" && pause !== defaultPause ? [pause] : []),
      // Unlike the kubelet, ctr does not complete a name.
    ].map(fullImageName),
  };
}

function coreDNSImage(repository: string, dns: JsonValue | undefined, version: string): string {
  const custom = isObject(dns) ? dns : {};
  const dnsRepository = nonEmptyText(custom["imageRepository"]) ?? repository;
  const tag = nonEmptyText(custom["imageTag"]) ?? `v${version}`;
  // Only the project's registry has CoreDNS in a subfolder.
  const folder = dnsRepository === kubernetesRegistry ? "/coredns" : "";
  return `${dnsRepository}${folder}/coredns:${tag}`;
}

function nonEmptyText(value: JsonValue | undefined): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}
