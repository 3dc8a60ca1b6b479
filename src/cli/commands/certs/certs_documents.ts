import { z } from "zod";
import { certificateSchema } from "../../../cluster/certificates/list_certificates.ts";
import { jsonDocument } from "../../../json_document.ts";

export const certificateListDocument = jsonDocument("CertificateList", {
  commands: ["certs list"],
  meaning: "The certificates in the assets and on the nodes, and when they expire.",
}, {
  warnDays: z.int().describe("The value of `--warn-days`."),
  passed: z.boolean()
    .describe(
      "Whether no certificate expires within `warnDays` days. Otherwise the exit code is 7.",
    ),
  certificates: z.array(certificateSchema)
    .describe("The certificates in the assets, then those on the nodes."),
  unreachable: z.array(z.object({
    node: z.string().describe("Name of the node."),
    message: z.string().describe("Why the node is unreachable."),
  })).describe("Nodes whose certificates are missing from the list."),
});

export const renewalPlanDocument = jsonDocument("RenewalPlan", {
  commands: ["certs renew", "apply"],
  meaning: "What will be renewed, before the first event. With `--dry-run`, nothing follows.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  order: z.enum(["one by one", "together"])
    .describe("`together`: etcd has lost quorum because its certificates have expired."),
  force: z.boolean().describe("Whether certificates that do not expire soon are renewed, too."),
  places: z.array(z.object({
    node: z.string().optional().describe("Name of the node. Absent for the assets."),
    certificates: z.int().describe("Number of certificates that hakube can renew."),
    renewed: z.int().describe("Number of certificates that will be renewed."),
  })).describe("The assets, then the nodes in the order in which they are renewed."),
});
