import type { PlannedChange, UpgradePlan } from "../../../operations/upgrade/plan_upgrade.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { DocumentFields } from "../../../json_document.ts";
import type { upgradePlanDocument } from "./upgrade_documents.ts";

export interface UpgradeSummary {
  readonly clusterName: string;
  readonly plan: UpgradePlan;
  /** File for the snapshot that is taken first; empty when none is needed. */
  readonly snapshot: string;
  readonly renewsCertificates: boolean;
  /** Number of masters. */
  readonly masters: number;
}

/** Describes the steps of an upgrade, as text. */
export function describeUpgrade(
  { clusterName, plan, snapshot, renewsCertificates, masters }: UpgradeSummary,
): SafeText {
  const steps = [
    ...plan.etcd.map(changeText),
    ...plan.masters.map((change) =>
      `${changeText(change)}${change.apply ? ", cluster-wide resources" : ""}`
    ),
    ...plan.workers.map((batch) => batch.map(changeText).join("; ")),
  ];
  const width = `${steps.length}`.length;
  const drains = plan.masters.length + plan.workers.length > 0;
  return safeLines([
    `"${clusterName}" is upgraded in this order:`,
    ...steps.map((step, index) => `  ${`${index + 1}`.padStart(width)}. ${step}`),
    ...(snapshot === "" ? [] : [`Before that, an etcd snapshot is saved to ${snapshot}`]),
    ...(renewsCertificates
      ? ["At the end, all certificates are renewed, one master at a time."]
      : []),
    ...(drains ? ["Each node is drained first. Its pods lose their emptyDir volumes."] : []),
    ...(masters < 3
      ? ["With fewer than three masters, the API is unavailable while a master restarts."]
      : []),
  ]);
}

function changeText({ node, changes }: PlannedChange): string {
  return `${node}: ${changes.join(", ")}`;
}

/** Describes the steps of an upgrade, as JSON. */
export function upgradeFields(
  { clusterName, plan, snapshot, renewsCertificates }: UpgradeSummary,
): DocumentFields<typeof upgradePlanDocument> {
  return {
    kind: "UpgradePlan",
    clusterName,
    ...plan,
    snapshot: snapshot === "" ? undefined : snapshot,
    renewsCertificates,
  };
}
