import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../node_paths.ts";
import { acceptedExpiredKeys, packageSources } from "../package_sources.ts";
import { aptConfiguration } from "../site/apt_configuration.ts";
import { curlOptions, mirrorCAPath, mirrorCAs } from "../site/mirror_access.ts";
import { dnfOptionsPath } from "../site/pack_mirror.ts";
import { proxyEnvironment } from "../site/proxy.ts";
import { distributionPackages } from "../sources/packages.ts";
import { group, type ValueGroup } from "../value_group.ts";
import type { NodeStep } from "./node_step.ts";

export const packages: NodeStep = {
  name: "packages",
  does: "Adds the repositories of containerd and Kubernetes, and checks the fingerprints of " +
    "their signing keys. Installs exactly the versions in the cluster definition, and holds the " +
    "packages so that updates do not change them.",
  code: { seconds: 900, probe: "packages_are_installed", action: "install_packages" },
  keepsFilesAtReset: true,
  library: (definition, { packageManager }) => [
    `steps/packages steps/${packageManager} steps/signing_keys`,
    acceptedExpiredKeys(definition, packageManager).length > 0 &&
    `steps/expired_keys_${packageManager}`,
  ],
  sharedFiles: (definition, { packageManager }) => [
    ...(packageManager === "apt" ? aptConfiguration(definition) : []),
    ...mirrorCAs(definition),
  ],
  sharedValues: (definition, node) => [repositoryValues(definition, node)],
  otherPaths: (_, { packageManager }) => [`/etc/hakube/${packageManager}/`],
  packages(_, { packageManager }) {
    const { programs, kubernetes } = distributionPackages[packageManager];
    return [...programs, ...kubernetes];
  },
};

function repositoryValues(definition: ClusterDefinition, node: NodeDefinition): ValueGroup {
  const { kubernetes, containerd } = packageSources(definition, node.packageManager);
  const proxy = proxyEnvironment(definition).map(([name, value]) => `${name}=${value}`);
  const forDnf = (name: "kubernetes" | "containerd"): Record<string, string> => {
    const mirror = definition.mirrors[`${name}Packages`];
    if (node.packageManager !== "dnf") return {};
    if (definition.pack) {
      return { [`${name}_ca`]: nodePaths.mirrorCA, [`${name}_login`]: dnfOptionsPath };
    }
    return {
      [`${name}_ca`]: mirror?.ca === undefined ? "" : mirrorCAPath(`${name}Packages`),
      [`${name}_login`]: mirror?.credentialsFile === undefined ? "" : `mirrors/${name}.dnf`,
    };
  };
  return group(
    "Packages, and the fingerprints of their signing keys. NAME_curl has options for a mirror.",
    {
      package_manager: node.packageManager,
      through_proxy: proxy.length === 0 ? [] : ["env", ...proxy],
      kubernetes_repository: kubernetes.url,
      kubernetes_key_url: kubernetes.keyUrl,
      kubernetes_fingerprint: kubernetes.fingerprint,
      kubernetes_curl: curlOptions(definition, "kubernetesPackages"),
      ...forDnf("kubernetes"),
      containerd_repository: containerd.url,
      containerd_fingerprint: containerd.fingerprint,
      containerd_curl: curlOptions(definition, "containerdPackages"),
      ...forDnf("containerd"),
      accepted_expired_keys: acceptedExpiredKeys(definition, node.packageManager),
    },
  );
}
