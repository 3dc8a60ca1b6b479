import { autoscalingFiles, autoscalingSigner, autoscalingUser } from "../autoscaling.ts";
import { leafValidityHours } from "../certificate_specs.ts";
import { cloudConfigSecret } from "../cloud/aws_cloud_controller_manager.ts";
import { cloudFiles } from "../cloud/cloud_files.ts";
import { nodePaths } from "../node_paths.ts";
import { group } from "../value_group.ts";
import type { NodeStep } from "./node_step.ts";

export const cloud: NodeStep = {
  name: "cloud",
  does: "Installs the cloud-controller-manager and stores the cloud configuration as a Secret, " +
    "if the cluster definition has them.",
  decides: "The first master to reach this step installs them, under a lock in etcd.",
  appliesTo: ({ hooks }) =>
    hooks.cloudControllerManager !== undefined || hooks.cloudProviderConfig !== undefined,
  code: { seconds: 120, probe: "cloud_is_applied", action: "apply_cloud" },
  library: ["steps/cloud"],
  sharedFiles: cloudFiles,
  sharedValues({ hooks: { cloudControllerManager: manager, cloudProviderConfig } }) {
    const managerName = manager?.source === "bundled"
      ? `${manager.reference}-cloud-controller-manager`
      : manager && "hook";
    return [group("The cloud", {
      cloud_manager_name: managerName ?? "",
      cloud_secret: cloudProviderConfig === undefined ? "" : cloudConfigSecret.name,
      cloud_secret_key: cloudConfigSecret.key,
    })];
  },
};

export const autoscaling: NodeStep = {
  name: "autoscaling",
  does: "Installs a service that lets machines join with the output of `hakube user-data`.",
  appliesTo: (definition) => definition.autoscaling !== undefined,
  code: { seconds: 60, probe: "machines_may_join", action: "let_machines_join" },
  library: ["steps/autoscaling services/autoscaling"],
  sharedFiles: autoscalingFiles,
  sharedValues: (definition) => [group("Machines that join by themselves", {
    autoscaling_prefix: definition.autoscaling?.namePrefix ?? "",
    autoscaling_signer: autoscalingSigner,
    autoscaling_user: autoscalingUser,
    validity_days: `${Math.ceil(leafValidityHours(definition) / 24)}`,
  })],
  services: [{
    name: "hakube-autoscaling",
    reads: [nodePaths.autoscalingScript],
    script: { path: nodePaths.autoscalingScript, from: "services/autoscaling.sh" },
  }],
};
