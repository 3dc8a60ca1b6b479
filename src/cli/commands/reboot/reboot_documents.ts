import { z } from "zod";
import { jsonDocument } from "../../../json_document.ts";

export const rebootPlanDocument = jsonDocument("RebootPlan", {
  commands: ["reboot"],
  meaning: "The nodes that will reboot. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  masters: z.array(z.string()).describe("Masters, rebooted first and one at a time."),
  workers: z.array(z.array(z.string()))
    .describe("Workers, rebooted last. Each inner list reboots in parallel."),
  resumes: z.boolean().describe(
    "Whether an earlier reboot was interrupted. Then only the remaining nodes are listed.",
  ),
  command: z.string().optional().describe("The command that runs on each node before it reboots."),
});
