import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import type { ComponentVersions } from "../definition/known_releases.ts";
import { addonHelm } from "./addons/addon_downloads.ts";
import { installedAwsVersion } from "./cloud/aws_cloud_controller_manager.ts";
import { policiesVersion } from "./network/kube_network_policies.ts";
import { helmDownload } from "./network/network_downloads.ts";
import { findNetworkProvider, networkRelease } from "./network/network_providers.ts";

/**
 * The version of each component that a cluster uses, apart from Kubernetes, etcd and containerd. The manifest records
 * them, and a running cluster gets them back as `keptVersions`. So they follow the cluster, not hakube's version.
 */
export function componentVersions(definition: ClusterDefinition): ComponentVersions {
  const { podNetwork, hooks: { cloudControllerManager } } = definition;
  const provider = findNetworkProvider(definition);
  const helm = helmDownload(definition) ?? addonHelm(definition);
  return {
    ...(provider && { [provider.name]: networkRelease(provider, definition).version }),
    ...(provider?.additions && podNetwork?.networkPolicies &&
      { "kube-network-policies": policiesVersion(definition) }),
    ...(helm && { helm: helm.version }),
    ...(cloudControllerManager?.reference === "aws" &&
      { "aws-cloud-controller-manager": installedAwsVersion(definition) }),
  };
}
