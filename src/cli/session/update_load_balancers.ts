import { oldAddresses } from "../../assets/cluster_settings.ts";
import { readStateScript } from "../../assets/templates.ts";
import { nodesWithOldMasters } from "../../cluster/old_masters.ts";
import { parseNodes } from "../../cluster/state/cluster_state.ts";
import { queryConnected } from "../../cluster/state/query_nodes.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import { safe } from "../../safe_text.ts";
import type { CommandContext } from "../cli_context.ts";
import type { OperationOptions } from "../options.ts";
import { ClusterSession } from "./cluster_session.ts";

/**
 * Updates the lists of masters in the load balancers on the nodes, after or before the masters change. A node that is off
 * keeps its old list, and `hakube status` reports it.
 * @param session of the command that changes the masters
 * @param plan has the masters for the lists
 * @param except names of nodes that the command changes itself
 * @returns one outcome per updated node
 */
export async function updateLoadBalancers(
  path: string,
  { session, plan, except }: {
    readonly session: ClusterSession;
    readonly plan: ClusterPlan;
    readonly except: readonly string[];
  },
  options: OperationOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { definition } = plan;
  // `hakube apply` will install another load balancer, with a new list.
  const changes = oldAddresses(session.cluster.assets.clusterRecord ?? {}, plan).length > 0;
  if (changes || definition.loadBalancer.type === "external") return [];
  const program = await readStateScript(context.ports.files);
  const { answers } = await queryConnected(session.masters, "versions", program);
  const running = [...answers.values()].map(({ nodes }) => parseNodes(nodes))
    .find(({ length }) => length > 0)?.filter(({ ready }) => ready !== "Unknown") ?? [];
  const nodes = nodesWithOldMasters(definition, running, definition.masters)
    .filter(({ nodeName }) => !except.includes(nodeName));
  if (nodes.length === 0) return [];

  if (!options.json && !options.quiet) {
    context.terminal.err(safe`\nUpdating the list of masters on the other nodes:\n`);
  }
  // The first session has no connections to these nodes.
  const cluster = { ...session.cluster, plan, warnings: [] };
  await using other = await ClusterSession.open(path, cluster, nodes, options, context, {
    warnAboutExpiry: false,
    showsAllMasters: false,
  });
  return await other.watch(() =>
    Promise.all(nodes.map(async ({ nodeName }) => {
      const outcome = await other.runs.run(nodeName, "load_balancer");
      other.show({ kind: "run-ended", node: nodeName, outcome });
      return outcome;
    }))
  );
}
