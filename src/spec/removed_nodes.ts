import type { JsonObject } from "../definition/cluster_definition.ts";

const name = "hakube-removed-nodes";
const namespace = "kube-system";

/** The message for a kubelet whose node was removed. It appears in the log of the kubelet. */
export const removedNodeMessage =
  "this node was removed from the cluster with hakube reset; to add it again, run hakube install";

/**
 * Keeps removed nodes out of the cluster. Kubernetes cannot revoke the certificate of a kubelet. Without this policy, a
 * removed machine could register again, renew its certificate and receive pods with their Secrets.
 *
 * The keys of the ConfigMap are the names of the removed nodes. `kubectl apply` keeps them, because this document has
 * no `data`.
 */
export const removedNodesPolicy: readonly JsonObject[] = [
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace } },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name },
    spec: {
      paramKind: { apiVersion: "v1", kind: "ConfigMap" },
      matchConstraints: {
        resourceRules: [
          creationOf("", "nodes"),
          creationOf("certificates.k8s.io", "certificatesigningrequests"),
        ],
      },
      validations: [{
        expression: "!has(params.data) || " +
          "!params.data.exists(name, request.userInfo.username == 'system:node:' + name)",
        message: removedNodeMessage,
        reason: "Forbidden",
      }],
    },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name },
    spec: {
      policyName: name,
      validationActions: ["Deny"],
      paramRef: { name, namespace, parameterNotFoundAction: "Allow" },
    },
  },
];

function creationOf(apiGroup: string, resource: string): JsonObject {
  return {
    apiGroups: [apiGroup],
    apiVersions: ["*"],
    operations: ["CREATE"],
    resources: [resource],
  };
}
