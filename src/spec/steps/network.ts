import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { helmValues } from "../helm.ts";
import { directRouteFiles, hasDirectRoutes } from "../network/direct_routes.ts";
import { earlierNetworkFiles, helmDownload, networkFile } from "../network/network_downloads.ts";
import { networkFiles } from "../network/network_files.ts";
import { findNetworkProvider, hasNetwork } from "../network/network_providers.ts";
import { nodePaths } from "../node_paths.ts";
import { curlOptions } from "../site/mirror_access.ts";
import type { ValueGroup } from "../value_group.ts";
import { fileSpec, type NodeStep } from "./node_step.ts";

export const network: NodeStep = {
  name: "network",
  does: "Installs the pod network, once for the whole cluster.",
  decides: "The first master to reach this step installs it, under a lock in etcd.",
  appliesTo: hasNetwork,
  code: { seconds: 300, probe: "network_is_applied", action: "apply_network" },
  library: (definition) => [
    `steps/network steps/network_${findNetworkProvider(definition) ? "bundled" : "hook"}`,
    helmDownload(definition) !== undefined && "shared/helm",
  ],
  // A script of the user brings its own manifests.
  sharedFiles: (definition) =>
    Object.entries(networkFiles(definition))
      .map(([name, text]) => fileSpec("network", `${nodePaths.network}/${name}`, text)),
  sharedValues: networkValues,
  otherPaths: [`${nodePaths.network}/`],
};

export const routes: NodeStep = {
  name: "routes",
  does: "Starts hakube-routes. It puts the direct routes to the pods of other nodes back if they " +
    "vanish, for example when systemd-networkd restarts.",
  appliesTo: hasDirectRoutes,
  code: { seconds: 60, probe: "routes_are_kept", action: "keep_routes" },
  library: ["steps/routes services/routes"],
  sharedFiles: directRouteFiles,
  services: [{
    name: "hakube-routes",
    reads: [nodePaths.routesScript],
    script: { path: nodePaths.routesScript, from: "services/routes.sh" },
  }],
};

function networkValues(definition: ClusterDefinition): ValueGroup[] {
  // lib/sessions/state/settings.sh finds the pod network of a master by these two lines.
  const comment = [
    "network: the pod network",
    `Provider: ${definition.hooks.networkProvider.reference}`,
  ];
  const provider = findNetworkProvider(definition);
  const file = networkFile(definition);
  if (provider === undefined || file === undefined) return [{ comment, values: {} }];
  const helm = helmDownload(definition);
  const values = {
    network_url: file.url,
    network_sha256: [file, ...earlierNetworkFiles(definition)].map(({ sha256 }) => sha256),
    network_curl: curlOptions(definition, `manifests-${provider.name}`),
    network_file: provider.file,
    network_namespace: provider.namespace,
    network_workloads: provider.workloads,
    network_policy: provider.policy?.name ?? "",
    network_policy_file: provider.policy?.file ?? "",
    network_proof: provider.expectedText(definition),
    ...(helm && helmValues(definition, helm)),
  };
  return [{ comment, values }];
}
