/** This folder renews certificates, in an order that lets etcd keep its quorum. */

import { Buffer } from "node:buffer";
import * as z from "zod";
import { unfinishedRecoveryError } from "../../assets/assets_state.ts";
import { hasUntrustedCAs } from "../../assets/cluster_record.ts";
import { changesLifetime } from "../../assets/cluster_settings.ts";
import { renewLeaves } from "../../assets/renew_leaves.ts";
import {
  expiringSoon,
  type ListedCertificate,
} from "../../cluster/certificates/list_certificates.ts";
import { isRenewable, tooShort } from "../../cluster/certificates/renewal_due.ts";
import { observeCertificates } from "../../cluster/certificates/observe_certificates.ts";
import { type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { lostWorkerHints, withoutGone } from "../../cluster/lost_workers.ts";
import { observe } from "../../cluster/observe.ts";
import { blameUnreachable, confirmQuorumLoss } from "../../cluster/preconditions.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { etcd, isApiReady } from "../../cluster/facts/facts.ts";
import { certificateEnd } from "../../cluster/facts/master_state.ts";
import {
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { clusterRenewalDays, leafValidityHours } from "../../spec/certificate_specs.ts";
import { isLeafFile } from "../../spec/secret_specs.ts";
import { type CertificateSpec, type ClusterSpec, getNodeSpec } from "../../spec/spec.ts";
import { formatCount } from "../../text.ts";
import { ask, type Operation, type Stage, type StageGuards } from "../plan.ts";
import { scriptsField, scriptsOf } from "../planned_scripts.ts";
import { runInOrder } from "../stage_runs.ts";
import {
  chooseRenewalOrder,
  type RenewalOptions,
  type RenewalOrder,
  renewalRuns,
  sortUnhealthyFirst,
} from "./renew_certificates.ts";
import { assertNoneRemoved } from "../../cluster/removed_nodes.ts";

export const renewalPlanDocument = jsonDocument("RenewalPlan", {
  commands: ["certs renew", "apply", "adopt"],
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
  ...scriptsField,
});

type RenewalPlan = DocumentFields<typeof renewalPlanDocument>;

export interface RenewRequest {
  /** None for all nodes. */
  readonly names: readonly string[];
  /** Whether to renew certificates that do not expire soon, too. */
  readonly force: boolean;
  /** The name of the cluster, if etcd may lose its quorum. */
  readonly forceQuorumLoss: string | undefined;
}

/** Renews the certificates in the assets and on the nodes. */
export function renew({ names, force, forceQuorumLoss }: RenewRequest): Operation {
  return {
    installsKeys: true,
    renewsCertificates: true,
    knowsRecovery: true,
    prepare({ spec }) {
      confirmQuorumLoss(forceQuorumLoss, spec.definition.clusterName);
      return selectNodes(spec, names);
    },
    async plan(cluster) {
      assertNoneRemoved(cluster.runs.failures, names);
      const { definition } = cluster.spec;
      const choices = { force, forceQuorumLoss: forceQuorumLoss !== undefined };
      await refreshGreetings(cluster);
      const renewal = await blameUnreachable(
        cluster,
        definition.masters,
        () => planRenewal(cluster, withoutGone(cluster, selectNodes(cluster.spec, names)), choices),
      );
      const { document, nodes } = renewal;
      // If the certificates have expired, all masters get the new CAs at once.
      if (hasUntrustedCAs(cluster.assets.clusterRecord) && renewal.order !== "together") {
        throw unfinishedRecoveryError(cluster.assets.directory);
      }
      return {
        document,
        heading: describeChoice(definition, renewal),
        stages: [{
          title: "renew certificates",
          ...renewal.guards,
          details: describePlaces(renewal),
          before: () => renewAssets(cluster, nodes, force),
          runs: renewalRuns(cluster, nodes, renewal),
        }],
        notes: [describeRestarts(renewal)],
        hints: [...lostWorkerHints(cluster), ...lifetimeHints(cluster)],
        confirmation: ask("Renew these certificates?"),
      };
    },
  };
}

function describeChoice(
  definition: ClusterDefinition,
  { force, lengthened = [] }: Renewal,
): string {
  const ofCluster = `of "${definition.clusterName}"`;
  if (force) return `All certificates ${ofCluster} will be renewed:`;
  const days = Math.floor(leafValidityHours(definition) / 24);
  const short = lengthened.length === 0 ? "" : `, or were issued for less than ${days} days,`;
  const soon = `expire within ${clusterRenewalDays(definition)} days`;
  return `Certificates ${ofCluster} that ${soon}${short} will be renewed:`;
}

function lifetimeHints({ spec, assets }: LiveCluster): string[] {
  if (!changesLifetime(assets.clusterRecord ?? {}, spec)) return [];
  return [
    "to store the new lifetime in the cluster, for masters that join: hakube apply DEFINITION",
  ];
}

/**
 * Renews all certificates of these nodes. Their order depends on the health that etcd has by then.
 * @param upgraded names of the nodes that an earlier stage upgrades. What it renews there is not renewed again.
 */
export function renewalStage(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
  upgraded: readonly string[] = [],
  after: () => Promise<void> | void = () => {},
): Stage {
  const startedAt = new Map(
    upgraded.map((name) => [name, cluster.runs.nodes.get(name)?.greeting.clock]),
  );
  let planned: Promise<Renewal> | undefined;
  const options = { force: true, forceQuorumLoss: false };
  const plan = () => planned ??= planRenewal(cluster, nodes, options);
  const hasMaster = nodes.some(({ role }) => role === "master");
  const restarts = nodes.some(({ role, nodeName }) =>
    role === "master" && !startedAt.has(nodeName)
  );
  return {
    title: hasMaster
      ? "renew all certificates, one master after another"
      : `renew the certificates of these workers${
        upgraded.length > 0 ? "" : ", which are due or damaged"
      }`,
    after,
    // Unlike `certs renew`, it is no cure for a weak cluster.
    alsoNeeds: [{ kind: hasMaster ? "restart" : "compare", nodes: namesOf(nodes) }],
    details: hasMaster ? [] : namesOf(nodes),
    retry: "hakube certs renew --force DEFINITION",
    check: async () => ({ alsoNeeds: [], ...(await plan()).guards }),
    document: async () => (await plan()).document,
    before: () =>
      renewAssets(cluster, nodes.filter(({ nodeName }) => !startedAt.has(nodeName)), true),
    runs: {
      nodes: namesOf(nodes),
      // Earlier stages may install nodes, so the plan names both scripts whatever the nodes have today.
      scripts: [
        ...scriptsOf([restarts && "renew"], options),
        ...scriptsOf(["renew_kubelet"], { force: true }),
      ],
      async run(sequence) {
        const renewal = await plan();
        await runInOrder(sequence, renewalRuns(cluster, renewal.nodes, renewal, startedAt));
      },
    },
  };
}

interface Renewal extends RenewalOptions {
  /** In their order: masters first. */
  readonly nodes: readonly NodeDefinition[];
  readonly document: RenewalPlan;
  readonly guards: StageGuards;
}

/** @throws PreconditionError if etcd would lose its quorum */
async function planRenewal(
  cluster: LiveCluster,
  named: readonly NodeDefinition[],
  { force, forceQuorumLoss }: Omit<RenewalOptions, "order">,
): Promise<Renewal> {
  const { clusterName, masters } = cluster.spec.definition;
  const certificates = await observeCertificates(cluster);
  const seen = await observe(cluster, { etcd, isApiReady });
  const etcdMembers = unlessDown(seen.etcd);
  // API servers that work restart last, because new certificates may bring the others back.
  const rank = ({ nodeName }: NodeDefinition): number =>
    Number(seen.isApiReady.get(nodeName) ?? true);
  const selected = sortUnhealthyFirst(
    named.filter(({ role }) => role === "master").toSorted((one, other) => rank(one) - rank(other)),
    etcdMembers,
  );
  const order = chooseRenewalOrder({
    clusterName,
    masters,
    selected,
    connected: new Set(cluster.runs.nodes.keys()),
    etcdMembers,
    certificates: certificates.filter(({ node }) => namesOf(masters).includes(node ?? "")),
    etcdClusters: new Map(
      cluster.masters.map(({ node, greeting }) => [node.nodeName, greeting.etcdClusterId]),
    ),
    forceQuorumLoss,
  });
  const nodes = [...selected, ...named.filter(({ role }) => role === "worker")];
  const days = clusterRenewalDays(cluster.spec.definition);
  const short = tooShort(certificates, cluster.spec.definition);
  const lengthened = namesOf(nodes).filter((name) => short.some(({ node }) => node === name));
  const document = renewalPlan({
    clusterName,
    nodes,
    certificates,
    order,
    force,
    days,
    lengthened,
  });
  const guards = renewalGuards(namesOf(selected), document, certificates, forceQuorumLoss);
  return { nodes, order, force, forceQuorumLoss, lengthened, document, guards };
}

/** @param masters names of those that the user has selected */
function renewalGuards(
  masters: readonly string[],
  { order, places }: RenewalPlan,
  certificates: readonly ListedCertificate[],
  forceQuorumLoss: boolean,
): StageGuards {
  if (forceQuorumLoss) return { rescue: "the user accepts an outage" };
  const hasExpired = certificates.some(({ node = "", daysLeft = -1 }) =>
    masters.includes(node) && daysLeft < 0
  );
  if (hasExpired || order === "together") {
    return { rescue: "only a renewal repairs expired or damaged certificates" };
  }
  // Without certificates in its answer, hakube cannot know that a master has nothing to renew.
  const idle = places.filter((place) => place.certificates > 0 && place.renewed === 0);
  // A broken master that renews nothing is not cured, so it does not excuse the restart of the others.
  const nodes = masters.filter((name) => !idle.some(({ node }) => node === name));
  return { alsoNeeds: [{ kind: "renew", nodes }] };
}

/** Renews the certificates in the assets that expire soon, and with `force` all of these nodes. */
export async function renewAssets(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
  force: boolean,
): Promise<void> {
  const { spec, assets, ports, say } = cluster;
  const isForced = force ? belongsTo(spec, nodes) : () => false;
  const written = await assets.change(() => renewLeaves(spec, assets.directory, ports, isForced));
  const count =
    spec.certificates.filter(({ certificatePath }) =>
      written.some(({ path }) => path === certificatePath)
    ).length;
  if (written.length === 0) return;
  say(
    `renewed ${formatCount(count, "certificate")} in ${assets.directory}`,
    written.map(({ path, reason }) => `${path}: ${reason}`),
  );
  await warnAboutEarlyEnd(cluster);
}

/** No certificate works for longer than its CA, so the user may get less than the definition says. */
async function warnAboutEarlyEnd({ spec, assets, ports, say }: LiveCluster): Promise<void> {
  const wanted = ports.clock.now().getTime() + leafValidityHours(spec.definition) * 3_600_000;
  const ends = await Promise.all(
    spec.cas.map(async ({ certificatePath }) =>
      certificateEnd(Buffer.from(await assets.read(certificatePath)).toString("base64"))
        ?.getTime() ?? wanted
    ),
  );
  const first = Math.min(...ends);
  if (first >= wanted) return;
  const day = new Date(first).toISOString().slice(0, 10);
  say(`warning: a CA ends on ${day}, so its certificates do not get their whole lifetime`);
}

/** Returns a test for whether a certificate is for one of these nodes. */
function belongsTo(
  spec: ClusterSpec,
  nodes: readonly NodeDefinition[],
): (certificate: CertificateSpec) => boolean {
  const paths = new Set(
    nodes.flatMap(({ nodeName }) =>
      getNodeSpec(spec, nodeName).secrets.filter(isLeafFile).map(({ source }) =>
        source.kind === "asset" ? source.path : ""
      )
    ),
  );
  return ({ certificatePath }) => paths.has(certificatePath);
}

/** Counts what will be renewed in the assets and on each node. */
export function renewalPlan({ clusterName, nodes, certificates, order, force, days, lengthened }: {
  readonly clusterName: string;
  readonly nodes: readonly NodeDefinition[];
  /** In the assets and on the nodes. */
  readonly certificates: readonly ListedCertificate[];
  readonly order: RenewalOrder;
  readonly force: boolean;
  /** Without `force`, certificates with fewer days left are renewed. */
  readonly days: number;
  readonly lengthened?: RenewalOptions["lengthened"];
}): RenewalPlan {
  const places = [undefined, ...namesOf(nodes)].map((node) => {
    const renewable = certificates.filter(isRenewable).filter((one) => one.node === node);
    const isForced = force || lengthened?.includes(node ?? "");
    const renewed = isForced ? renewable.length : expiringSoon(renewable, days).length;
    return { node, certificates: renewable.length, renewed };
  });
  return { kind: "RenewalPlan", clusterName, order, force, places };
}

function describePlaces({ document, nodes }: Renewal): string[] {
  const byName = new Map(nodes.map((node) => [node.nodeName, node]));
  return document.places.flatMap(({ node: name, certificates, renewed }) => {
    const node = byName.get(name ?? "");
    // There may be hundreds of workers, and most of them need nothing.
    if (node?.role === "worker" && renewed === 0) return [];
    const place = node === undefined ? "assets" : `${name} (${node.ssh.host})`;
    return [`${place}: ${renewed} of ${certificates}`];
  });
}

function describeRestarts({ order, nodes }: Renewal): string {
  const restart = "etcd and the control plane restart on";
  if (order === "together") {
    return `${restart} all masters at the same time, because etcd has already lost quorum`;
  }
  const masters = nodes.filter(({ role }) => role === "master").length;
  if (masters === 0) return "the kubelets restart, and pods keep running";
  return masters > 1
    ? `${restart} one master after another`
    : `${restart} this master; if it is the only one, the API is unavailable for a moment`;
}
