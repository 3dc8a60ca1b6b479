import { changeableAssets } from "../../../assets/change_assets.ts";
import { renewLeaves } from "../../../assets/renew_leaves.ts";
import { allNodes, type NodeDefinition } from "../../../definition/cluster_definition.ts";
import {
  expiringSoon,
  listAssetCertificates,
  type ListedCertificate,
  listNodeCertificates,
} from "../../../cluster/certificates/list_certificates.ts";
import {
  chooseRenewalOrder,
  type RenewalOrder,
  type RenewalState,
  renewNodes,
  sortUnhealthyFirst,
} from "../../../operations/renew/renew_certificates.ts";
import { type CertificatePlan, type ClusterPlan, getNodePlan } from "../../../plan/plan.ts";
import { clusterRenewalDays } from "../../../plan/plan_certificates.ts";
import { isLeafFile } from "../../../plan/plan_secrets.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safe, safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { ClusterSession } from "../../session/cluster_session.ts";
import { confirmQuorumLoss } from "../../session/confirm.ts";
import { queryCluster, queryEtcdMembers } from "../../session/query_cluster.ts";
import { loadCluster, selectNodes } from "../../session/load_cluster.ts";
import type { renewalPlanDocument } from "./certs_documents.ts";

export type CertsRenewOptions = OperationOptions & {
  readonly force?: true | undefined;
  readonly forceQuorumLoss?: string | undefined;
};

/**
 * Runs `hakube certs renew`.
 * @returns one outcome per node; none after a dry run
 */
export async function runCertsRenew(
  path: string,
  names: readonly string[],
  options: CertsRenewOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { ports, terminal } = context;
  const loaded = await loadCluster(path, { ...options, allowEdited: true }, context);
  const { plan } = loaded;
  const { clusterName } = plan.definition;
  const forceQuorumLoss = confirmQuorumLoss(options.forceQuorumLoss, clusterName);
  const named = selectNodes(plan, names);
  const assets = changeableAssets(plan, loaded.assets, ports);
  const cluster = { ...loaded, assets };
  await using session = await ClusterSession.open(path, cluster, named, options, context, {
    installsKeys: true,
    warnAboutExpiry: false,
  });
  await session.waitUntilIdle();
  const now = ports.clock.now();
  const { nodes, certificates, order } = await session.check(
    plan.definition.masters,
    () => planOrder(session, named, forceQuorumLoss, now),
  );
  const force = options.force ?? false;
  const all = [...await listAssetCertificates(plan, assets, now), ...certificates];
  const days = clusterRenewalDays(plan.definition);
  const document = renewalPlan({ clusterName, nodes, certificates: all, order, force, days });
  const summary = { text: renewalText(document, nodes, days), document };
  if (!await session.confirmPlan(summary, "Renew these certificates?")) return [];
  const isForced = force ? belongsTo(plan, nodes) : () => false;
  const written = await assets.change(() => renewLeaves(plan, assets.directory, ports, isForced));
  if (!options.quiet && !options.json) {
    for (const { path, reason } of written) {
      terminal.err(safe`${assets.directory}/${path}: ${reason}\n`);
    }
  }
  return await session.watch(() =>
    renewNodes(session.runs, nodes, { order, force, forceQuorumLoss })
  );
}

/** Decides in which order the named nodes are renewed: masters first. @throws PreconditionError */
async function planOrder(
  session: ClusterSession,
  named: readonly NodeDefinition[],
  forceQuorumLoss: boolean,
  now: Date,
): Promise<{
  readonly nodes: readonly NodeDefinition[];
  readonly certificates: RenewalState["certificates"];
  readonly order: RenewalOrder;
}> {
  const { clusterName, masters } = session.cluster.plan.definition;
  const names = allNodes(session.cluster.plan.definition).map(({ nodeName }) => nodeName);
  const certificates = listNodeCertificates(
    names,
    await queryCluster(session, "certificates"),
    now,
  );
  const etcdMembers = await queryEtcdMembers(session);
  const workers = named.filter(({ role }) => role === "worker");
  const selected = sortUnhealthyFirst(
    named.filter(({ role }) => role === "master"),
    etcdMembers,
  );
  const order = chooseRenewalOrder({
    clusterName,
    masters,
    selected,
    connected: new Set(session.runs.nodes.keys()),
    etcdMembers,
    certificates,
    etcdClusters: new Map(
      session.masters.map(({ node, facts }) => [node.nodeName, facts.etcdClusterId]),
    ),
    forceQuorumLoss,
  });
  return { nodes: [...selected, ...workers], certificates, order };
}

/** Returns a test for whether a certificate is for one of these nodes. */
function belongsTo(
  plan: ClusterPlan,
  nodes: readonly NodeDefinition[],
): (certificate: CertificatePlan) => boolean {
  const paths = new Set(
    nodes.flatMap(({ nodeName }) =>
      getNodePlan(plan, nodeName).secrets.filter(isLeafFile).map(({ source }) =>
        source.kind === "asset" ? source.path : ""
      )
    ),
  );
  return ({ certificatePath }) => paths.has(certificatePath);
}

type RenewalPlan = DocumentFields<typeof renewalPlanDocument>;

/** Counts what will be renewed in the assets and on each node. */
export function renewalPlan({ clusterName, nodes, certificates, order, force, days }: {
  readonly clusterName: string;
  readonly nodes: readonly NodeDefinition[];
  /** In the assets and on the nodes. */
  readonly certificates: readonly ListedCertificate[];
  readonly order: RenewalOrder;
  readonly force: boolean;
  /** Without `force`, certificates with fewer days left are renewed. */
  readonly days: number;
}): RenewalPlan {
  const places = [undefined, ...nodes.map(({ nodeName }) => nodeName)].map((node) => {
    const renewable = certificates.filter((certificate) =>
      certificate.node === node && ["render", "renew"].includes(certificate.renewal)
    );
    const renewed = force ? renewable.length : expiringSoon(renewable, days).length;
    return { node, certificates: renewable.length, renewed };
  });
  return { kind: "RenewalPlan", clusterName, order, force, places };
}

function renewalText(
  { clusterName, order, force, places }: RenewalPlan,
  nodes: readonly NodeDefinition[],
  days: number,
): SafeText {
  const masters = nodes.filter(({ role }) => role === "master");
  const byName = new Map(nodes.map((node) => [node.nodeName, node]));
  const lines = places.flatMap(({ node: name, certificates, renewed }) => {
    const node = byName.get(name ?? "");
    // There may be hundreds of workers, and most of them need nothing.
    if (node?.role === "worker" && renewed === 0) return [];
    const place = node === undefined ? "assets" : `${name} (${node.ssh.host})`;
    return [`  ${place}: ${renewed} of ${certificates}`];
  });
  const restart = "etcd and the control plane restart on";
  const sequence = order === "together"
    ? `${restart} all masters at the same time, because etcd has already lost quorum`
    : masters.length === 0
    ? "the kubelets restart, and pods keep running"
    : masters.length > 1
    ? `${restart} one master after another`
    : `${restart} this master; if it is the only one, the API is unavailable for a moment`;
  return safeLines([
    force
      ? `All certificates of "${clusterName}" will be renewed:`
      : `Certificates of "${clusterName}" that expire within ${days} days will be renewed:`,
    ...lines,
    sequence,
  ]);
}
