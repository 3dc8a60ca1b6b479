import { z } from "zod";
import { jsonDocument } from "../../../json_document.ts";

const change = {
  node: z.string().describe("Name of the node."),
  changes: z.array(z.string()).describe("Text such as `Kubernetes 1.36.3 → 1.37.2`."),
};

/** The steps of an upgrade. */
export const upgradeStepFields = {
  etcd: z.array(z.object(change)).describe("etcd members, upgraded first and one at a time."),
  masters: z.array(z.object({
    ...change,
    apply: z.boolean().describe("Whether this master also upgrades cluster-wide resources."),
  })).describe("Masters, upgraded next and one at a time."),
  workers: z.array(z.array(z.object(change)))
    .describe("Workers, upgraded last. Each inner list is upgraded in parallel."),
};

export const upgradePlanDocument = jsonDocument("UpgradePlan", {
  commands: ["upgrade", "apply"],
  meaning:
    "The planned upgrade. Events follow, except with `--dry-run` or if all nodes are up to " +
    "date.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  ...upgradeStepFields,
  snapshot: z.string().optional().describe(
    "File on this machine for an etcd snapshot. Absent if the upgrade does not change etcd data.",
  ),
  renewsCertificates: z.boolean()
    .describe(
      "True for every upgrade, which ends with new certificates. If all nodes are up to date: whether some expire soon.",
    ),
});
