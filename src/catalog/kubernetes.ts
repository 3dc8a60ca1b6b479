/**
 * This folder has the versions, URLs, checksums and images of everything that nodes download. It is plain data, so that
 * one check can compare all of it with the public servers.
 */

import { publishedKubernetes } from "./published_packages.ts";

/** The registry of Kubernetes' own images. */
export const kubernetesRegistry = "registry.k8s.io";

/** The versions that belong to one Kubernetes minor release. */
export interface Release {
  /** For example `1.37`. */
  readonly minor: string;
  /** The newest patch release when this row was written, for example `1.37.2`. */
  readonly newestPatch: string;
  /** The version in the apiVersion of kubeadm's documents. */
  readonly kubeadmApi: "v1beta4";
  /** Default etcd version. Its checksum is in `etcd.ts`. */
  readonly etcd: string;
  /** Default containerd version of a new cluster that uses Docker's own repository. */
  readonly containerd: string;
  /**
   * The oldest containerd that supports this release and can read hakube's configuration (`version = 3`, which needs
   * containerd 2).
   */
  readonly minimumContainerd: string;
  /** Tag of the pause image, for example `3.10.2`. */
  readonly pause: string;
  /** Tag of kubeadm's CoreDNS image without the `v`, for example `1.14.6`. */
  readonly coreDNS: string;
  /** ISO date of the last patch release. */
  readonly endOfLife: string;
}

/**
 * Docker's last package of the line with long-term support (containerd, RELEASES.md). It lacks the later fixes of that
 * line. Both versions of containerd must be in `published_packages.ts`.
 */
export const longTermContainerd = "2.3.6";
/** The line for which Docker publishes fixes. containerd recommends it from Kubernetes 1.37. */
const currentContainerd = "2.4.2";
const etcd35 = "3.5.33";
const etcd36 = "3.6.14";
const kubeadmApi = "v1beta4";

/**
 * The supported releases, oldest first. `scripts/upstream/upstream.ts` finds new releases.
 *
 * Sources:
 * - newest patch, pause and CoreDNS: the Go module k8s.io/kubernetes, with kubeadm's `constants.go`. The row of 1.38
 *   comes from v1.38.0-rc.0.
 * - end of life: kubernetes.io/releases and kubernetes/website `data/releases/eol.yaml`. That of 1.38 follows from
 *   its planned day, 2026-12-16, and the usual 14 months of support.
 * - oldest containerd: containerd's `RELEASES.md`. It ends with 1.37, so later rows use the LTS line.
 * - etcd: the same minor release as kubeadm's default. From 1.37, kubeadm has 3.7, but accepts 3.6, and a new
 *   default would upgrade running clusters.
 */
export const releases: readonly Release[] = [
  {
    minor: "1.31",
    newestPatch: "1.31.14",
    kubeadmApi,
    etcd: etcd35,
    containerd: longTermContainerd,
    minimumContainerd: "2.0.0",
    pause: "3.10",
    coreDNS: "1.11.3",
    endOfLife: "2025-11-11",
  },
  {
    minor: "1.32",
    newestPatch: "1.32.13",
    kubeadmApi,
    etcd: etcd35,
    containerd: longTermContainerd,
    minimumContainerd: "2.0.1",
    pause: "3.10",
    coreDNS: "1.11.3",
    endOfLife: "2026-02-28",
  },
  {
    minor: "1.33",
    newestPatch: "1.33.13",
    kubeadmApi,
    etcd: etcd35,
    containerd: longTermContainerd,
    minimumContainerd: "2.0.4",
    pause: "3.10",
    coreDNS: "1.12.0",
    endOfLife: "2026-06-28",
  },
  {
    minor: "1.34",
    newestPatch: "1.34.11",
    kubeadmApi,
    etcd: etcd36,
    containerd: longTermContainerd,
    minimumContainerd: "2.0.6",
    pause: "3.10.1",
    coreDNS: "1.12.1",
    endOfLife: "2026-10-27",
  },
  {
    minor: "1.35",
    newestPatch: "1.35.12",
    kubeadmApi,
    etcd: etcd36,
    containerd: longTermContainerd,
    minimumContainerd: "2.1.5",
    pause: "3.10.1",
    coreDNS: "1.13.1",
    endOfLife: "2027-02-28",
  },
  {
    minor: "1.36",
    newestPatch: "1.36.8",
    kubeadmApi,
    etcd: etcd36,
    containerd: longTermContainerd,
    minimumContainerd: "2.2.0",
    pause: "3.10.2",
    coreDNS: "1.14.2",
    endOfLife: "2027-06-28",
  },
  {
    minor: "1.37",
    newestPatch: "1.37.3",
    kubeadmApi,
    etcd: etcd36,
    containerd: currentContainerd,
    minimumContainerd: "2.3.0",
    pause: "3.10.2",
    coreDNS: "1.14.6",
    endOfLife: "2027-10-28",
  },
  {
    minor: "1.38",
    newestPatch: "1.38.0",
    kubeadmApi,
    etcd: etcd36,
    containerd: currentContainerd,
    minimumContainerd: "2.3.0",
    pause: "3.10.2",
    coreDNS: "1.15.0",
    endOfLife: "2028-02-28",
  },
];

/** The newest Kubernetes version in the catalog. */
export const newestKubernetes = releases.at(-1)?.newestPatch ?? "";

/** What a new cluster gets: the newest version whose packages are known to be published. */
export const defaultKubernetes: string = releases.map(({ newestPatch }) => newestPatch)
  .findLast((version) => publishedKubernetes.versions.includes(version)) ?? "";
