import type { ClusterRecord } from "../../assets/cluster_record.ts";
import { isObject } from "../../json.ts";
import { leftOut, type LeftOutValues } from "./left_out.ts";
import { publicDefinition } from "./public_definition.ts";
import { programTypes, publicSetting } from "./public_settings.ts";

/** hakube fills these with versions, times, IDs and names of nodes. */
const harmlessFields: readonly (keyof ClusterRecord)[] = [
  ...["formatVersion", "hakubeVersion", "clusterName", "clusterId", "etcdClusterId"],
  ...["initialisedAt", "etcdRevision", "unfinishedRestore", "versions", "lastUpgrade", "repairs"],
  ...["encryption", "hasHadAddons", "opensFirewall", "recovery", "recoveredCAs"],
];

/** Returns what is known to be harmless in `cluster.json`. */
export function publicRecord(record: Record<string, unknown>, left: LeftOutValues): object {
  const publicField = (name: string, value: unknown): unknown => {
    if (name === "settings") return publicSettings(value, left);
    if (name === "unfinished") return [value].flat().map((one) => publicSettings(one, left));
    return harmlessFields.includes(name) ? value : leftOut;
  };
  return Object.fromEntries(
    Object.entries(record).map(([name, value]) => [name, publicField(name, value)]),
  );
}

/** A setting has the name of a program, or a path of the definition such as `podNetwork.encryption`. */
function publicSettings(settings: unknown, left: LeftOutValues): unknown {
  if (!isObject(settings)) return left.value(settings);
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => {
      const type = programTypes.get(name);
      return [
        name,
        type === undefined
          ? publicDefinition(value, left, name.split("."))
          : publicSetting(value, type, left),
      ];
    }),
  );
}
