import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { type EtcdSettings, etcdSettings, formatSize } from "../../definition/keys/etcd_keys.ts";
import { parseEtcdEnvironment } from "../../spec/etcd_environment.ts";
import type { NodeInEffect } from "../facts/node_in_effect.ts";
import type { Difference } from "./difference.ts";

/** Compares the settings of a master's etcd with the key `etcd`. */
export function compareEtcd({ etcd }: ClusterDefinition, found: NodeInEffect): Difference[] {
  if (etcd === undefined || found.etcd === "") return [];
  return etcdSettingChanges(etcdSettings(parseEtcdEnvironment(found.etcd)), etcdSettings(etcd))
    .map(({ name, from, to }) => ({
      rule: "etcd-setting",
      message: `its etcd has ${name} ${from} instead of ${to}`,
      fixedBy: "etcd",
    }));
}

/** Lists the settings that differ, with their values as the definition writes them. */
export function etcdSettingChanges(
  from: EtcdSettings,
  to: EtcdSettings,
): { name: string; from: string; to: string }[] {
  return (Object.keys(to) as (keyof EtcdSettings)[]).filter((name) => from[name] !== to[name]).map(
    (name) => {
      const format = (value: number | boolean): string =>
        typeof value === "boolean"
          ? `${value}`
          : name === "quotaBytes"
          ? formatSize(value)
          : `${value}ms`;
      return { name, from: format(from[name]), to: format(to[name]) };
    },
  );
}
