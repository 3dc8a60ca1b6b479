import { etcdSha256 } from "../catalog/etcd.ts";
import {
  defaultKubernetes,
  newestKubernetes,
  type Release,
  releases,
} from "../catalog/kubernetes.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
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

/** Finds the row for the Kubernetes of a definition. @throws Error if there is none */
export function getRelease({ kubernetesVersion }: ClusterDefinition): Release {
  const release = findRelease(kubernetesVersion);
  if (release !== undefined) return release;
  throw new Error(`Kubernetes ${kubernetesVersion} is not in the release catalog`);
}
