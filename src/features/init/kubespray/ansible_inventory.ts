import { listNames } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import type { Finding } from "../../../finding.ts";
import type { ImportedCluster } from "../imported_cluster.ts";
import { assertNodeCount } from "../input_limits.ts";
import { clusterSettings, jumpHostSetting } from "./cluster_settings.ts";
import {
  conflictWarnings,
  hostDifferences,
  missingGroupWarning,
  networkDifference,
  rejectionWarnings,
  settingDifferences,
} from "./differences.ts";
import { Inventory } from "./inventory.ts";
import { type ClusterHosts, nodeSettings, parseNode, type Stack } from "./inventory_nodes.ts";
import { describeUnused } from "./unused_variables.ts";

/**
 * Reads the output of `ansible-inventory --list` for an inventory of Kubespray
 * (https://github.com/kubernetes-sigs/kubespray/blob/master/docs/ansible/inventory.md).
 * @param source name of the file, for messages
 * @param givenKeys the keys of the definition that options set
 * @throws UsageError
 */
export function importInventory(
  text: string,
  source: string,
  givenKeys: ReadonlySet<string>,
): ImportedCluster {
  const inventory = new Inventory(text, source);
  const hosts = findHosts(inventory, source);
  const { master, masters, nodes } = hosts;
  const { stack, stackWarnings } = findStack(inventory, hosts);
  // These come first, so that all variables that were read until then are those of the whole cluster.
  const ofCluster = clusterSettings({ inventory, master, stack, givenKeys });
  const network = networkDifference(inventory, master);
  const differences = settingDifferences(inventory, master);
  const conflicts = conflictWarnings(inventory, hosts, [...inventory.read]);

  const runsPods = new Set(inventory.hostsIn("kube_node"));
  const node = (host: string) => parseNode(host, inventory, stack, source);
  const draft = {
    // In Kubespray, a host in both groups is a master that also runs pods.
    masters: masters.map((host) => ({
      ...node(host),
      ...(runsPods.has(host) && { schedulable: true }),
    })),
    workers: nodes.slice(masters.length).map(node),
  };
  const settings = [
    ...nodeSettings(inventory, nodes),
    ...ofCluster,
    ...jumpHostSetting(inventory, master),
  ];
  const ofHosts = hostDifferences(inventory, hosts);
  const rest = describeUnused(inventory, nodes);
  const warnings = [
    ...missingGroupWarning(inventory, hosts),
    ...rejectionWarnings(inventory, settings),
    ...stackWarnings,
    ...conflicts,
    ...ofHosts,
    ...(givenKeys.has("hooks.networkProvider") ? [] : network),
    ...differences,
    ...rest.warnings,
  ];
  return { draft, origins: [], settings, warnings, unused: rest.unused };
}

function findHosts(inventory: Inventory, source: string): ClusterHosts {
  const masters = inventory.hostsIn("kube_control_plane", "kube_controlplane", "kube_master");
  const [master] = masters;
  if (master === undefined) {
    const groups = listNames(inventory.groups.filter((name) => name !== "all"), 20);
    throw new UsageError(`${source} has no hosts in the group kube_control_plane`, [
      groups === ""
        ? "ansible-inventory found no groups; check its warnings, and the path after -i"
        : `hakube reads the inventories of Kubespray; this one has the groups ${groups}`,
    ]);
  }
  const nodes = [...new Set([...masters, ...inventory.hostsIn("kube_node")])];
  assertNodeCount(nodes.length, source);
  return { master, masters, nodes };
}

/** Kubespray asks each machine for the IPv6 address that the inventory lacks. An import contacts no machine. */
function findStack(
  inventory: Inventory,
  { master, nodes }: ClusterHosts,
): { readonly stack: Stack; readonly stackWarnings: readonly Finding[] } {
  const names = ["ipv6_stack", "enable_dual_stack_networks"];
  if (!inventory.flag(master, ...names)) return { stack: "ipv4", stackWarnings: [] };
  if (inventory.flag(master, "ipv4_stack") === false) return { stack: "ipv6", stackWarnings: [] };
  const without = nodes.filter((host) =>
    inventory.setVariables([host], ["ip6", "access_ip6"]).length === 0
  );
  if (without.length === 0) return { stack: "dual", stackWarnings: [] };
  const [name] = inventory.setVariables([master], names);
  return {
    stack: "ipv4",
    stackWarnings: [{
      message: `${name} not used: these hosts have no variable ip6: ${listNames(without, 5)}`,
      hint: "add the IPv6 address of each node, and run ansible-inventory again",
    }],
  };
}
