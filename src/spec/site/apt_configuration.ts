import type { ClusterDefinition, Mirror } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../node_paths.ts";
import { packageSources } from "../package_sources.ts";
import type { FileSpec } from "../spec.ts";
import { mirrorCAPath } from "./mirror_access.ts";
import { bypassesProxy, noProxy } from "./proxy.ts";

/**
 * apt's settings for the proxy, the hosts that need no proxy, and the CAs of mirrors (apt.conf(5),
 * apt-transport-https(1)). They are in a file so that they also apply when an administrator runs apt later.
 * @returns an empty list if no setting is needed
 */
export function aptConfiguration(definition: ClusterDefinition): FileSpec[] {
  const lines = [...proxyLines(definition), ...caLines(definition)];
  if (lines.length === 0) return [];
  const content = ["// Written by hakube.", ...lines, ""].join("\n");
  return [{ step: "packages", path: nodePaths.aptConfiguration, mode: "0644", content }];
}

function proxyLines(definition: ClusterDefinition): string[] {
  const { proxy } = definition;
  if (proxy === undefined) return [];
  return (["http", "https"] as const).flatMap((scheme) => {
    const url = proxy[scheme];
    if (url === undefined) return [];
    return [
      `Acquire::${scheme}::Proxy "${url}";`,
      ...directHosts(definition).map((host) => `Acquire::${scheme}::Proxy::${host} "DIRECT";`),
    ];
  });
}

/** apt only accepts host names and IPv4 addresses here, not domains or address ranges. */
function directHosts(definition: ClusterDefinition): string[] {
  const exceptions = noProxy(definition);
  const { kubernetes, containerd } = packageSources(definition, "apt");
  const hosts = [kubernetes.url, containerd.url].map((url) => new URL(url).hostname);
  const named = definition.proxy?.noProxy ?? [];
  return [...new Set([...hosts.filter((host) => bypassesProxy(host, exceptions)), ...named])]
    .filter((one) => !/^\.|[/:]/.test(one));
}

function caLines({ mirrors }: ClusterDefinition): string[] {
  const { kubernetesPackages, containerdPackages } = mirrors;
  const line = (name: string, mirror: Mirror | undefined) =>
    mirror?.ca === undefined ? [] : [
      `Acquire::https::CAInfo::${new URL(mirror.url).hostname} "${mirrorCAPath(name)}";`,
    ];
  return [
    ...line("kubernetesPackages", kubernetesPackages),
    ...line("containerdPackages", containerdPackages),
  ];
}
