import { z } from "zod";
import { jsonDocument } from "../../../json_document.ts";
import { repairsMeaning } from "../etcd/etcd_documents.ts";
import { upgradeStepFields } from "../upgrade/upgrade_documents.ts";

/** A setting that changes. */
export const settingFields = {
  name: z.string().describe("For example `apiServer.extraArgs.event-ttl`."),
  from: z.string().optional().describe("Value in the cluster. Absent if there is none."),
  to: z.string().optional().describe("Value in the definition. Absent if there is none."),
  isNewDefault: z.boolean().describe("Whether it changes only because hakube has a new default."),
};

export const applyPlanDocument = jsonDocument("ApplyPlan", {
  commands: ["apply"],
  meaning:
    "What differs between the cluster and the definition, in the order in which it will change. " +
    "Other plans and events follow, except with `--dry-run` or if nothing differs.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  install: z.array(z.string()).describe("Nodes that are not in the cluster yet."),
  repairs: z.array(z.string()).describe(repairsMeaning),
  settings: z.array(z.object(settingFields)).describe("Kubernetes settings that will change."),
  upgrade: z.object(upgradeStepFields).describe("Versions that will change."),
  update: z.array(z.string()).describe("Nodes whose boot script has changed, and will run again."),
  remove: z.array(z.string())
    .describe(
      "Nodes of the cluster that are not in the definition. They stay without `--remove-nodes`.",
    ),
  renewsCertificates: z.boolean().describe(
    "Whether certificates will be renewed: after half of their life, and in every upgrade.",
  ),
});
