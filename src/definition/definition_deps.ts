import type { ChartFiles, ClusterDefinition, ManifestFiles } from "./cluster_definition.ts";
import type { FindingAt } from "./finding.ts";
import type { HookKind } from "./hook_references.ts";
import type { KnownReleases } from "./known_releases.ts";
import type { ChartContents } from "./addons/chart_contents.ts";

/** Everything outside the definition that it is checked against. */
export interface DefinitionDeps {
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
  /** Whether the command would make masters start to encrypt their snapshots for an example key. */
  readonly addsExampleRecipient?: boolean;
  /** Whether to read the manifests and charts of add-ons as kubectl and Helm would. A large one takes seconds. */
  readonly examinesAddons: boolean;
  /** Checks the result of merging the settings below `kubeadm` into hakube's own. */
  checkMergedSettings(definition: ClusterDefinition): FindingAt[];
  /** Names of the hooks that come with hakube. */
  readonly bundledHooks: Readonly<Record<HookKind, readonly string[]>>;
  /** The pod networks that come with hakube, by name. `none` is not included. */
  readonly networks: Readonly<Record<string, KnownNetwork>>;
  /** Names of the checks of `hakube preflight`. */
  readonly preflightChecks: readonly string[];
  /**
   * Returns the text of a hook that `fileReferences` listed.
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
  /** Returns a chart that `chartReferences` listed. */
  localChart(reference: string): LocalChart;
  /** Returns a manifest that `manifestReferences` listed; undefined if it is no directory. */
  manifestDirectory(reference: string): ManifestDirectory | undefined;
  /** Whether a hook or another file has no text because it is too large to read. */
  isTooLarge(reference: string): boolean;
  /**
   * Returns true if a file that `secretFileReferences` listed exists. Its content is not read.
   * Files in `~/` are not checked and count as existing.
   */
  hasSecretFile(reference: string): boolean;
  /** Returns the path of a file on this machine. Paths in `~/` are returned as they are. */
  localPath(reference: string): string;
}

/** A chart on this machine. It has neither field if it does not exist. */
export interface LocalChart {
  readonly files?: ChartFiles;
  /** Why hakube does not read it: the end of the sentence `chart "x" ...`. */
  readonly problem?: string;
  readonly hint?: string;
  /** Only with {@link DefinitionDeps.examinesAddons}. */
  readonly contents?: ChartContents;
}

/** A directory with manifests on this machine. It has either its content or a problem. */
export interface ManifestDirectory {
  readonly content?: ManifestFiles;
  /** The files of a kustomization that have objects. */
  readonly resources?: readonly string[];
  /** What kubectl does not read in it, although it looks like manifests. A directory ends with a slash. */
  readonly skipped?: readonly string[];
  /** The end of the sentence `manifest "x" ...`. */
  readonly problem?: string;
  readonly hint?: string | undefined;
}

/** `nestedValues`: `values` is a document, and not a list of environment variables. */
export type NetworkFeature = "networkPolicies" | "encryption" | "replaceKubeProxy" | "nestedValues";

/** A pod network that comes with hakube. */
export interface KnownNetwork {
  /** Whether a cluster of hakube has run with it. */
  readonly isTested: boolean;
  /** Registries that host its images. */
  readonly registries: readonly string[];
  /** Number of pod addresses per node; undefined if there is no such limit. */
  readonly podsPerNode: number | undefined;
  /** The versions whose checksums hakube knows, newest first. */
  readonly versions: readonly string[];
  /** The keys of `podNetwork` that only some networks have. */
  readonly features: readonly NetworkFeature[];
  /** Paths in `podNetwork.values` that hakube controls, and what to do instead. */
  readonly reservedValues: Readonly<Record<string, string>>;
  /** Returns the release for a Kubernetes version, and the minor versions it is tested with, if known. */
  release(kubernetesVersion: string, version?: string): {
    readonly version: string;
    readonly kubernetes: readonly string[];
  };
}
