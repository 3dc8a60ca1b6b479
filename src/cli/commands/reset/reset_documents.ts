import { z } from "zod";
import { jsonDocument } from "../../../json_document.ts";

export const resetPlanDocument = jsonDocument("ResetPlan", {
  commands: ["reset", "apply"],
  meaning: "The nodes that will be reset. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  all: z.boolean().describe("Whether the whole cluster will be destroyed."),
  coordinator: z.string().optional().describe(
    "Master that drains nodes and removes them from the cluster. Absent if only machines are cleaned.",
  ),
  nodes: z.array(z.object({
    name: z.string().describe("Name of the node."),
    peerUrl: z.string().describe("Peer URL of the etcd member to remove. Empty if there is none."),
    unreachable: z.string().optional()
      .describe("Why the machine cannot be cleaned. Absent if it will be cleaned."),
    isOfOtherCluster: z.boolean().describe("Whether the machine belongs to another cluster."),
  })).describe("Nodes in the order of their removal."),
});
