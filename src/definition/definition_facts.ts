import type { ClusterDefinition } from "./cluster_definition.ts";
import type { Finding } from "./finding.ts";
import type { HookKind } from "./hook_references.ts";

/** Everything outside the definition that it is checked against. */
export interface DefinitionFacts {
  readonly releases: KnownReleases;
  /** ISO date, for example `2026-11-23`. */
  readonly today: string;
  /** `--allow-two-masters`: report two masters as a warning instead of an error. */
  readonly allowTwoMasters: boolean;
  /**
   * Whether the command creates or changes the settings of a cluster. If not, harmful settings below `kubeadm` are only
   * warnings: a running cluster that has them still needs backups, restores and new certificates.
   */
  readonly changesSettings: boolean;
  /** Checks the result of merging the settings below `kubeadm` into hakube's own. */
  checkMergedSettings(definition: ClusterDefinition): Finding[];
  /** Names of the hooks that come with hakube. */
  readonly bundledHooks: Readonly<Record<HookKind, readonly string[]>>;
  /** The pod networks that come with hakube, by name. `none` is not included. */
  readonly networks: Readonly<Record<string, KnownNetwork>>;
  /** Names of the checks of `hakube preflight`. */
  readonly preflightChecks: readonly string[];
  /**
   * Returns the text of a hook that `hookReferences` listed with a path.
   * @param reference as written in the definition
   * @returns undefined if there is no such file
   */
  hookText(reference: string): string | undefined;
  /**
   * Returns the text of a file that `fileReferences` listed.
   * @param reference as written in the definition
   * @returns undefined if there is no such file
   */
  fileText(reference: string): string | undefined;
  /**
   * Returns true if a file that `secretFileReferences` listed exists. Its content is not read.
   * Files in `~/` are not checked and count as existing.
   */
  hasSecretFile(reference: string): boolean;
  /** Returns the path of a file on this machine. Paths in `~/` are returned as they are. */
  localPath(reference: string): string;
}

/** A pod network that comes with hakube. */
export interface KnownNetwork {
  /** Whether a cluster of hakube has run with it. */
  readonly isTested: boolean;
  /** Registries that host its images. */
  readonly registries: readonly string[];
  /** Number of pod addresses per node; undefined if there is no such limit. */
  readonly podsPerNode: number | undefined;
  /** Returns the release for a Kubernetes version, and the minor versions it is tested with, if known. */
  release(kubernetesVersion: string): {
    readonly version: string;
    readonly kubernetes: readonly string[];
  };
}

/** The part of the release catalog that is needed to check a definition. */
export interface KnownReleases {
  /** The newest version of Kubernetes, for example `1.37.2`. */
  readonly newest: string;
  /** For a definition without a version: the newest, or the one that its cluster has. */
  readonly defaultVersion: string;
  /** All minor versions that can be installed, oldest first. */
  readonly minors: readonly string[];
  /** @returns undefined for a minor version that is not in the catalog */
  release(minor: string): KnownRelease | undefined;
  /** Returns true if the catalog has the SHA-256 of this etcd version's archives. */
  hasEtcdSha256(version: string): boolean;
}

/** A minor version of Kubernetes. */
export interface KnownRelease {
  /** For example `1.37.2`. */
  readonly newestPatch: string;
  /** Default version of etcd. */
  readonly etcd: string;
  /** Default version of containerd. */
  readonly containerd: string;
  /** Oldest version of containerd that it supports. */
  readonly minimumContainerd: string;
  /** ISO date. */
  readonly endOfLife: string;
}
