import type { ClusterDefinition, JsonObject } from "../../definition/cluster_definition.ts";
import type { ArchiveSha256 } from "../package_sources.ts";
import { toYaml } from "../yaml_documents.ts";

/** A pod network that is bundled with hakube. */
export interface NetworkProvider {
  /** As in `hooks.networkProvider` and `mirrors.manifests`. */
  readonly name: string;
  /** Newest first. */
  readonly releases: readonly [NetworkRelease, ...NetworkRelease[]];
  /** Releases that an earlier hakube used, and that the patches still fit. A site's mirror may have one of them. */
  readonly earlierReleases?: readonly Pick<NetworkRelease, "sha256" | "images">[];
  /** The file's name on the nodes. */
  readonly file: string;
  /** Renders the file if it is a chart; undefined if it is a manifest. */
  readonly helm: HelmRelease | undefined;
  /** The registries of its images. */
  readonly registries: readonly string[];
  /** Ports that must be open between all nodes. */
  readonly ports: readonly NetworkPort[];
  /** Ports that must be free on every node, but that other nodes do not connect to. */
  readonly localPorts?: readonly NetworkPort[];
  readonly kernelModules: readonly string[];
  /** Names of the files that it writes to `/etc/cni/net.d`. */
  readonly cniFiles: readonly string[];
  /** Maximum number of pod addresses per node; undefined if nodes get more when they need them. */
  readonly podsPerNode: number | undefined;
  readonly namespace: string;
  /** As `daemonset/NAME`. The network counts as applied when all of them exist. */
  readonly workloads: readonly string[];
  /** One of hakube's own files, with an admission policy. A network that lacks the policy gets it, and stays as it is. */
  readonly policy?: { readonly file: string; readonly name: string };
  /** hakube's own files by name: a kustomization that adapts the manifest to the cluster, and the values of a chart. */
  files(definition: ClusterDefinition): Readonly<Record<string, string>>;
  /** Text that the applied manifest must contain; it shows that the manifest is for this cluster. */
  expectedText(definition: ClusterDefinition): string;
}

/** The size of the headers that VXLAN adds to each packet, in bytes. */
export const vxlanOverhead = 50;

export interface NetworkRelease {
  readonly version: string;
  readonly url: string;
  /** SHA-256 of the file, in lower-case hex. */
  readonly sha256: string;
  /** Kubernetes minor releases that the project tests it with; empty if unknown. */
  readonly kubernetes: readonly string[];
  /** Images that nodes pull, including the registry. */
  readonly images: readonly string[];
}

export interface NetworkPort {
  /** As `udp/8472`. */
  readonly port: string;
  /** The process that listens on it, shortened to 15 characters by the kernel; empty if it is the kernel itself. */
  readonly process: string;
}

/** For the archive `helm-vVERSION-linux-ARCHITECTURE.tar.gz`. */
export interface HelmRelease {
  readonly version: string;
  readonly sha256: ArchiveSha256;
}

/**
 * A kustomization that patches a manifest in the same directory, for `kubectl kustomize`.
 * @param patches as in a kustomization; kustomize fails if the manifest lacks the object of a patch
 * @param others files with more objects
 */
export function kustomization(
  manifest: string,
  patches: readonly JsonObject[],
  ...others: readonly string[]
): string {
  return toYaml([{
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    resources: [manifest, ...others],
    ...(patches.length > 0 ? { patches } : {}),
  }]);
}
