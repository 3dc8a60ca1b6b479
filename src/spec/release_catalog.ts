import { etcdSha256 } from "../catalog/etcd.ts";
import {
  defaultKubernetes,
  longTermContainerd,
  newestKubernetes,
  type Release,
  releases,
} from "../catalog/kubernetes.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";
import type { KnownReleases } from "../definition/known_releases.ts";
import { minorVersion } from "../definition/version.ts";

/**
 * Finds the catalog's row for a Kubernetes version.
 * @param version with or without the patch number, without a `v`: `1.37.2`, `1.37`
 */
export function findRelease(version: string): Release | undefined {
  return releases.find(({ minor }) => minor === minorVersion(version));
}

/** The catalog in the form that the checks of a definition need. */
export const releaseCatalog: KnownReleases = {
  newest: newestKubernetes,
  recommended: defaultKubernetes,
  defaultVersion: defaultKubernetes,
  minors: releases.map((release) => release.minor),
  release: findRelease,
  hasEtcdSha256: (version) => Object.hasOwn(etcdSha256, version),
};

/** A mirror or a pack may have no other containerd than the one that every release of hakube has chosen for it. */
export const catalogForCopies: KnownReleases = {
  ...releaseCatalog,
  release: (minor) => {
    const release = findRelease(minor);
    return release && { ...release, containerd: longTermContainerd };
  },
};

/** Whether the nodes get containerd from a mirror or a pack. @param input a definition as it is written */
export function usesCopiedPackages(input: unknown): boolean {
  return Boolean(valueAt(input, ["pack"]) ?? valueAt(input, ["mirrors", "containerdPackages"]));
}

/** Finds the row for the Kubernetes of a definition. @throws Error if there is none */
export function getRelease({ kubernetesVersion }: ClusterDefinition): Release {
  const release = findRelease(kubernetesVersion);
  if (release !== undefined) return release;
  throw new Error(`Kubernetes ${kubernetesVersion} is not in the release catalog`);
}
