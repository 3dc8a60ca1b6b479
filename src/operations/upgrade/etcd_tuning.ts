import { sha256 } from "../../assets/digest.ts";
import { etcdSettingChanges } from "../../cluster/compare/compare_etcd.ts";
import type { NodeInEffect } from "../../cluster/facts/node_in_effect.ts";
import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { type EtcdSettings, etcdSettings, formatSize } from "../../definition/keys/etcd_keys.ts";
import { etcdEnvironment, etcdUnit, parseEtcdEnvironment } from "../../spec/etcd_environment.ts";
import { nodePaths } from "../../spec/node_paths.ts";

/** How the key `etcd` changes one member. */
export interface EtcdTuning {
  /** Texts such as `etcd.quotaBytes 2Gi → 8Gi`. */
  readonly changes: readonly string[];
  /** Why the member cannot get these settings. */
  readonly violations: readonly string[];
  /** Whether its files differ in nothing else. */
  readonly isAll: boolean;
}

/** Compares the settings of a member with the definition. @param dbSize of its database, in bytes */
export function etcdTuning(
  definition: ClusterDefinition,
  node: NodeDefinition,
  found: NodeInEffect,
  dbSize: number,
): EtcdTuning {
  const written = parseEtcdEnvironment(found.etcd);
  const [from, to] = [etcdSettings(written), etcdSettings(definition.etcd)];
  // Without the key on either side, a drop-in of the user may have a larger quota.
  const changesQuota = written.quotaBytes !== (definition.etcd?.quotaBytes && to.quotaBytes);
  return {
    changes: etcdSettingChanges(from, to).map((one) => `etcd.${one.name} ${one.from} → ${one.to}`),
    violations: [
      ...changesQuota ? checkQuota(to, dbSize) : [],
      ...definition.masters.length > 1 && found.etcd !== "" ? checkMixedTiming(from, to) : [],
    ],
    isAll: found.etcd === etcdEnvironment({ ...definition, etcd: written }, node) &&
      found.files.get(nodePaths.etcdUnit)?.sha256 === sha256(etcdUnit()),
  };
}

/** One member that is full makes the whole cluster refuse changes, so the database needs room to grow. */
function checkQuota({ quotaBytes }: EtcdSettings, dbSize: number): string[] {
  if (dbSize * 1.1 < quotaBytes) return [];
  return [
    `its database has ${formatSize(dbSize)}, so a quota of ${
      formatSize(quotaBytes)
    } would fill etcd; ` +
    "raise etcd.quotaBytes, or run first: hakube etcd defrag DEFINITION",
  ];
}

/** During the change, a member with the shorter timeout must still hear from a leader with the slower heartbeat. */
function checkMixedTiming(from: EtcdSettings, to: EtcdSettings): string[] {
  const heartbeat = Math.max(from.heartbeatInterval, to.heartbeatInterval);
  const timeout = Math.min(from.electionTimeout, to.electionTimeout);
  if (2 * heartbeat <= timeout) return [];
  const first = timeout === from.electionTimeout ? "electionTimeout" : "heartbeatInterval";
  return [
    `members with a timeout of ${timeout}ms would not accept a leader with a heartbeat of ${heartbeat}ms; ` +
    `apply the new etcd.${first} first, and the other key afterwards`,
  ];
}
