import { preflightReportSchema } from "../../../preflight/preflight_report.ts";
import { jsonDocument } from "../../../json_document.ts";

export const preflightReportDocument = jsonDocument("PreflightReport", {
  commands: ["preflight", "install", "apply"],
  meaning: "The results of all preflight checks. `install` runs only the quick ones.",
}, preflightReportSchema.shape);
