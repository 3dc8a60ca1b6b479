import * as z from "zod";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { scriptsField } from "../planned_scripts.ts";

export const rotationPlanDocument = jsonDocument("RotationPlan", {
  commands: [
    "rotate ssh-keys",
    "rotate encryption-key",
    "rotate service-account-key",
    "rotate ca",
  ],
  meaning: "Which key will be replaced, before the first event. With `--dry-run`, nothing follows.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  key: z.enum(["ssh-keys", "encryption-key", "service-account-key", "ca"]).describe(
    "What is replaced.",
  ),
  action: z.enum(["start", "continue", "finish"]).describe(
    "`continue`: an earlier run did not finish. `finish`: the old key or CA is removed.",
  ),
  nodes: z.array(z.string()).describe("Names of the nodes that get the new key."),
  unreachable: z.array(z.object({
    node: z.string().describe("Name of the node."),
    message: z.string().describe("Why the node is unreachable."),
  })).describe("Nodes that keep their old SSH key until the same command is run again."),
  ...scriptsField,
});

export type RotationPlan = DocumentFields<typeof rotationPlanDocument>;
