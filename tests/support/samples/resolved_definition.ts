import { completeAddon } from "../../../src/definition/addons/complete_addon.ts";
import type {
  Addon,
  ClusterDefinition,
  NodeDefinition,
} from "../../../src/definition/cluster_definition.ts";
import { completeDefinition } from "../../../src/definition/complete_definition.ts";
import { definitionDeps } from "./definition_deps.ts";

/**
 * A valid definition with every default applied: three masters (`m0`, `m1`, `m2`), two workers
 * (`w0`, `w1`), no mirrors.
 * @param overrides top-level keys to replace
 */
export function resolvedDefinition(overrides: Partial<ClusterDefinition> = {}): ClusterDefinition {
  const input = {
    masters: [],
    masterLoadBalancerAddress: "10.88.0.9",
    kubernetesVersion: "1.37.2",
    etcdVersion: "3.6.14",
    containerdVersion: "2.3.7",
  };
  return {
    ...completeDefinition(input, definitionDeps()),
    clusterName: "lab",
    masterFQDNs: ["kube.example.com"],
    masters: [
      resolvedNode("master", "m0", "10.88.0.10"),
      resolvedNode("master", "m1", "10.88.0.11"),
      resolvedNode("master", "m2", "10.88.0.12"),
    ],
    workers: [
      resolvedNode("worker", "w0", "10.88.0.20"),
      resolvedNode("worker", "w1", "10.88.0.21"),
    ],
    hooks: {
      cloudProvider: undefined,
      cloudProviderConfig: undefined,
      preinstall: undefined,
      networkProvider: {
        reference: "flannel",
        source: "bundled",
        text: "kubectl apply --kustomize /etc/hakube/network\n",
      },
      cloudControllerManager: undefined,
      postinstall: undefined,
    },
    ...overrides,
  };
}

/**
 * A node with every default applied, for which a definition contains only the name and the private address.
 * @param overrides top-level keys to replace
 */
export function resolvedNode(
  role: NodeDefinition["role"],
  nodeName: string,
  privateIP: string,
  overrides: Partial<NodeDefinition> = {},
): NodeDefinition {
  return {
    role,
    nodeName,
    privateIP,
    privateIPs: [privateIP],
    publicIP: privateIP,
    packageManager: "apt",
    ssh: {
      host: privateIP,
      port: undefined,
      user: undefined,
      jumpHost: undefined,
      loginKey: undefined,
      hostKey: undefined,
    },
    labels: {},
    taints: [],
    schedulable: false,
    ...overrides,
  };
}

/**
 * An add-on with every default applied: the chart `web` from a URL.
 * @param overrides top-level keys to replace
 */
export function resolvedAddon(overrides: Partial<Addon> = {}): Addon {
  const chart = { url: "https://charts.example/web-1.2.3.tgz", sha256: "ab".repeat(32) };
  return { ...completeAddon({ name: "web", chart }, definitionDeps()), ...overrides };
}
