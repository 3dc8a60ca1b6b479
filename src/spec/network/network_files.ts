import { createHash } from "node:crypto";
import type {
  ClusterDefinition,
  JsonObject,
  PodNetwork,
} from "../../definition/cluster_definition.ts";
import { formatEndpoint } from "../../definition/endpoint.ts";
import { toYaml } from "../yaml_documents.ts";
import { networkFile } from "./network_downloads.ts";
import { findNetworkProvider, knownRelease } from "./network_providers.ts";

/** The ConfigMap in `kube-system` with the {@link NetworkSettings}. It is applied together with the network. */
export const settingsConfigMap = "hakube-network";

/** Objects of the network have this label, with the {@link networkRevision}. So pods restart for a changed ConfigMap. */
export const revisionLabel = "hakube/network";

/** What the definition decides about its pod network. It has `sha256` only for a file that hakube does not know. */
export type NetworkSettings = PodNetwork & {
  /** Without kube-proxy, the network cannot reach the API through its Service. */
  readonly apiAddress?: string;
};

/** @returns undefined if the definition leaves the network as it was installed */
export function networkSettings(definition: ClusterDefinition): NetworkSettings | undefined {
  const provider = findNetworkProvider(definition);
  const file = networkFile(definition);
  if (!definition.podNetwork || !provider || !file) return undefined;
  const { sha256: _, ...settings } = definition.podNetwork;
  const isReleased = knownRelease(provider, definition)?.sha256 === file.sha256;
  return {
    ...settings,
    ...(!isReleased && { sha256: file.sha256 }),
    ...(settings.replaceKubeProxy &&
      { apiAddress: formatEndpoint(definition.masterLoadBalancerAddress) }),
  };
}

/** Differs for other settings. @returns an empty text without settings */
export function networkRevision(definition: ClusterDefinition): string {
  const settings = networkSettings(definition);
  if (settings === undefined) return "";
  return `r${createHash("sha256").update(JSON.stringify(settings)).digest("hex").slice(0, 12)}`;
}

/** hakube's own files by name: a kustomization that adapts the manifest to the cluster, and what it needs. */
export function networkFiles(definition: ClusterDefinition): Record<string, string> {
  const customization = findNetworkProvider(definition)?.customize(definition);
  if (customization === undefined) return {};
  const { manifest, patches, values } = customization;
  const settings = networkSettings(definition);
  const objects = {
    ...customization.objects,
    ...(settings && { "settings.yaml": [settingsDocument(settings)] }),
  };
  const pairs = { [revisionLabel]: networkRevision(definition) };
  return {
    ...(values && { "values.yaml": toYaml([values]) }),
    "kustomization.yaml": toYaml([{
      apiVersion: "kustomize.config.k8s.io/v1beta1",
      kind: "Kustomization",
      resources: [manifest, ...Object.keys(objects)],
      ...(settings && { labels: [{ pairs, includeTemplates: true }] }),
      ...(patches.length > 0 && { patches }),
    }]),
    ...Object.fromEntries(Object.entries(objects).map(([name, all]) => [name, toYaml(all)])),
  };
}

function settingsDocument(settings: NetworkSettings): JsonObject {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: settingsConfigMap, namespace: "kube-system" },
    data: { settings: JSON.stringify(settings) },
  };
}
