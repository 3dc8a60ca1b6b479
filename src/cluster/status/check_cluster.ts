import { daysUntil, renewalDays } from "../../assets/pki/certificate_facts.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerAddress, formatEndpoint } from "../../definition/endpoint.ts";
import { peerUrl } from "../../plan/etcd_environment.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import { clusterRenewalDays } from "../../plan/plan_certificates.ts";
import { computeQuorum, type Quorum, quorumProblem } from "../quorum.ts";
import { type EtcdMember, fullMessage, isFull, isSpaceAlarm } from "../state/etcd_members.ts";
import type { MasterObservation, ReachedMaster } from "../state/observe_masters.ts";
import {
  checkNodes,
  checkPods,
  checkWebhooks,
  controlPlaneComponents,
  nodeStatuses,
  versionProblem,
} from "./check_nodes.ts";
import { checkDefaultVersions } from "./check_default_versions.ts";
import { checkKeys, checkRepairs, type KnownAssets } from "./check_keys.ts";
import { checkSnapshots, newestSnapshot } from "./check_snapshots.ts";
import { checkUserKubeconfigs } from "./check_user_kubeconfigs.ts";
import {
  type CertificateStatus,
  type ClusterStatus,
  combineObservations,
  type EtcdStatus,
  type MasterStatus,
  note,
  type ObservedCluster,
  problem,
  type StatusFinding,
} from "./cluster_status.ts";
import { quoteForShell } from "../../quote_for_shell.ts";

/**
 * Checks the health of a cluster.
 * @param observations of all masters of the definition, in its order
 * @param others findings from the comparison with the definition
 */
export function checkCluster(
  plan: ClusterPlan,
  observations: readonly MasterObservation[],
  now: Date,
  assets: KnownAssets = {},
  others: readonly StatusFinding[] = [],
): ClusterStatus {
  const observed = combineObservations(plan, observations, now);
  const { definition } = plan;
  const address = formatEndpoint(definition.masterLoadBalancerAddress);
  const findings = [...runChecks(observed, assets), ...others].toSorted((one, other) =>
    Number(one.severity === "note") - Number(other.severity === "note")
  );
  const mastersWhere = (ready: boolean) =>
    observed.reached.filter(({ master }) => (master.readyz.get(address) === 200) === ready)
      .map(({ node }) => node.nodeName);
  return {
    clusterName: definition.clusterName,
    healthy: findings.every(({ severity }) => severity === "note"),
    findings,
    nodes: nodeStatuses(observed),
    masters: definition.masters.map((node) => masterStatus(node, observed)),
    etcd: etcdStatus(observed),
    loadBalancer: {
      address,
      readyFrom: mastersWhere(true),
      notReadyFrom: mastersWhere(false),
      heldBy: definition.loadBalancer.type === "keepalived"
        ? virtualAddressHolders(observed)
        : undefined,
    },
    certificates: certificateStatuses(observed),
    newestSnapshot: newestSnapshot(observed),
  };
}

function runChecks(observed: ObservedCluster, assets: KnownAssets): StatusFinding[] {
  return [
    ...checkMasters(observed),
    ...checkEtcd(observed),
    ...checkApiServers(observed),
    ...checkLoadBalancer(observed),
    ...checkVirtualAddress(observed),
    ...checkNodes(observed),
    ...checkPods(observed),
    ...checkWebhooks(observed),
    ...checkDefaultVersions(observed.plan),
    ...checkCertificates(observed),
    ...checkKeys(observed, assets),
    ...checkRepairs(assets),
    ...checkSnapshots(observed),
    ...checkUserKubeconfigs(observed),
  ];
}

function masterStatus(node: NodeDefinition, observed: ObservedCluster): MasterStatus {
  const { reached, cluster } = observed;
  const { nodeName } = node;
  const own = reached.find((one) => one.node.nodeName === nodeName);
  const fingerprints = balancedFingerprints(reached);
  const pods = cluster?.pods.filter((pod) =>
    pod.nodeName === nodeName && pod.isReady &&
    controlPlaneComponents.some((component) => component === pod.component)
  );
  const days = certificateStatuses(observed).filter((one) => one.node === nodeName)
    .map(({ daysLeft }) => daysLeft ?? -1);
  return {
    name: nodeName,
    reached: own !== undefined,
    readyz: bestReadyz(reached, apiServerAddress(node)),
    behindLoadBalancer: own === undefined || fingerprints.size === 0
      ? undefined
      : fingerprints.has(own.master.ownFingerprint),
    ...memberFields(node, observed),
    podsReady: pods?.length,
    certificateDays: days.length === 0 ? undefined : Math.min(...days),
  };
}

function memberFields(
  node: NodeDefinition,
  { etcd }: ObservedCluster,
): Pick<MasterStatus, "etcd" | "dbSize" | "raftIndex"> {
  const member = etcd?.find((one) => one.peerUrl === peerUrl(node));
  return {
    etcd: etcd === undefined ? "unknown" : memberState(member, computeQuorum(etcd)),
    dbSize: member?.status?.dbSize,
    raftIndex: member?.status?.raftIndex,
  };
}

function memberState(member: EtcdMember | undefined, { state }: Quorum): MasterStatus["etcd"] {
  if (member === undefined) return "not a member";
  if (member.isLearner) return "learner";
  if (member.isHealthy) return member.status?.isLeader ? "leader" : "follower";
  if (!member.isRunning) return "down";
  return isSlow(member) && state !== "lost" ? "slow" : "no quorum";
}

/** A member that follows a leader has quorum. One that runs but does not even report its status is slow too. */
function isSlow({ isHealthy, isRunning, status }: EtcdMember): boolean {
  return !isHealthy && isRunning && (status === undefined || status.leader !== undefined);
}

function etcdStatus({ etcd }: ObservedCluster): EtcdStatus | undefined {
  return etcd && { ...computeQuorum(etcd), members: etcd };
}

/** Checks that the masters are the etcd members, and that all members are healthy. */
function checkEtcd(observed: ObservedCluster): StatusFinding[] {
  const status = etcdStatus(observed);
  if (status === undefined) {
    if (observed.reached.length === 0) return [];
    const message = "etcd does not answer on any master that hakube can reach";
    return [problem("etcd-silent", message)];
  }
  return [
    ...checkQuorum(status, observed),
    ...checkSpeed(status, observed),
    ...checkSpace(status.members, observed),
    ...checkMembership(status.members, observed),
    ...status.members.flatMap((member) => checkMember(member, status, observed)),
  ];
}

const quorumFindings = {
  slow: ["etcd-slow", "The Kubernetes API is slow too, and requests can fail"],
  "no leader": ["etcd-no-leader", "Until they have one, the Kubernetes API does not work"],
  lost: [
    "etcd-no-quorum",
    "Until then the Kubernetes API does not work: running pods continue, but failed pods are not replaced",
  ],
} as const;

function checkQuorum(
  status: EtcdStatus,
  { plan: { definition: { masters } } }: ObservedCluster,
): StatusFinding[] {
  const { voters, healthy, needed, tolerated, state } = status;
  if (state !== "ok") {
    const [rule, consequence] = quorumFindings[state];
    return [problem(rule, `${quorumProblem(status)}. ${consequence}`)];
  }
  if (tolerated > 0) return [];
  // This is normal with one or two masters. With more, a member is missing.
  if (masters.length < 3) {
    const message = "the cluster is not highly available, because it has fewer than three masters";
    return [note("no-tolerance", message)];
  }
  return [problem(
    "no-tolerance",
    `etcd cannot lose another member: ${healthy} of ${voters} members are healthy, ${needed} are needed`,
  )];
}

/** If etcd spends a larger share of its time waiting for something, that is why it is slow. */
const maxWaitingShare = 0.25;

/** Finds the masters whose disk or processor makes etcd slow. */
function checkSpeed(
  { members, state }: EtcdStatus,
  { reached }: ObservedCluster,
): StatusFinding[] {
  if (state !== "no leader" && !members.some(isSlow)) return [];
  return reached.flatMap(({ node: { nodeName }, master: { etcdWaits } }) => {
    if (etcdWaits === undefined) return [];
    const { duration, disk, diskWrites, processor } = etcdWaits;
    const limit = maxWaitingShare * duration;
    const writeTime = Math.round(1000 * disk / diskWrites);
    const [waited, within] = [processor, duration].map((seconds) => `${seconds.toFixed(1)} s`);
    const messages = [
      disk > limit &&
      `its disk is too slow for etcd: a write takes ${writeTime} ms, and should take less than 10 ms; ` +
        "use a local SSD, or stop other programs that write to it",
      processor > limit &&
      `its processors are too busy for etcd, whose threads waited ${waited} for them within ${within}; ` +
        "add processors, or move other programs away",
    ];
    return messages.filter((message) => message !== false)
      .map((message) => problem("etcd-slow", message, nodeName));
  });
}

/** From this share of its limit on, the database is reported. It leaves enough time to free space. */
const maxUsedShare = 0.8;

/** Checks that etcd accepts changes, and will do so for a while. */
function checkSpace(members: readonly EtcdMember[], { reached }: ObservedCluster): StatusFinding[] {
  if (isFull(members)) return [problem("etcd-full", fullMessage)];
  return members.flatMap(({ name, status }) => {
    const own = reached.find(({ node }) => node.nodeName === name);
    // Before etcd 3.6.6, only the member's metrics have the limit. It is negative if the user has turned it off.
    const limit = status?.dbSizeQuota || (own?.master.etcdQuota ?? 0);
    const size = status?.dbSize ?? 0;
    if (limit <= 0 || size < maxUsedShare * limit) return [];
    const percent = Math.round(100 * size / limit);
    const message = `its etcd database has reached ${percent} % of its limit; to free space: ` +
      "hakube etcd defrag";
    return [problem("etcd-space", message, name)];
  });
}

function checkMembership(
  members: readonly EtcdMember[],
  { plan: { definition: { masters } } }: ObservedCluster,
): StatusFinding[] {
  const urls = masters.map(peerUrl);
  const ghosts = members.filter((member) => !urls.includes(member.peerUrl));
  const missing = masters.filter((master) =>
    !members.some((member) => member.peerUrl === peerUrl(master))
  );
  return [
    ...ghosts.map(({ name, id, peerUrl }) =>
      problem(
        "etcd-ghost",
        `the etcd member "${
          name || id
        }" at ${peerUrl} does not belong to a master in the definition; ` +
          `to remove it: hakube reset DEFINITION ${quoteForShell(name || id)}`,
      )
    ),
    ...missing.map(({ nodeName }) => problem("etcd-missing", "is not an etcd member", nodeName)),
  ];
}

function checkMember(
  member: EtcdMember,
  { state }: EtcdStatus,
  { plan: { definition } }: ObservedCluster,
): StatusFinding[] {
  const { name, id, peerUrl, isHealthy, isLearner, status } = member;
  const label = name || id || peerUrl;
  const findings: StatusFinding[] = [];
  if (!isHealthy && state === "ok") {
    const message = isSlow(member)
      ? "its etcd member is slow: it did not answer a read within 3 seconds"
      : "its etcd member is unhealthy";
    findings.push(problem("etcd-unhealthy", message, label));
  }
  if (isLearner) {
    const message = "its etcd member is still a learner and does not vote";
    findings.push(problem("etcd-learner", message, label));
  }
  if (status === undefined) return findings;
  if (status.version !== definition.etcdVersion) {
    findings.push(versionProblem("etcd", status.version, definition.etcdVersion, label));
  }
  // Without quorum every member reports that as an error. There is a finding for it already.
  const errors = state !== "ok" ? [] : status.errors.filter((error) => !isSpaceAlarm(error));
  return [
    ...findings,
    ...errors.map((error) => problem("etcd-error", `etcd reports: ${error}`, label)),
  ];
}

/** Checks that the load balancer forwards to the masters' API servers, and to nothing else. */
function checkLoadBalancer(observed: ObservedCluster): StatusFinding[] {
  const { reached, plan: { definition } } = observed;
  if (reached.length === 0) return [];
  const address = formatEndpoint(definition.masterLoadBalancerAddress);
  const failing = reached.filter(({ master }) => master.readyz.get(address) !== 200)
    .map(({ node }) => node.nodeName);
  if (failing.length === reached.length) {
    return [
      problem("load-balancer", `no API server answers through the load balancer ${address}`),
      ...checkStrangers(observed, address),
    ];
  }
  const message = `no API server answers through the load balancer ${address} when asked from ` +
    failing.join(", ");
  return [
    ...(failing.length === 0 ? [] : [problem("load-balancer", message)]),
    ...checkStrangers(observed, address),
    ...checkUnseen(observed),
  ];
}

/** keepalived moves a virtual IP between the masters. Without contact to the others, each master takes it. */
function checkVirtualAddress(observed: ObservedCluster): StatusFinding[] {
  const { loadBalancer, masterLoadBalancerAddress, masters } = observed.plan.definition;
  if (loadBalancer.type !== "keepalived") return [];
  const holders = virtualAddressHolders(observed);
  if (holders.length === 0 && observed.reached.length === masters.length) {
    const message =
      `no master of the definition has the virtual IP ${masterLoadBalancerAddress.host}`;
    return [problem("virtual-address-missing", message)];
  }
  if (holders.length < 2) return [];
  return [problem(
    "virtual-address-split",
    `${holders.join(" and ")} have the virtual IP ` +
      `${masterLoadBalancerAddress.host} at the same time, because VRRP does not reach all masters; ` +
      "allow IP protocol 112 between them in all firewalls",
  )];
}

function virtualAddressHolders({ reached }: ObservedCluster): string[] {
  return reached.filter(({ master }) => master.hasVirtualAddress).map(({ node }) => node.nodeName);
}

/** Checks that only masters' certificates are presented there. */
function checkStrangers(
  { observations, reached }: ObservedCluster,
  address: string,
): StatusFinding[] {
  // The certificates of unreachable masters are unknown.
  if (reached.length < observations.length) return [];
  const own = new Set(reached.map(({ master }) => master.ownFingerprint));
  if ([...balancedFingerprints(reached)].every((fingerprint) => own.has(fingerprint))) return [];
  return [problem(
    "load-balancer-stranger",
    `${address} presents a certificate that does not belong to a master: the load balancer ` +
      "terminates TLS, or forwards to another machine",
  )];
}

/** Finds masters that the load balancer should forward to, but does not. */
function checkUnseen({ reached, plan: { definition } }: ObservedCluster): StatusFinding[] {
  // keepalived's virtual IP is always on only one of them. With a local load balancer, masters prefer themselves.
  if (definition.loadBalancer.type !== "external") return [];
  const fingerprints = balancedFingerprints(reached);
  return reached
    .filter(({ master, node }) =>
      !fingerprints.has(master.ownFingerprint) &&
      bestReadyz(reached, apiServerAddress(node)) === 200
    )
    .map(({ node: { nodeName } }) =>
      note(
        "load-balancer-unseen",
        "is ready, but did not answer through the load balancer",
        nodeName,
      )
    );
}

/** Fingerprints of the certificates that answered through the load balancer. */
function balancedFingerprints(reached: readonly ReachedMaster[]): ReadonlySet<string> {
  return new Set(reached.flatMap(({ master }) => master.seenFingerprints));
}

/** Checks that hakube can log in to the masters, and what runs there. */
function checkMasters({ observations, reached, plan }: ObservedCluster): StatusFinding[] {
  return [
    ...observations.flatMap(({ node, failure }) =>
      failure === undefined ? [] : [problem("unreachable", failure.message, node.nodeName)]
    ),
    ...reached.flatMap((master) => [
      ...checkDrill(master),
      ...checkContainerd(master, plan.definition.containerdVersion),
    ]),
  ];
}

function checkDrill({ node: { nodeName }, master }: ReachedMaster): StatusFinding[] {
  const message = "was stopped by hakube drill, and will start again automatically";
  return master.restorePending ? [problem("restore-pending", message, nodeName)] : [];
}

function checkContainerd(
  { node: { nodeName }, master: { versions } }: ReachedMaster,
  definedVersion: string,
): StatusFinding[] {
  const { containerd = "" } = versions;
  if (containerd === "" || containerd === definedVersion) return [];
  return [versionProblem("containerd", containerd, definedVersion, nodeName)];
}

/** Returns the best HTTP status that any master got from `/readyz` at this address; 0: no answer. */
function bestReadyz(reached: readonly ReachedMaster[], hostAndPort: string): number {
  const answers = reached.map(({ master }) => master.readyz.get(hostAndPort) ?? 0);
  return answers.includes(200) ? 200 : Math.max(0, ...answers);
}

/** Checks that each API server is ready, and that all masters can reach it. */
function checkApiServers({ reached, plan: { definition } }: ObservedCluster): StatusFinding[] {
  if (reached.length === 0) return [];
  return definition.masters.flatMap((master) => {
    const { nodeName } = master;
    const address = apiServerAddress(master);
    const best = bestReadyz(reached, address);
    if (best !== 200) {
      const state = best === 0 ? "does not answer" : `is not ready (/readyz: ${best})`;
      return [problem("api-not-ready", `its API server ${state}`, nodeName)];
    }
    const failing = reached.filter(({ master }) => master.readyz.get(address) !== 200)
      .map(({ node }) => node.nodeName);
    if (failing.length === 0) return [];
    const message = `its API server cannot be reached from ${failing.join(", ")}`;
    return [problem("api-unseen", message, nodeName)];
  });
}

/** A certificate with fewer days left makes the cluster unhealthy. It leaves enough time to notice. */
const minDays = 30;

/** With fewer days left, a certificate is due. CAs and the kubelet's own do not follow `certificateValidityPeriod`. */
function dueDays({ path }: CertificateStatus, { definition }: ClusterPlan): number {
  return /(ca\.crt|-current\.pem)$/.test(path) ? renewalDays : clusterRenewalDays(definition);
}

function certificateStatuses({ reached, now }: ObservedCluster): CertificateStatus[] {
  return reached.flatMap(({ node: { nodeName }, master }) =>
    master.certificates.map(({ path, notAfter }) => ({
      node: nodeName,
      path,
      daysLeft: notAfter === undefined ? undefined : daysUntil(notAfter, now),
    }))
  );
}

/** Reports one finding per master, because most of its certificates expire together. */
function checkCertificates(observed: ObservedCluster): StatusFinding[] {
  const byNode = Map.groupBy(certificateStatuses(observed), ({ node }) => node);
  return [...byNode.values()].flatMap((certificates) => [
    ...certificates.filter(({ daysLeft }) => daysLeft === undefined).map(({ path, node }) =>
      problem("certificate", `${path} is not a valid certificate`, node)
    ),
    ...checkExpiry(certificates.filter(isRelevant), observed.plan),
  ]);
}

/** The kubelet renews its own certificate late, so few days left are normal there. */
function isRelevant({ path, daysLeft }: CertificateStatus): boolean {
  return daysLeft !== undefined &&
    (!path.endsWith("/kubelet-client-current.pem") || daysLeft < minDays);
}

function checkExpiry(
  certificates: readonly CertificateStatus[],
  plan: ClusterPlan,
): StatusFinding[] {
  const expiring = certificates.filter((one) => (one.daysLeft ?? 0) < dueDays(one, plan))
    .toSorted((one, other) => (one.daysLeft ?? 0) - (other.daysLeft ?? 0));
  const [first] = expiring;
  if (first?.daysLeft === undefined) return [];
  const { path, daysLeft, node } = first;
  const when = daysLeft < 0 ? "has expired" : `expires in ${daysLeft} days`;
  const others = expiring.length === 1
    ? ""
    : `, and ${expiring.length - 1} more within ${renewalDays} days`;
  // A third of 90 days is `minDays`.
  const isUrgent = expiring.some((one) => (one.daysLeft ?? 0) < dueDays(one, plan) / 3);
  const create = isUrgent ? problem : note;
  const command = path.endsWith("ca.crt") ? "rotate ca" : "certs renew";
  const message = `${path} ${when}${others}; to renew: hakube ${command} DEFINITION`;
  return [create("certificate", message, node)];
}
