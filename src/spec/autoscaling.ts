import type {
  ClusterDefinition,
  JsonObject,
  NodeDefinition,
} from "../definition/cluster_definition.ts";
import { nodePaths } from "./node_paths.ts";
import type { FileSpec } from "./spec.ts";
import { toYaml } from "./yaml_documents.ts";

/** The user and the group of the credential in `hakube user-data`. */
export const autoscalingUser = "hakube:autoscaling";

/** The signer that new machines name in their requests: a service on the masters. Kubernetes requires DOMAIN/NAME. */
export const autoscalingSigner = "hakube.internal/autoscaling";

/**
 * The service that lets machines join by themselves, on each master. Its script is `lib/services/autoscaling.sh`.
 */
export function autoscalingFiles({ autoscaling }: ClusterDefinition): FileSpec[] {
  if (autoscaling === undefined) return [];
  const file = (path: string, content: string): FileSpec => ({
    step: "autoscaling",
    path,
    mode: "0644",
    content,
  });
  return [
    file(nodePaths.autoscalingService, service),
    file(nodePaths.autoscalingPermissions, toYaml([...autoscalingPermissions])),
  ];
}

const service = `# Written by hakube.
[Unit]
Description=Accept new workers that boot with the output of hakube user-data
After=network-online.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/bash ${nodePaths.autoscalingScript}
RuntimeDirectory=hakube-autoscaling
RuntimeDirectoryMode=0700
# The API server ends each watch after a while.
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`;

const name = "hakube-autoscaling";

/** What the credential in `hakube user-data` may do: request certificates, and only from hakube's service. */
export const autoscalingPermissions: readonly JsonObject[] = [
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name },
    spec: {
      matchConstraints: {
        resourceRules: [{
          apiGroups: ["certificates.k8s.io"],
          apiVersions: ["*"],
          operations: ["CREATE"],
          resources: ["certificatesigningrequests"],
        }],
      },
      matchConditions: [{
        name: "user-data",
        expression: `request.userInfo.username == '${autoscalingUser}'`,
      }],
      // Other programs, or an administrator, could approve a request for the name of another node.
      validations: [{
        expression: `object.spec.signerName == '${autoscalingSigner}'`,
        message: `the credential in hakube user-data is only for requests to ${autoscalingSigner}`,
        reason: "Forbidden",
      }],
    },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name },
    spec: { policyName: name, validationActions: ["Deny"] },
  },
  {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRoleBinding",
    metadata: { name },
    // This role of Kubernetes can create and read CertificateSigningRequests.
    roleRef: {
      apiGroup: "rbac.authorization.k8s.io",
      kind: "ClusterRole",
      name: "system:node-bootstrapper",
    },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: autoscalingUser }],
  },
];

/** Whether a node that is not in the definition has joined by itself. The masters accept only names with this prefix. */
export function hasJoinedItself({ autoscaling }: ClusterDefinition, nodeName: string): boolean {
  return autoscaling !== undefined && nodeName.startsWith(autoscaling.namePrefix);
}

/**
 * A machine that joins by itself. It replaces these placeholders in its script with its own name and addresses.
 * @param definition whose masters have as many addresses as this machine
 */
export function newWorker(
  { masters: [master], autoscaling, host }: ClusterDefinition,
): NodeDefinition {
  if (master === undefined) throw new Error("the definition has no master");
  const privateIPs = ["THIS_ADDRESS", "THIS_IPV6_ADDRESS"].slice(0, master.privateIPs.length);
  return {
    joinsItself: true,
    publicIP: master.publicIP,
    ssh: master.ssh,
    role: "worker",
    nodeName: "THIS_NODE",
    privateIP: "THIS_ADDRESS",
    privateIPs,
    packageManager: autoscaling?.packageManager ?? master.packageManager,
    ...(host && { host }),
    labels: {},
    taints: [],
    schedulable: true,
  };
}
