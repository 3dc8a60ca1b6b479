import { z } from "zod";
import { drillReportSchema } from "../../../operations/drill/drill_report.ts";
import { jsonDocument } from "../../../json_document.ts";

export const drillPlanDocument = jsonDocument("DrillPlan", {
  commands: ["drill"],
  meaning: "What will be stopped, before the first event. With `--dry-run`, nothing follows.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  masters: z.array(z.string()).describe("Names of the masters, in the order in which they stop."),
  maxSeconds: z.int().describe("How long writes may fail."),
  downSeconds: z.int().describe("How long each master stays down."),
});

export const drillReportDocument = jsonDocument("DrillReport", {
  commands: ["drill"],
  meaning: "The effects of each master's failure. Printed last, if the drill started.",
}, drillReportSchema.shape);
