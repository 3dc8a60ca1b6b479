import * as z from "zod";
import { namesOf } from "../../definition/cluster_definition.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { listNames } from "../../text.ts";
import { ask, type Plan } from "../plan.ts";
import { scriptsField } from "../planned_scripts.ts";
import type { ComparedSituation } from "../planner/situation.ts";
import { planPackService } from "../serve_pack.ts";
import { versionObjections } from "../upgrade/upgrade_stage.ts";
import { castOf, rehearsalStage } from "./rehearsal_stage.ts";

export const rehearsalPlanDocument = jsonDocument("RehearsalPlan", {
  commands: ["upgrade", "apply"],
  meaning: "With `--rehearse`: what the nodes will try. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  kubernetesVersion: z.string().describe("The version of the programs."),
  controlPlane: z.string().optional()
    .describe("The master that starts the control plane. Absent if no master is chosen."),
  kubelets: z.array(z.string()).describe("Nodes on which the kubelet reads its settings."),
  ...scriptsField,
});

/**
 * The plan of `--rehearse`: all chosen nodes try what the command would give them, whether or not that differs.
 * @param leftOut says which settings the command would not give them
 */
export async function rehearsalPlan(
  situation: ComparedSituation,
  leftOut: readonly string[] = [],
): Promise<Plan> {
  const { cluster, chosen, compared: { observed, present }, differences } = situation;
  const { definition: { clusterName, kubernetesVersion } } = cluster.spec;
  const cast = castOf(situation, chosen);
  const nodes = present.filter((node) => chosen.includes(node));
  const objections = versionObjections(cluster, { observed, nodes, chosen });
  const document: DocumentFields<typeof rehearsalPlanDocument> = {
    kind: "RehearsalPlan",
    clusterName,
    kubernetesVersion,
    ...cast,
  };
  const stage = rehearsalStage(situation, cast);
  return {
    document,
    heading: `"${clusterName}" stays as it is. This is only a rehearsal:`,
    stages: [
      ...(await planPackService(cluster)).stages,
      { ...stage, alsoNeeds: [{ kind: "compare", nodes: [], objections }] },
    ],
    observed,
    concerns: namesOf(chosen).filter((name) => !differences.missing.includes(name)),
    onlyRehearses: true,
    confirmation: ask("Run the rehearsal?"),
    hints: leftOut,
    nextSteps: () => [
      cast.kubelets.length === 0
        ? "Nothing was rehearsed, because none of the chosen nodes is available."
        : `The rehearsal of Kubernetes ${kubernetesVersion} has passed on ${
          listNames(cast.kubelets, 5)
        }.`,
      ...leftOut,
    ],
  };
}
