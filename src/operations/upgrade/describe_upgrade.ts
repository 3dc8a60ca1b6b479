import * as z from "zod";
import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { linesIf, listNames } from "../../text.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { drainForecastFields } from "../drain_forecast.ts";
import { scriptsField } from "../planned_scripts.ts";
import { type Pace, paceNotes } from "../rollout/pace.ts";
import { outlookFields } from "./look_ahead.ts";
import {
  type MasterUpgrade,
  type PlannedChange,
  upgradedNodes,
  type UpgradePlan,
} from "./plan_upgrade.ts";

const change = {
  node: z.string().describe("Name of the node."),
  changes: z.array(z.string()).describe("Text such as `Kubernetes 1.36.3 → 1.37.2`."),
};

/** The steps of an upgrade. */
export const upgradeStepFields = {
  etcd: z.array(z.object(change)).describe(
    "etcd members. Each is upgraded in the turn of its master, before the control plane.",
  ),
  masters: z.array(z.object({
    ...change,
    apply: z.boolean().describe("Whether this master also upgrades cluster-wide resources."),
  })).describe("Masters, upgraded one at a time."),
  workers: z.array(z.array(z.object(change)))
    .describe(
      "Workers, upgraded last. As many are upgraded in parallel as the first inner list has.",
    ),
};

export const upgradePlanDocument = jsonDocument("UpgradePlan", {
  commands: ["upgrade", "apply"],
  meaning:
    "The planned upgrade. Events follow, except with `--dry-run` or if all nodes are up to " +
    "date.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  ...upgradeStepFields,
  snapshot: z.string().optional().describe(
    "File on this machine for an etcd snapshot. Absent if the upgrade does not change etcd data.",
  ),
  renewsCertificates: z.boolean()
    .describe(
      "True for every upgrade, which ends with new certificates. If all nodes are up to date: whether some expire soon.",
    ),
  remaining: z.array(z.string()).optional().describe(
    "Nodes that are not chosen, and still need the upgrade. Absent if there are none.",
  ),
  ...outlookFields,
  ...drainForecastFields,
  ...scriptsField,
});

/** One line per turn of an upgrade. */
export function describeUpgrade({ etcd, masters, workers }: UpgradePlan): string[] {
  const text = ({ node, changes }: PlannedChange): string => `${node}: ${changes.join(", ")}`;
  const turn = ({ node, changes, apply }: MasterUpgrade): PlannedChange => ({
    node,
    changes: [
      ...etcd.find((member) => member.node === node)?.changes ?? [],
      ...changes,
      ...linesIf([apply, "cluster-wide resources"]),
    ],
  });
  return [
    ...etcd.filter(({ node }) => !masters.some((master) => master.node === node)).map(text),
    ...masters.map(turn).map(text),
    ...workers.map((batch) => batch.map(text).join("; ")),
  ];
}

/** What an upgrade interrupts. @param nodes that are in the cluster during it */
export function upgradeNotes(
  definition: ClusterDefinition,
  plan: UpgradePlan,
  nodes: readonly NodeDefinition[],
  pace: Pace,
): string[] {
  const masters = nodes.filter(({ role }) => role === "master");
  return [
    ...upgradedNodes(plan).length > 0
      ? paceNotes(definition, pace, plan.workers[0]?.length ?? 0)
      : [],
    ...linesIf([
      masters.length < 3 && (plan.masters.length > 0 || plan.etcd.length > 0),
      "With fewer than three masters, the API is unavailable while a master restarts.",
    ]),
  ];
}

/** Describes the steps of an upgrade, as JSON. */
export function upgradeFields(
  clusterName: string,
  plan: UpgradePlan,
  snapshot: string | undefined,
  renewsCertificates: boolean,
): DocumentFields<typeof upgradePlanDocument> {
  return { kind: "UpgradePlan", clusterName, ...plan, snapshot, renewsCertificates };
}

/** Says which nodes keep their versions. */
export function remainingHint(remaining: readonly string[]): string[] {
  return linesIf([
    remaining.length > 0,
    `to upgrade ${listNames(remaining, 10)} later: hakube upgrade DEFINITION`,
  ]);
}
