import { kubernetesRegistry, type Release } from "../catalog/kubernetes.ts";
import type { JsonObject } from "../definition/cluster_definition.ts";
import { nodeAccess } from "./node_settings.ts";

/** The namespace in which `hakube verify` creates its pods. It is deleted at the end. */
export const verifyNamespace = "hakube-verify";

/** The port of the Service and its pods. */
export const verifyPort = 8080;

/** Number of bytes that each pod sends: far more than fits into one packet on any network. */
export const verifyBytes = 65_536;

const labels = { app: "hakube-verify" };

/**
 * The objects that `hakube verify` creates: one pod per node that sends bytes to every client, and a Service for them.
 *
 * The pods use only the pause image, which every node already has because every pod needs it. They run programs from
 * the node's own `/usr`, mounted read-only. So nothing is downloaded, and an air-gapped site needs no additional image.
 */
export function verifyDocuments({ pause }: Release): JsonObject[] {
  return [
    verifyNamespaceDocument,
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: verifyNamespace, namespace: verifyNamespace },
      spec: {
        selector: labels,
        ports: [{ port: verifyPort }],
        // In a dual-stack cluster, the Service has an address of each family.
        ipFamilyPolicy: "PreferDualStack",
      },
    },
    ...Object.keys(loaders).map((architecture) => daemonSet(architecture, pause)),
  ];
}

/** The namespace, which is created first. */
export const verifyNamespaceDocument: JsonObject = {
  apiVersion: "v1",
  kind: "Namespace",
  metadata: {
    name: verifyNamespace,
    labels: {
      "app.kubernetes.io/managed-by": "hakube",
      // Where Pod Security is enforced, only privileged pods may mount directories of a node.
      "pod-security.kubernetes.io/enforce": "privileged",
    },
  },
};

/** The node's directory to mount as `/lib64`, where programs expect the loader. arm64 has no `/lib64`. */
const loaders: Readonly<Record<string, string>> = { amd64: "/usr/lib64", arm64: "/usr/lib" };

function daemonSet(architecture: string, pause: string): JsonObject {
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name: `${verifyNamespace}-${architecture}`, namespace: verifyNamespace },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          nodeSelector: { "kubernetes.io/arch": architecture, "kubernetes.io/os": "linux" },
          // Run on masters and cordoned nodes as well.
          tolerations: [{ operator: "Exists" }],
          terminationGracePeriodSeconds: 0,
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          securityContext: {
            ...nodeAccess,
            runAsUser: 65_534,
            runAsGroup: 65_534,
            runAsNonRoot: true,
            seccompProfile: { type: "RuntimeDefault" },
          },
          containers: [container(pause)],
          volumes: [
            { name: "usr", hostPath: { path: "/usr" } },
            { name: "lib", hostPath: { path: "/usr/lib" } },
            { name: "lib64", hostPath: { path: loaders[architecture] ?? "/usr/lib" } },
          ],
        },
      },
    },
  };
}

function container(pause: string): JsonObject {
  const mount = (name: string) => ({ name, mountPath: `/${name}`, readOnly: true });
  return {
    name: "server",
    image: `${kubernetesRegistry}/pause:${pause}`,
    imagePullPolicy: "IfNotPresent",
    // systemd-socket-activate starts a program for each connection: here it sends the first bytes of a large file.
    command: [
      "/usr/bin/systemd-socket-activate",
      "--accept",
      "--inetd",
      `--listen=${verifyPort}`,
      "/usr/bin/head",
      `--bytes=${verifyBytes}`,
      "/usr/bin/bash",
    ],
    readinessProbe: { tcpSocket: { port: verifyPort }, periodSeconds: 1 },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
    },
    volumeMounts: ["usr", "lib", "lib64"].map(mount),
  };
}
