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
