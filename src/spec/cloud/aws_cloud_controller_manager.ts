import { awsReleases, awsRepository } from "../../catalog/aws.ts";
import type { ClusterDefinition, JsonObject } from "../../definition/cluster_definition.ts";
import { minorVersion } from "../../definition/version.ts";
import { proxyEnvironment } from "../site/proxy.ts";

const namespace = "kube-system";
const name = "aws-cloud-controller-manager";
const account = "cloud-controller-manager";
const role = "system:cloud-controller-manager";

/**
 * The objects for the AWS cloud-controller-manager. It runs on each master, and one instance is the leader. They are
 * based on `examples/existing-cluster` and the chart in kubernetes/cloud-provider-aws v1.37.1.
 * @throws Error if there is no release for this Kubernetes version
 */
export function awsCloudControllerManager(definition: ClusterDefinition): JsonObject[] {
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: account, namespace } },
    clusterRole,
    binding("ClusterRoleBinding", { name: role }, { kind: "ClusterRole", name: role }),
    binding(
      "RoleBinding",
      { name: "cloud-controller-manager:apiserver-authentication-reader", namespace },
      { kind: "Role", name: "extension-apiserver-authentication-reader" },
    ),
    daemonSet(definition),
  ];
}

function daemonSet(definition: ClusterDefinition): JsonObject {
  const labels = { "k8s-app": name };
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace, labels },
    spec: {
      selector: { matchLabels: labels },
      updateStrategy: { type: "RollingUpdate" },
      template: { metadata: { labels }, spec: podSpec(definition) },
    },
  };
}

function podSpec(definition: ClusterDefinition): JsonObject {
  const hasConfig = definition.hooks.cloudProviderConfig !== undefined;
  const mount = { name: "cloud-config", mountPath: "/etc/cloud", readOnly: true };
  const volume = { name: "cloud-config", secret: { secretName: cloudConfigSecret.name } };
  return {
    nodeSelector: { "node-role.kubernetes.io/control-plane": "" },
    tolerations: [
      // The cloud-controller-manager removes this taint.
      { key: "node.cloudprovider.kubernetes.io/uninitialized", value: "true" },
      { key: "node-role.kubernetes.io/control-plane", operator: "Exists" },
      { key: "node.kubernetes.io/not-ready", operator: "Exists" },
    ].map((toleration) => ({ ...toleration, effect: "NoSchedule" })),
    serviceAccountName: account,
    priorityClassName: "system-cluster-critical",
    // The pod network may need this pod in order to start, and the cluster's DNS always does.
    hostNetwork: true,
    dnsPolicy: "Default",
    containers: [{
      name,
      image: awsImage(definition),
      args: [
        "--v=2",
        "--cloud-provider=aws",
        // The pod network manages its own routes.
        "--configure-cloud-routes=false",
        ...(hasConfig ? [`--cloud-config=/etc/cloud/${cloudConfigSecret.key}`] : []),
      ],
      ...environment(definition),
      resources: { requests: { cpu: "200m" } },
      ...(hasConfig ? { volumeMounts: [mount] } : {}),
    }],
    ...(hasConfig ? { volumes: [volume] } : {}),
  };
}

/** The AWS API is reached through the site's proxy; the metadata service is one of the exceptions. */
function environment(definition: ClusterDefinition): JsonObject {
  const variables = proxyEnvironment(definition)
    .map(([key, value]) => ({ name: key.toUpperCase(), value }));
  return variables.length > 0 ? { env: variables } : {};
}

/** The version that the cluster has, or will get. No operation changes it afterwards. */
export function installedAwsVersion(
  { kubernetesVersion, keptVersions }: ClusterDefinition,
): string {
  return keptVersions?.[name] ?? defaultVersion(kubernetesVersion);
}

/** The image that runs, and the one that hakube installs if the DaemonSet is missing. Usually they are the same. */
export function awsImages(definition: ClusterDefinition): string[] {
  return [
    ...new Set([`${awsRepository}:v${installedAwsVersion(definition)}`, awsImage(definition)]),
  ];
}

/** It may be one minor release older than the API server (Kubernetes, "Version Skew Policy"). */
function awsImage(definition: ClusterDefinition): string {
  const { kubernetesVersion } = definition;
  const installed = installedAwsVersion(definition);
  const minor = (version: string): number => Number(version.split(".")[1]);
  const isSupported = minor(kubernetesVersion) - minor(installed) <= 1;
  return `${awsRepository}:v${isSupported ? installed : defaultVersion(kubernetesVersion)}`;
}

function defaultVersion(kubernetesVersion: string): string {
  const release = awsReleases[minorVersion(kubernetesVersion)];
  if (release !== undefined) return release;
  throw new Error(`no AWS cloud-controller-manager for Kubernetes ${kubernetesVersion}`);
}

const clusterRole: JsonObject = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRole",
  metadata: { name: role },
  rules: [
    rule("", ["events"], ["create", "patch", "update"]),
    rule("", ["nodes"], ["*"]),
    rule("", ["nodes/status"], ["patch"]),
    rule("", ["services", "services/status"], ["list", "patch", "update", "watch"]),
    rule("", ["serviceaccounts", "serviceaccounts/token"], ["create"]),
    rule("", ["persistentvolumes"], ["get", "list", "update", "watch"]),
    rule("", ["endpoints"], ["create", "get", "list", "watch", "update"]),
    rule("coordination.k8s.io", ["leases"], ["create", "get", "list", "watch", "update"]),
    rule("authentication.k8s.io", ["tokenreviews"], ["create"]),
    rule("authorization.k8s.io", ["subjectaccessreviews"], ["create"]),
  ],
};

function rule(group: string, resources: string[], verbs: string[]): JsonObject {
  return { apiGroups: [group], resources, verbs };
}

function binding(kind: string, metadata: JsonObject, roleRef: JsonObject): JsonObject {
  return {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind,
    metadata,
    roleRef: { apiGroup: "rbac.authorization.k8s.io", ...roleRef },
    subjects: [{ kind: "ServiceAccount", name: account, namespace }],
  };
}

/** The Secret in kube-system that holds `cloudProviderConfig`, and the key in it. */
export const cloudConfigSecret = { name: "cloud-config", key: "cloud.conf" } as const;
