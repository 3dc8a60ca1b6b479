import * as z from "zod";
import type { DeepReadonly } from "../deep_readonly.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { quote } from "../text.ts";
import { didYouMean } from "../definition/suggest.ts";
import { UsageError } from "../errors.ts";
import { jsonDocument } from "../json_document.ts";
import {
  type CheckId,
  checkIds,
  kubeadmNames,
  type NodeFinding,
  preflightChecks,
} from "./preflight_checks.ts";

const findingSchema = z.object({
  id: z.string().describe("The check: see [preflight](../reference/preflight.md)."),
  severity: z.enum(["error", "warning", "info", "ignored"])
    .describe("Only an error stops an installation."),
  nodes: z.array(z.string()).describe("The nodes with this finding, in the definition's order."),
  measured: z.string().describe("What was measured."),
  needed: z.string().describe("The requirement."),
  remedy: z.string().describe("How to fix the problem; empty when there is nothing to do."),
});

/** The same finding on one or more nodes. */
export type ReportedFinding = DeepReadonly<z.infer<typeof findingSchema>>;

export const preflightReportSchema = z.object({
  passed: z.boolean().describe("Whether there are no errors, except ignored ones."),
  nodes: z.int().describe("Number of selected nodes."),
  findings: z.array(findingSchema).describe("All findings, errors first."),
});

export type PreflightReport = DeepReadonly<z.infer<typeof preflightReportSchema>>;

const severities = findingSchema.shape.severity.options;

/** The checks to ignore: from the definition, from kubeadm's settings in it, and from the command line. */
export function ignoredChecks(
  { ignorePreflight, kubeadm }: ClusterDefinition,
  additional: readonly CheckId[],
): Set<CheckId> {
  const byKubeadm = kubeadm.ignorePreflightErrors.flatMap((name) =>
    kubeadmNames[name.toLowerCase()] ?? []
  );
  const byDefinition = checkIds.filter((id) => ignorePreflight.includes(id));
  return new Set([...byKubeadm, ...byDefinition, ...additional]);
}

/**
 * Combines equal findings on several nodes, and sorts them by severity and check.
 * @param nodeNames the selected nodes, in the definition's order
 */
export function makeReport(
  findings: readonly NodeFinding[],
  ignored: ReadonlySet<CheckId>,
  nodeNames: readonly string[],
): PreflightReport {
  const position = new Map(nodeNames.map((name, index) => [name, index]));
  const sorted = findings.toSorted((one, other) =>
    checkIds.indexOf(one.id) - checkIds.indexOf(other.id)
  );
  const groups = Map.groupBy(
    sorted,
    ({ id, severity, message, hint }) => JSON.stringify([id, severity, message, hint]),
  );
  const reported = [...groups.values()].flatMap((same): ReportedFinding[] => {
    const [first] = same;
    if (first === undefined) return [];
    const { id, severity, message: measured } = first;
    const nodes = [...new Set(same.map(({ node }) => node))]
      .sort((one, other) => (position.get(one) ?? 0) - (position.get(other) ?? 0));
    const remedy = first.hint ?? preflightChecks[id].hint;
    return [{
      id,
      // A note never stops anything, so there is nothing to ignore.
      severity: ignored.has(id) && severity !== "info" ? "ignored" : severity,
      nodes,
      measured,
      needed: first.needed ?? preflightChecks[id].needed,
      remedy: nodes.length === 1 ? remedy.replaceAll("NODE", nodes.join()) : remedy,
    }];
  });
  return {
    passed: reported.every(({ severity }) => severity !== "error"),
    nodes: nodeNames.length,
    findings: reported.sort((one, other) =>
      severities.indexOf(one.severity) - severities.indexOf(other.severity)
    ),
  };
}

export const preflightReportDocument = jsonDocument("PreflightReport", {
  commands: ["preflight", "install", "apply", "adopt", "upgrade"],
  meaning:
    "The results of all preflight checks. `install` runs only the quick ones. `upgrade` prints them only if one fails.",
}, preflightReportSchema.shape);

/** Parses the value of `--ignore-preflight`: names of checks, separated by commas. @throws UsageError */
export function parseIgnoredChecks(text: string | undefined): CheckId[] {
  const names = (text ?? "").split(",").map((name) => name.trim()).filter((name) => name !== "");
  return names.map((name) => {
    const id = checkIds.find((id) => id === name);
    if (id !== undefined) return id;
    throw new UsageError(`unknown preflight check ${quote(name)}`, [didYouMean(name, checkIds)]);
  });
}
