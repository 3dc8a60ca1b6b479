import { oldestEtcd, tooOldReason } from "../../definition/checks/check_versions.ts";
import { quote } from "../../text.ts";
import { compareVersions } from "../../definition/version.ts";
import {
  type MigrationFinding,
  nodeAt,
  type OldDefinition,
  propertyAt,
  textAt,
} from "./old_definition.ts";
import { removeProperty, replaceNode } from "./text_edits.ts";

/** Replaces a Kubernetes version that can no longer be installed with the recommended one. */
export function kubernetesVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["kubernetesVersion"];
  const { recommended, minors } = old.facts.releases;
  const version = versionAt(old, path);
  if (version === undefined || !isRemoved(old, version)) return [];
  return [changeVersion(old, path, recommended, `it ${tooOldReason(version, minors)}`)];
}

/** Writes the default version into a converted definition, because the next hakube has another default. */
export function missingVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["kubernetesVersion"];
  const [first] = old.root.children ?? [];
  if (first === undefined || propertyAt(old, path) !== undefined) return [];
  const version = quote(old.facts.releases.recommended);
  const space = /\r?\n[ \t]*$/.exec(old.text.slice(0, first.offset))?.[0] ?? "";
  const content = `${space}"kubernetesVersion": ${version},`;
  return [{
    path,
    what: `added ${version}`,
    why: "otherwise the version would depend on the hakube that installs the cluster",
    edits: [{ offset: old.root.offset + 1, length: 0, content }],
  }];
}

/** Removes an etcd version that kubeadm rejects. A new one would have to change with every upgrade of Kubernetes. */
export function etcdVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["etcdVersion"];
  const version = versionAt(old, path);
  const property = propertyAt(old, path);
  if (version === undefined || property === undefined) return [];
  if (compareVersions(version, oldestEtcd) >= 0) return [];
  return [{
    path,
    what: "removed",
    why: `kubeadm needs ${oldestEtcd} or newer, and hakube chooses the version`,
    edits: removeProperty(old.text, property),
  }];
}

/** Removes the version of Docker, which Kubernetes no longer uses. */
export function dockerVersionRule(old: OldDefinition): MigrationFinding[] {
  const path = ["dockerVersion"];
  const property = propertyAt(old, path);
  if (property === undefined) return [];
  return [{
    path,
    what: "removed",
    why: "Kubernetes uses containerd since 1.24, and hakube chooses its version",
    edits: removeProperty(old.text, property),
  }];
}

/** Returns the version at a path, without a leading `v`; undefined if there is none. */
function versionAt(old: OldDefinition, path: readonly string[]): string | undefined {
  return /^v?(\d{1,5}\.\d{1,5}\.\d{1,5})$/.exec(textAt(old, path) ?? "")?.[1];
}

function isRemoved({ facts: { releases } }: OldDefinition, version: string): boolean {
  return compareVersions(version, `${releases.minors[0]}.0`) < 0;
}

function changeVersion(
  old: OldDefinition,
  path: readonly string[],
  version: string,
  why: string,
): MigrationFinding {
  const value = nodeAt(old, path);
  return {
    path,
    what: `changed from ${quote(textAt(old, path))} to ${quote(version)}`,
    why,
    edits: value === undefined ? [] : [replaceNode(value, JSON.stringify(version))],
  };
}
