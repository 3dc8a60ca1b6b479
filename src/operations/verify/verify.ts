/** This folder tests from one master that etcd, pods, Services and DNS work. */

import * as z from "zod";
import { findCoordinator } from "../../cluster/coordinator.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import type { Operation } from "../plan.ts";
import { scriptsField } from "../planned_scripts.ts";
import {
  type VerifyCheckName,
  verifyChecks,
  verifyCheckSchema,
  VerifyFindings,
  type VerifyReport,
  verifyReportSchema,
} from "./verify_report.ts";

export const verifyPlanDocument = jsonDocument("VerifyPlan", {
  commands: ["verify"],
  meaning: "What `hakube verify` would check. Printed only with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  node: z.string().describe("The master that would run the checks."),
  checks: z.array(verifyCheckSchema).describe("All checks, in order."),
  ...scriptsField,
});

export const verifyReportDocument = jsonDocument("VerifyReport", {
  commands: ["verify"],
  meaning: "The results of all checks. Printed last.",
}, verifyReportSchema.shape);

/**
 * Tests from one master that the cluster works.
 * @param onReport is called unless the script fails
 */
export function verify(onReport: (report: VerifyReport) => void): Operation {
  return {
    changesNothing: true,
    prepare: () => [],
    async plan(cluster) {
      const { clusterName, masters } = cluster.spec.definition;
      const node = await blameUnreachable(cluster, masters, () => findCoordinator(cluster));
      const findings = new VerifyFindings();
      const onMessage = (name: string, value: string): void => {
        // Another verify is in progress, possibly on another master.
        if (name === "waiting") cluster.show({ kind: "waiting", node, startedBy: value });
        else findings.add(name, value);
      };
      return {
        document: verifyPlan(clusterName, node),
        heading:
          `hakube would write test data to etcd and start pods from ${node}, and remove them again`,
        stages: [{
          title: "verify",
          details: [],
          runs: [{ script: "verify", nodes: [node], onMessage }],
          after: () => onReport(findings.report({ clusterName, masters: masters.length, node })),
        }],
        confirmation: { kind: "none" },
      };
    },
  };
}

/** Describes what `hakube verify` would check. */
export function verifyPlan(
  clusterName: string,
  node: string,
): DocumentFields<typeof verifyPlanDocument> {
  const checks = Object.keys(verifyChecks) as VerifyCheckName[];
  return { kind: "VerifyPlan", clusterName, node, checks };
}
