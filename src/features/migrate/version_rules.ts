import { oldestEtcd, tooOldReason } from "../../definition/checks/check_versions.ts";
import { quote } from "../../text.ts";
import { compareVersions } from "../../definition/version.ts";
import {
  changed,
  type MigrationFinding,
  type OldDefinition,
  removed,
  textAt,
} from "./old_definition.ts";

/** Replaces a Kubernetes version that can no longer be installed with the recommended one. */
export function kubernetesVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["kubernetesVersion"];
  const { recommended, minors } = old.deps.releases;
  const version = versionAt(old, path);
  if (version === undefined || !isRemoved(old, version)) return [];
  return [changed(old, path, recommended, `it ${tooOldReason(version, minors)}`)];
}

/** Writes the default version into a converted definition, because the next hakube has another default. */
export function missingVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["kubernetesVersion"];
  if (Object.keys(old.value ?? {}).length === 0 || old.editor.has(path)) return [];
  const kubernetesVersion = old.deps.releases.recommended;
  return [{
    path,
    what: `added ${quote(kubernetesVersion)}`,
    why: "otherwise the version would depend on the hakube that installs the cluster",
    edits: old.editor.insert([], { kubernetesVersion }, 0),
  }];
}

/** Removes an etcd version that kubeadm rejects. A new one would have to change with every upgrade of Kubernetes. */
export function etcdVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["etcdVersion"];
  const version = versionAt(old, path);
  if (version === undefined) return [];
  if (compareVersions(version, oldestEtcd) >= 0) return [];
  return [
    removed(old, path, `kubeadm needs ${oldestEtcd} or newer, and hakube chooses the version`),
  ];
}

/** Removes the version of Docker, which Kubernetes no longer uses. */
export function dockerVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["dockerVersion"];
  if (!old.editor.has(path)) return [];
  return [
    removed(old, path, "Kubernetes uses containerd since 1.24, and hakube chooses its version"),
  ];
}

/** Returns the version at a path, without a leading `v`; undefined if there is none. */
function versionAt(old: OldDefinition, path: readonly string[]): string | undefined {
  return /^v?(\d{1,5}\.\d{1,5}\.\d{1,5})$/.exec(textAt(old, path) ?? "")?.[1];
}

function isRemoved({ deps: { releases } }: OldDefinition, version: string): boolean {
  return compareVersions(version, `${releases.minors[0]}.0`) < 0;
}
