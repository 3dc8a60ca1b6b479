import type { LastUpgrade } from "../../assets/cluster_record.ts";
import { versionKeys, versionsOf } from "../../assets/versions.ts";
import type { NodeDefinition, Versions } from "../../definition/cluster_definition.ts";
import { compareVersions, minorVersion } from "../../definition/version.ts";
import { PreconditionError } from "../../errors.ts";
import {
  newerVersions,
  type NodeVersions,
  type TargetVersions,
} from "../upgrade/installed_versions.ts";
import type { PlannedChange } from "../upgrade/plan_upgrade.ts";

/** What a rollback has to undo. It has only what is left to do, so planning again continues an interrupted one. */
export interface RollbackPlan {
  /** A newer minor release has written the data of etcd, so only the snapshot leads back. */
  readonly needsSnapshot: boolean;
  /** These get the old Kubernetes and containerd. */
  readonly workers: readonly PlannedChange[];
  readonly masters: readonly PlannedChange[];
  readonly etcd: readonly PlannedChange[];
}

/**
 * The versions after a rollback: those from before the upgrade, unless the user has written others.
 * @throws PreconditionError if the definition asks for an upgrade that has not begun
 */
export function rollbackVersions({ from, to }: LastUpgrade, defined: Versions): Versions {
  const ahead = versionKeys.find((key) => compareVersions(defined[key], to[key]) > 0);
  if (ahead !== undefined) {
    throw new PreconditionError(
      `the assets know no upgrade to ${ahead} ${defined[ahead]}, so there is nothing to take back`,
      [
        `if it has not begun, write ${ahead}: ${to[ahead]} into the definition to give it up`,
        "if someone else has upgraded the cluster, get their assets",
      ],
    );
  }
  if (versionKeys.some((key) => defined[key] !== from[key] && defined[key] !== to[key])) {
    return versionsOf(defined);
  }
  // A patch release of Kubernetes is not worth the data, so it leaves a new minor release of etcd.
  const keepsEtcd = from.kubernetesVersion !== to.kubernetesVersion &&
    !isOtherMinor(from.kubernetesVersion, to.kubernetesVersion) &&
    isOtherMinor(from.etcdVersion, to.etcdVersion);
  return { ...versionsOf(from), ...keepsEtcd && { etcdVersion: to.etcdVersion } };
}

/** Plans the way back for these nodes. */
export function planRollback(nodes: readonly NodeVersions[], target: TargetVersions): RollbackPlan {
  const changesOf = (role: NodeDefinition["role"], isEtcd: boolean): PlannedChange[] =>
    nodes.filter(({ node }) => node.role === role).flatMap((one) => {
      const changes = newerVersions(one, target).filter(({ program }) =>
        (program === "etcd") === isEtcd
      )
        .map(({ program, from, to }) => `${program} ${from} → ${to}`);
      if (changes.length === 0 && !isEtcd && one.inCluster?.isBeingUpgraded) {
        changes.push("finish the rollback");
      }
      return changes.length === 0 ? [] : [{ node: one.node.nodeName, changes }];
    });
  const hasNewData = (running: string | undefined, old: string): boolean =>
    !!running && isOtherMinor(running, old) && compareVersions(running, old) > 0;
  return {
    needsSnapshot: nodes.some(({ node, apiServer, kubelet, inCluster, etcd }) =>
      node.role === "master" &&
      (hasNewData(apiServer || kubelet || inCluster?.version, target.kubernetes) ||
        hasNewData(etcd?.installed, target.etcd))
    ),
    workers: changesOf("worker", false),
    masters: changesOf("master", false),
    etcd: changesOf("master", true),
  };
}

/** Names of the nodes that change. */
export function returningNodes({ workers, masters, etcd }: RollbackPlan): string[] {
  return [...new Set([...workers, ...masters, ...etcd].map(({ node }) => node))];
}

function isOtherMinor(one: string, other: string): boolean {
  return minorVersion(one) !== minorVersion(other);
}
