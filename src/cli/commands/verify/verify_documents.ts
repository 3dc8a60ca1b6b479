import { z } from "zod";
import { verifyCheckSchema, verifyReportSchema } from "../../../operations/verify/verify_report.ts";
import { jsonDocument } from "../../../json_document.ts";

export const verifyPlanDocument = jsonDocument("VerifyPlan", {
  commands: ["verify"],
  meaning: "What `hakube verify` would check. Printed only with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  node: z.string().describe("The master that would run the checks."),
  checks: z.array(verifyCheckSchema).describe("All checks, in order."),
});

export const verifyReportDocument = jsonDocument("VerifyReport", {
  commands: ["verify"],
  meaning: "The results of all checks. Printed last.",
}, verifyReportSchema.shape);
