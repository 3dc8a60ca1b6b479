import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { limitLines } from "../../output/table.ts";
import type { applyPlanDocument } from "./apply_documents.ts";

export type ApplyPlan = DocumentFields<typeof applyPlanDocument>;

/** What the plan does not contain. */
export interface ApplyChoices {
  /** Whether nodes that are not in the definition are removed. */
  readonly removes: boolean;
  /** Whether settings change, or an earlier change is not known to be complete. */
  readonly changesSettings: boolean;
  /** Whether new nodes are installed after the others have changed. */
  readonly installsLast: boolean;
}

/** Describes what differs between the cluster and the definition, as text. */
export function describeApply(
  plan: ApplyPlan,
  { removes, changesSettings, installsLast }: ApplyChoices,
): SafeText {
  const { etcd, masters, workers } = plan.upgrade;
  const install = section("install", plan.install);
  const lines = [
    ...(installsLast ? [] : install),
    ...section("finish the restore, and update in its data", plan.repairs),
    ...section(
      "settings, one master after another, then the kubelets; pods keep running",
      changesSettings && plan.settings.length === 0
        ? ["check them on all nodes again, because an earlier change may be incomplete"]
        : plan.settings.map(({ name, from, to, isNewDefault }) =>
          `${name}${isNewDefault ? " (new default)" : ""}: ${from ?? "no value"} → ${
            to ?? "no value"
          }`
        ),
      Infinity,
    ),
    ...section(
      "upgrade, with a drain of each node",
      [...etcd, ...masters, ...workers.flat()].map(({ node, changes }) =>
        `${node}: ${changes.join(", ")}`
      ),
    ),
    ...(installsLast ? install : []),
    ...section("run the changed boot script", plan.update),
    ...(removes ? section("remove from the cluster", plan.remove) : []),
    ...(plan.renewsCertificates ? ["  renew all certificates"] : []),
  ];
  return safeLines([
    lines.length === 0
      ? "the cluster already matches the definition"
      : `"${plan.clusterName}" changes in this order:`,
    ...lines,
    ...(removes
      ? []
      : plan.remove.map((name) =>
        `"${name}" is in the cluster, but not in the definition; to remove it, add --remove-nodes`
      )),
  ]);
}

function section(title: string, lines: readonly string[], maxLines?: number): string[] {
  if (lines.length === 0) return [];
  return [`  ${title}:`, ...limitLines(lines, maxLines).map((line) => `  ${line}`)];
}
