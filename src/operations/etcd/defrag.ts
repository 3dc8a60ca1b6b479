import * as z from "zod";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { observe } from "../../cluster/observe.ts";
import { assertClusterInstalled } from "../../cluster/preconditions.ts";
import type { Member } from "../../cluster/quorum.ts";
import { isFull } from "../../cluster/facts/etcd_members.ts";
import { etcd } from "../../cluster/facts/facts.ts";
import { required } from "../../cluster/required_facts.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import { waitUntilAllowed } from "../check_work.ts";
import { ask, type Operation, type Plan, type Stage } from "../plan.ts";
import { scriptsField } from "../planned_scripts.ts";
import { oneByOne } from "../stage_runs.ts";

export const defragPlanDocument = jsonDocument("DefragPlan", {
  commands: ["etcd defrag"],
  meaning: "The members of etcd that will be defragmented. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  members: z.array(z.object({
    node: z.string().describe("Name of the master."),
    dbSize: z.int().describe("Size of its database in bytes."),
  })).describe("In the order of the work. The leader is last."),
  isFull: z.boolean().describe(
    "Whether etcd refuses changes. Then old revisions are deleted first.",
  ),
  ...scriptsField,
});

type DefragPlan = Pick<DocumentFields<typeof defragPlanDocument>, "members" | "isFull">;

/** Returns the unused space in etcd's files, and lets a full etcd accept changes again. */
export function defrag(): Operation {
  return {
    // A full etcd stops every other command, so an edited library must not stop this one.
    rescues: true,
    prepare(cluster) {
      assertClusterInstalled(cluster);
      return [];
    },
    plan: async (cluster) => defragPlan(cluster, await planNow(cluster)),
  };
}

async function planNow(cluster: LiveCluster): Promise<DefragPlan> {
  const [failure] = cluster.runs.failures.values().filter(({ failure }) => failure !== "removed");
  if (failure !== undefined) throw failure;
  const seen = await observe(cluster, { etcd });
  return planDefrag(cluster.spec.definition.masters, required(seen.etcd));
}

/** Puts the members in order. The leader is last, because its pause affects all others. */
export function planDefrag(
  masters: readonly NodeDefinition[],
  members: readonly Member[],
): DefragPlan {
  const owners = new Map(masters.map((master) => [peerUrl(master), master.nodeName]));
  const rank = ({ status }: Member): number => Number(status?.isLeader ?? false);
  return {
    members: members.toSorted((one, other) => rank(one) - rank(other))
      .map(({ peerUrl, status }) => ({
        node: owners.get(peerUrl) ?? "",
        dbSize: status?.dbSize ?? 0,
      })),
    isFull: isFull(members),
  };
}

function defragPlan(cluster: LiveCluster, fields: DefragPlan): Plan {
  const { clusterName } = cluster.spec.definition;
  const document: DocumentFields<typeof defragPlanDocument> = {
    kind: "DefragPlan",
    clusterName,
    ...fields,
  };
  const first = fields.members.slice(0, 1).map(({ node }) => node);
  let after = fields;
  return {
    document,
    stages: [
      ...(fields.isFull
        ? [stage("delete old revisions, because etcd is full", "compact", first)]
        : []),
      stage(
        "defragment one master after another",
        "defrag",
        fields.members.map(({ node }) => node),
        sizes(fields),
      ),
      ...(fields.isFull ? [stage("allow changes again", "disarm", first)] : []),
    ],
    notes: ["while a member is defragmented, the API server on its master does not answer"],
    confirmation: ask("Defragment etcd?"),
    async verify() {
      await waitUntilAllowed([{ kind: "defrag", nodes: first }], cluster);
      after = await planNow(cluster);
    },
    nextSteps: () => [`size of etcd afterwards: ${sizes(after).join(", ")}`],
  };
}

function stage(
  title: string,
  task: string,
  nodes: readonly string[],
  details: readonly string[] = [],
): Stage {
  const runs = oneByOne({ script: "defrag_etcd", nodes, parameters: { task } });
  return { title, details, runs };
}

function sizes({ members }: DefragPlan): string[] {
  return members.map(({ node, dbSize }) => `${node} has ${(dbSize / 2 ** 20).toFixed(1)} MiB`);
}
