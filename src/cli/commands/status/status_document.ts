import { clusterStatusSchema } from "../../../cluster/status/cluster_status.ts";
import { jsonDocument } from "../../../json_document.ts";

export const clusterStatusDocument = jsonDocument("ClusterStatus", {
  commands: ["status"],
  meaning: "The state of the cluster, as its masters see it.",
}, clusterStatusSchema.shape);
