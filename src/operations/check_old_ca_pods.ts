import { apiClientPods, oldCAConfirmedSince } from "../cluster/certificates/old_ca_pods.ts";
import type { LiveCluster } from "../cluster/live_cluster.ts";
import { observe } from "../cluster/observe.ts";
import { unlessDown } from "../cluster/required_facts.ts";
import { PreconditionError } from "../errors.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { listNames } from "../text.ts";
import type { Plan, Stage } from "./plan.ts";
import type { PlannedScript } from "./planned_scripts.ts";
import { procedureOf } from "./stage_runs.ts";

const maxNames = 10;

/** @throws PreconditionError if an API server would get a certificate that running pods cannot verify */
export async function assertPodsKnowCA({ stages }: Plan, cluster: LiveCluster): Promise<void> {
  const renewed = new Set(stages.flatMap((stage) => certifiedNodes(stage, cluster)));
  const { masters } = cluster.spec.definition;
  if (cluster.assets.clusterRecord === undefined) return;
  if (!masters.some(({ nodeName }) => renewed.has(nodeName))) return;
  const { since } = await observe(cluster, { since: oldCAConfirmedSince }, masters);
  const times = [...since.values()].flatMap((time) => time?.getTime() ?? []);
  if (times.length === 0) return;
  // All masters have published the new CA before the first one got a certificate from it.
  const publishedAt = Math.min(...times);
  // If the API is down, the pods have nothing to lose.
  const pods = unlessDown((await observe(cluster, { apiClientPods })).apiClientPods) ?? [];
  const old = pods.filter(({ startedAt }) => startedAt.getTime() < publishedAt);
  if (old.length === 0) return;
  const namespaces = [...new Set(old.map(({ namespace }) => namespace))].slice(0, maxNames);
  const names = listNames(old.map(({ namespace, name }) => `${namespace}/${name}`), maxNames);
  throw new PreconditionError(
    `a new certificate of an API server would cut off the pods that started before hakube rotate ca: ${names}`,
    [
      ...namespaces.map((namespace) =>
        `to restart them: kubectl rollout restart deployment,daemonset,statefulset --namespace ${
          quoteForShell(namespace)
        }`
      ),
      "delete the pods that this does not replace, then run the same command again",
    ],
  );
}

/** Names the nodes on which a stage issues the certificate of the API server, if they are masters. */
function certifiedNodes(stage: Stage, { runs }: LiveCluster): string[] {
  const { alsoNeeds = [], effects = [], rescue } = stage;
  // Without a rescue, the API stays down for all pods. The removal of the old CAs must be able to continue.
  if (rescue !== undefined || alsoNeeds.some(({ kind }) => kind === "remove-cas")) return [];
  const due = alsoNeeds.find(({ kind }) => kind === "renew")?.nodes;
  if (due !== undefined) return [...due];
  const { scripts, nodes: all } = procedureOf(stage.runs);
  return [
    ...scripts.filter(issuesCertificate).flatMap(({ nodes = all }) => nodes),
    ...effects.filter(({ kind, node }) =>
      kind === "join" && !runs.nodes.get(node)?.greeting.controlPlane
    ).map(({ node }) => node),
  ];
}

function issuesCertificate({ name, parameters }: PlannedScript): boolean {
  return ["renew", "upgrade_node", "api_address"].includes(name) || parameters["renews"] === "yes";
}
