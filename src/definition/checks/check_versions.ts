import { type DefinitionDraft, isInvalid } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import type { KnownRelease } from "../known_releases.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { quote } from "../../text.ts";
import { compareVersions, minorVersion } from "../version.ts";

/**
 * The oldest external etcd that kubeadm 1.32 and later accepts (cmd/kubeadm/app/constants/constants.go).
 * Older patch releases also lack fixes that a cluster of several members needs.
 */
export const oldestEtcd = "3.5.24";

/** The first release in the package repository that is still online. */
const oldestPackaged = "1.24.0";

/** The first fixed versions for CVE-2018-1002105, which lets anyone become cluster admin. */
const firstFixed = ["1.10.11", "1.11.5", "1.12.3", "1.13.0"] as const;

/** Checks that the versions can be installed and work together. */
export function checkVersions(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  return [
    ...checkKubernetes(draft, deps),
    ...checkEtcd(draft, deps),
    ...checkContainerd(draft, deps),
    ...checkDocker(draft),
  ];
}

/** Finds the Kubernetes release of the definition; undefined if the catalog does not have it. */
function findRelease(draft: DefinitionDraft, deps: DefinitionDeps): KnownRelease | undefined {
  if (isInvalid(draft, "kubernetesVersion")) return undefined;
  return deps.releases.release(
    minorVersion(draft.kubernetesVersion ?? deps.releases.defaultVersion),
  );
}

function checkKubernetes(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const { releases, today } = deps;
  const version = draft.kubernetesVersion ?? releases.defaultVersion;
  if (draft.kubernetesVersion === undefined && version === releases.recommended) return [];
  const path = ["kubernetesVersion"];
  const subject = `kubernetesVersion ${quote(version)}`;
  const release = releases.release(minorVersion(version));
  if (release === undefined) {
    if (compareVersions(version, releases.newest) > 0) {
      const message = `${subject} is newer than this version of hakube supports`;
      const hint = `write ${quote(releases.newest)} or an older version, or update hakube`;
      return [errorAt(path, "version-too-new", message, hint)];
    }
    const hint = `write ${quote(releases.recommended)}; ` +
      "to convert an old definition, run: hakube migrate DEFINITION";
    const message = `${subject} ${tooOldReason(version, releases.minors)}`;
    return [errorAt(path, "version-too-old", message, hint)];
  }
  if (today <= release.endOfLife) return [];
  const message = `${subject} has had no security fixes since ${release.endOfLife}`;
  const hint = `a new cluster gets ${quote(releases.recommended)}`;
  return [warningAt(path, "end-of-life", message, hint)];
}

/** Completes the sentence `kubernetesVersion "x" ...` for a version that is older than the catalog. */
export function tooOldReason(version: string, minors: readonly string[]): string {
  if (compareVersions(version, oldestPackaged) >= 0) {
    return `is older than ${minors[0]}, the oldest version that hakube supports`;
  }
  const removed = "can no longer be installed: its packages were removed on 2024-03-04";
  const fix = firstFixed.find((fixed) => minorVersion(fixed) === minorVersion(version)) ??
    firstFixed[3];
  if (compareVersions(version, fix) >= 0) return removed;
  return `${removed}, and CVE-2018-1002105 lets anyone become cluster admin`;
}

function checkEtcd(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const path = ["etcdVersion"];
  const version = draft.etcdVersion;
  if (version === undefined) return [];
  const recommended = findRelease(draft, deps)?.etcd;
  const hint = `remove it${
    recommended === undefined || recommended === version ? "" : `, or write ${quote(recommended)}`
  }`;
  if (compareVersions(version, oldestEtcd) < 0) {
    const message = `etcdVersion ${quote(version)} is older than ${oldestEtcd}, the oldest ` +
      "version that kubeadm accepts";
    return [errorAt(path, "etcd-too-old", message, hint)];
  }
  if (deps.releases.hasEtcdSha256(version) || hasUserEtcdSha256(draft)) return [];
  const message = `hakube does not know the SHA-256 of etcd ${quote(version)}`;
  return [errorAt(path, "etcd-sha256", message, `${hint}, or set mirrors.etcdReleases.sha256`)];
}

function hasUserEtcdSha256(draft: DefinitionDraft): boolean {
  const mirror = draft.mirrors?.etcdReleases;
  const sha256 = typeof mirror === "object" ? mirror.sha256 : undefined;
  if (typeof sha256 !== "object") return sha256 !== undefined;
  return sha256.amd64 !== undefined || sha256.arm64 !== undefined;
}

function checkContainerd(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const version = draft.containerdVersion;
  const release = findRelease(draft, deps);
  if (version === undefined) return [];
  const subject = `containerdVersion ${quote(version)}`;
  const hint = release === undefined
    ? undefined
    : `remove it, or write ${quote(release.containerd)}`;
  const path = ["containerdVersion"];
  if (compareVersions(version, "2.0.0") < 0) {
    const message = `${subject} is older than 2.0.0, the oldest version that hakube supports`;
    return [errorAt(path, "containerd-too-old", message, hint)];
  }
  if (release === undefined || compareVersions(version, release.minimumContainerd) >= 0) return [];
  const message = `${subject} is older than ${release.minimumContainerd}, the oldest version ` +
    `that Kubernetes ${minorVersion(release.newestPatch)} supports`;
  return [errorAt(path, "containerd-too-old", message, hint)];
}

function checkDocker(draft: DefinitionDraft): FindingAt[] {
  if (draft.dockerVersion === undefined) return [];
  const message = `dockerVersion ${quote(draft.dockerVersion)} has no effect: ` +
    "Kubernetes uses containerd since 1.24";
  return [warningAt(["dockerVersion"], "docker-ignored", message, "remove it")];
}
