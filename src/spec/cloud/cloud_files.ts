/** This folder has the Kubernetes objects and files that connect a cluster to a cloud provider. */

import type { ClusterDefinition, JsonObject } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../node_paths.ts";
import type { FileSpec } from "../spec.ts";
import { toYaml } from "../yaml_documents.ts";
import { awsCloudControllerManager, awsImages } from "./aws_cloud_controller_manager.ts";

interface CloudControllerManager {
  readonly manifest: (definition: ClusterDefinition) => JsonObject[];
  readonly images: (definition: ClusterDefinition) => string[];
}

/** The bundled cloud-controller-managers, by the name in the definition. */
const managers: Readonly<Record<string, CloudControllerManager>> = {
  aws: { manifest: awsCloudControllerManager, images: awsImages },
};

/** Names of the bundled cloud-controller-managers. */
export const cloudControllerManagers: readonly string[] = Object.keys(managers);

/** Images of the cloud-controller-manager, if it is a bundled one. */
export function cloudImages(definition: ClusterDefinition): string[] {
  return findManager(definition)?.images(definition) ?? [];
}

function findManager({ hooks }: ClusterDefinition): CloudControllerManager | undefined {
  const { cloudControllerManager: hook } = hooks;
  return hook?.source === "bundled" ? managers[hook.reference] : undefined;
}

/** The manifest that the `cloud` step applies. A user's own script brings its own manifests. */
export function cloudFiles(definition: ClusterDefinition): FileSpec[] {
  const manager = findManager(definition);
  if (manager === undefined) return [];
  return [{
    step: "cloud",
    path: `${nodePaths.cloud}/cloud-controller-manager.yaml`,
    mode: "0644",
    content: toYaml(manager.manifest(definition)),
  }];
}
