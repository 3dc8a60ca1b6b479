import type { ClusterDefinition, Hook, Hooks, NodeDefinition } from "./cluster_definition.ts";
import { definitionDefaults } from "./definition_defaults.ts";
import type { DefinitionInput, NodeInput } from "./definition_schema.ts";
import { formatEndpoint } from "./endpoint.ts";

/**
 * Writes a definition with all its defaults, in the order of the reference. Checking the result gives the same cluster.
 * SSH settings without a fixed default are left out, because they can come from `~/.ssh/config`.
 */
export function writtenDefinition(definition: ClusterDefinition): DefinitionInput {
  const { masterLoadBalancerAddress: endpoint, input } = definition;
  return {
    definitionVersion: 1,
    clusterName: definition.clusterName,
    masters: writtenNodes(definition.masters, input.masters),
    workers: writtenNodes(definition.workers, input.workers),
    masterLoadBalancerAddress: formatEndpoint(endpoint),
    masterFQDNs: [...definition.masterFQDNs],
    loadBalancer: { ...definition.loadBalancer },
    kubernetesVersion: definition.kubernetesVersion,
    etcdVersion: definition.etcdVersion,
    containerdVersion: definition.containerdVersion,
    podNetworkCIDR: definition.podNetworkCIDR,
    podNetworkMTU: definition.podNetworkMTU,
    serviceCIDR: definition.serviceCIDR,
    dnsDomain: definition.dnsDomain,
    sshLoginUser: input.sshLoginUser,
    sshLoginKey: input.sshLoginKey,
    sshPort: input.sshPort,
    sshJumpHost: input.sshJumpHost,
    packageManager: input.packageManager ?? definitionDefaults.packageManager,
    encryptionAtRest: definition.encryptionAtRest,
    audit: definition.audit,
    snapshots: input.snapshots,
    autoscaling: input.autoscaling,
    etcdCACertExpiry: `${definition.etcdCACertExpiryHours}h`,
    etcdCACommonName: definition.etcdCACommonName,
    etcdClientCommonName: definition.etcdClientCommonName,
    etcdPKIDir: definition.etcdPKIDir,
    sshKeysDir: definition.sshKeysDir,
    scriptsDir: definition.scriptsDir,
    hooks: writtenHooks(definition.hooks),
    proxy: input.proxy,
    trustedCAs: input.trustedCAs ?? [],
    mirrors: input.mirrors ?? {},
    kubeadm: input.kubeadm ?? {},
    ignorePreflight: [...definition.ignorePreflight],
  };
}

function writtenHooks(hooks: Hooks): NonNullable<DefinitionInput["hooks"]> {
  const reference = (hook: Hook | undefined) => hook?.reference ?? null;
  return {
    preinstall: reference(hooks.preinstall),
    networkProvider: hooks.networkProvider.reference,
    cloudProvider: hooks.cloudProvider ?? null,
    cloudProviderConfig: hooks.cloudProviderConfig ?? null,
    cloudControllerManager: reference(hooks.cloudControllerManager),
    postinstall: reference(hooks.postinstall),
  };
}

function writtenNodes(
  nodes: readonly NodeDefinition[],
  inputs: readonly NodeInput[] = [],
): NodeInput[] {
  return nodes.map(({ role, publicIP, labels, taints, schedulable }, index) => ({
    ...inputs[index] as NodeInput,
    publicIP,
    labels: { ...labels },
    taints: taints.map(({ key, value, effect }) => ({ key, value, effect })),
    ...(role === "master" && { schedulable }),
  }));
}
