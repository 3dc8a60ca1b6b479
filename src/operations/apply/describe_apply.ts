import * as z from "zod";
import { versionKeys } from "../../assets/versions.ts";
import {
  describeDifference,
  differenceFields,
  differenceSchema,
} from "../../cluster/compare/difference.ts";
import { isRemoved } from "../../cluster/removed_nodes.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { linesIf } from "../../text.ts";
import { addonsField } from "../addons/addons.ts";
import { drainForecastFields } from "../drain_forecast.ts";
import { repairsMeaning } from "../etcd/after_restore.ts";
import { comparisonHint } from "../install/install_plan.ts";
import type { Plan } from "../plan.ts";
import { scriptsField } from "../planned_scripts.ts";
import { type ComparedSituation, settingsLeft } from "../planner/situation.ts";
import { describeChanges, settingFields } from "../settings/settings.ts";
import { remainingHint, upgradeStepFields } from "../upgrade/describe_upgrade.ts";
import { outlookFields } from "../upgrade/look_ahead.ts";
import type { ExtraNode } from "../planner/differences.ts";
import { changesVersions } from "../planner/order_tasks.ts";

export const applyPlanDocument = jsonDocument("ApplyPlan", {
  commands: ["apply"],
  meaning:
    "What differs between the cluster and the definition. A `PreflightReport` follows if boot scripts will run. " +
    "Without `--dry-run`, events follow, and the plans of other commands when their stages start.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  render: z.array(z.string()).describe("Files in the assets that hakube renders first."),
  install: z.array(z.string()).describe("Nodes that are not in the cluster yet."),
  repairs: z.array(z.string()).describe(repairsMeaning),
  settings: z.array(z.object(settingFields)).describe("Kubernetes settings that will change."),
  differences: z.array(differenceSchema)
    .describe("Settings, services and files that differ in the cluster, as in `status`."),
  upgrade: z.object(upgradeStepFields).describe("Versions that will change."),
  postponed: z.array(z.string()).optional().describe(
    "With `--skip-upgrade`: the nodes that keep their old versions.",
  ),
  ...outlookFields,
  update: z.array(z.string()).describe("Nodes whose boot script will run again."),
  remove: z.array(z.string())
    .describe(
      "Nodes of the cluster that are not in the definition. They stay without `--remove-nodes`.",
    ),
  unreachable: z.array(z.string()).describe("Nodes that are left out. Then the exit code is 5."),
  renewsCertificates: z.boolean().describe(
    "Whether certificates will be renewed: after half of their life, and in every upgrade.",
  ),
  ...drainForecastFields,
  ...addonsField,
  ...scriptsField,
});

/** Says what `hakube apply` has found, for people and as JSON. */
export function describeApply(
  situation: ComparedSituation,
  isDone: boolean,
): Pick<Plan, "document" | "heading" | "notes" | "hints"> {
  const { cluster: { spec, assets, runs, pendingFiles }, compared, differences } = situation;
  const { missing, changedScripts, otherScripts, upgrade, postponed } = differences;
  const extra = differences.extra.map(({ name }) => name);
  const document: DocumentFields<typeof applyPlanDocument> = {
    kind: "ApplyPlan",
    clusterName: spec.definition.clusterName,
    render: pendingFiles,
    install: missing,
    repairs: assets.clusterRecord?.repairs ?? [],
    settings: describeChanges(compared.settings, spec),
    differences: compared.differences.map(differenceFields),
    upgrade,
    postponed,
    update: [...differences.damaged, ...changedScripts],
    remove: extra,
    unreachable: [...runs.failures.keys()].filter((name) => !isRemoved(runs.failures, name)),
    renewsCertificates: changesVersions(differences) || differences.isRenewalDue ||
      differences.dueWorkers.length > 0,
  };
  return {
    document,
    heading: isDone ? idleHeading(situation) : undefined,
    notes: [
      ...(compared.request.removesNodes ? [] : differences.extra).map(describeExtra),
      ...(spec.definition.recipients.length > 0 && differences.extra.some(({ isReady }) => isReady)
        ? ["if a colleague has added nodes, get their definition first: git pull"]
        : []),
    ],
    hints: [
      ...pendingFiles.length > 0 ? [] : comparisonHint(otherScripts.length, spec.nodes.length),
      ...firewallHints(situation),
      ...settingsLeft(situation).map(({ name }) =>
        `${name} waits until the nodes have the new version`
      ),
      ...upgradeHints(situation),
    ],
  };
}

function idleHeading(
  { cluster: { runs }, differences: { postponed = [] } }: ComparedSituation,
): string {
  if (postponed.length > 0) return "nothing but the upgrade is left to do";
  return runs.failures.size === 0
    ? "the cluster already matches the definition"
    : "the nodes that answered match the definition";
}

function upgradeHints({ cluster: { spec, assets }, differences }: ComparedSituation): string[] {
  const hasBegun = versionKeys.every((key) =>
    assets.clusterRecord?.lastUpgrade?.to[key] === spec.definition[key]
  );
  return [
    ...remainingHint(differences.postponed ?? []),
    ...linesIf([
      hasBegun && changesVersions(differences),
      "this finishes the upgrade; to leave it for later, add --skip-upgrade",
    ]),
  ];
}

/** A colleague may have added a master that works, so no hint removes it. */
function describeExtra({ name, isMaster, isReady }: ExtraNode): string {
  return isMaster && isReady
    ? `"${name}" is a healthy master, but not in the definition, so it stays; your files may be old`
    : `"${name}" is in the cluster, but not in the definition; to remove it, add --remove-nodes`;
}

function firewallHints({ request, compared }: ComparedSituation): string[] {
  if (request.opensFirewall) return [];
  return compared.differences.filter(({ rule }) => rule === "firewall").slice(0, 5).map(
    describeDifference,
  );
}
