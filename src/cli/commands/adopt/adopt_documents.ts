import { z } from "zod";
import { jsonDocument } from "../../../json_document.ts";
import { settingFields } from "../apply/apply_documents.ts";

export const adoptionPlanDocument = jsonDocument("AdoptionPlan", {
  commands: ["adopt"],
  meaning:
    "What will change in the cluster. Other plans and events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  masters: z.array(z.string())
    .describe("Masters whose etcd becomes a service of the machine, one after another."),
  nodes: z.array(z.string()).describe("Nodes that run their boot script afterwards."),
  settings: z.array(z.object(settingFields)).describe("Kubernetes settings that will change."),
  definition: z.string().describe("The complete definition, as text."),
});
