import type { AcceptedKeys } from "../../assets/accepted_keys.ts";
import type { ClusterRecord } from "../../assets/cluster_record.ts";
import { compareMasters, compareWithAssets } from "../compare_keys.ts";
import { type ObservedCluster, problem, type StatusFinding } from "./cluster_status.ts";

/** What `status` knows from the assets. It also works without them. */
export interface KnownAssets {
  readonly keys?: readonly AcceptedKeys[] | undefined;
  readonly record?: Pick<ClusterRecord, "repairs"> | undefined;
}

/** Compares the keys of the masters with each other, and with the assets. */
export function checkKeys(
  { reached }: ObservedCluster,
  { keys = [] }: KnownAssets,
): StatusFinding[] {
  const reported = new Map(reached.map(({ node, master }) => [node.nodeName, master.sharedKeys]));
  const outdated = compareWithAssets(keys, reported).filter(({ isMinority }) => !isMinority);
  return [
    ...compareMasters(reported).flatMap(({ key, masters }) =>
      masters.map((name) =>
        problem(
          "keys-differ",
          `has another ${key} than other masters; remove the wrong one with hakube reset, and install it again`,
          name,
        )
      )
    ),
    ...outdated.map(({ key, masters }) =>
      problem(
        "old-assets",
        `the assets have another ${key} than ${masters.join(", ")}; ` +
          "after hakube rotate, you need a new copy: hakube assets import FILE",
      )
    ),
  ];
}

/** Reports a restore whose data does not fit the keys and settings of the cluster yet. */
export function checkRepairs({ record }: KnownAssets): StatusFinding[] {
  const { repairs = [] } = record ?? {};
  if (repairs.length === 0) return [];
  const message = `the restored data is not updated yet (${repairs.join(", ")}); ` +
    "to finish the restore: hakube apply DEFINITION";
  return [problem("unfinished-restore", message)];
}
