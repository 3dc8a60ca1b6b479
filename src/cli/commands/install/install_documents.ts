import { z } from "zod";
import { jsonDocument } from "../../../json_document.ts";

export const installPlanDocument = jsonDocument("InstallPlan", {
  commands: ["install", "apply"],
  meaning: "What will run where, before the first script starts. With `--dry-run`, only a " +
    "`PreflightReport` follows.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  cluster: z.enum(["new", "incomplete", "running"])
    .describe("`new`: nothing is installed. `incomplete`: an earlier installation did not finish."),
  nodes: z.array(z.object({
    node: z.string().describe("Name of the node."),
    host: z.string().describe("The address that hakube connects to."),
    script: z.string().describe("Path of the boot script."),
    inProgress: z.boolean().describe("Whether the script is already running."),
    changed: z.boolean().describe("Whether the script differs from the one that ran there last."),
  })).describe("The selected nodes."),
  joiningMasters: z.array(z.string())
    .describe("Masters that join a running cluster. Add them to an external load balancer."),
});
