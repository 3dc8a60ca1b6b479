/** Notes in the assets where an upgrade comes from, because the nodes forget that. */
import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { amendRecord, type LastUpgrade } from "../../assets/cluster_record.ts";
import { sha256 } from "../../assets/digest.ts";
import { versionKeys, versionsOf } from "../../assets/versions.ts";
import type { ComparedCluster } from "../../cluster/compare/compare_live_cluster.ts";
import type { EtcdMember } from "../../cluster/facts/etcd_members.ts";
import { greetingsOf, type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { required } from "../../cluster/required_facts.ts";
import type { Versions } from "../../definition/cluster_definition.ts";
import {
  compareVersions,
  hasRevision,
  minorVersion,
  withoutRevision,
} from "../../definition/version.ts";
import { PreconditionError } from "../../errors.ts";
import { saveSnapshot } from "../../snapshots/take_snapshot.ts";
import { deleteOnMasters, storeOnMasters } from "../../snapshots/upgrade_snapshots.ts";
import { RunSequence } from "../sequence.ts";
import {
  type InstalledVersions,
  installedVersions,
  type NodeVersions,
} from "./installed_versions.ts";
import { upgradedNodes, type UpgradePlan } from "./plan_upgrade.ts";

type UpgradeSnapshot = NonNullable<LastUpgrade["snapshot"]>;

/** Says which masters and CAs the cluster has. A replaced master is another member of etcd. */
export async function identityOf(
  { spec, assets }: LiveCluster,
  members: readonly EtcdMember[],
): Promise<Pick<UpgradeSnapshot, "masters" | "etcdClusterId" | "members" | "cas">> {
  const cas = await Promise.all(
    spec.cas.map(async ({ certificatePath }) => sha256(await assets.read(certificatePath))),
  );
  return {
    masters: spec.definition.masters.map(({ nodeName, privateIP }) => `${nodeName} (${privateIP})`)
      .sort(),
    etcdClusterId: assets.clusterRecord?.etcdClusterId ?? "",
    members: members.map(({ id }) => `${id}`).sort(),
    cas: sha256(cas.join()),
  };
}

/**
 * Records an upgrade only once it reaches a node, because its record ends the way back from the upgrade before.
 *
 * hakube may be killed while the first node changes, so it writes the record just before. If the runs fail, and no node
 * has a new version afterwards, the earlier record returns.
 */
export class UpgradeRecord {
  #earlier: LastUpgrade | undefined;
  #next: LastUpgrade | undefined;
  #packagesBefore = "";
  /** The checksum of the snapshot that this command has given to the masters. */
  #stored: string | undefined;
  #begun: Promise<void> | undefined;

  constructor(readonly cluster: LiveCluster, readonly plan: UpgradePlan) {}

  /** Takes the snapshot, if there is a path for it, and gives it to the masters. */
  async prepare(observed: ComparedCluster["observed"], path: string | undefined): Promise<void> {
    const { cluster, cluster: { spec, assets } } = this;
    const saved = path === undefined ? undefined : { path, ...await saveSnapshot(cluster, path) };
    const snapshot = saved && {
      name: basename(saved.path),
      sha256: saved.sha256,
      takenAt: saved.takenAt,
      ...await identityOf(cluster, required(observed.etcd)),
    };
    const installed = installedVersions(cluster, observed);
    this.#earlier = assets.clusterRecord?.lastUpgrade;
    const next = nextRecord(this.#earlier, installed, versionsOf(spec.definition), snapshot);
    this.#next = next && { ...next, unchecked: upgradedNodes(this.plan).at(-1) };
    this.#packagesBefore = this.#packages();
    if (saved === undefined || next?.snapshot !== snapshot) return;
    this.#stored = saved.sha256;
    assertKept(cluster, await storeOnMasters(cluster, saved), next);
  }

  /** A node is about to change. */
  begin(): Promise<void> {
    return this.#begun ??= this.#write(this.#next);
  }

  /** The runs have ended, with or without success. */
  async end({ failed, outcomes }: RunSequence): Promise<void> {
    const isNew = !isDeepStrictEqual(this.#earlier?.to, this.#next?.to);
    if (this.#begun === undefined) return await this.#deleteStored();
    if (failed === undefined) return await this.#deleteOthers();
    // A run that goes on without hakube may still change its node, and a node that does not answer may have changed.
    if (outcomes.some(({ state }) => state === "detached" || state === "disconnected")) return;
    const hasAnswers = await refreshGreetings(this.cluster).then(() => true, () => false);
    if (!hasAnswers) return;
    if (!isNew || this.#packages() !== this.#packagesBefore) return await this.#deleteOthers();
    await this.#write(this.#earlier);
    await this.#deleteStored();
  }

  /** No record names the new snapshot, so the masters keep only what they had before. */
  async #deleteStored(): Promise<void> {
    if (this.#stored === undefined || this.#stored === this.#earlier?.snapshot?.sha256) return;
    await deleteOnMasters(this.cluster, (sha256) => sha256 === this.#stored);
  }

  /** An upgrade of workers deletes nothing, because old assets may not know the snapshot of the masters' upgrade. */
  async #deleteOthers(): Promise<void> {
    if (this.plan.masters.length + this.plan.etcd.length === 0) return;
    const [needed, earlier] = [this.#next?.snapshot?.sha256, this.#earlier?.snapshot?.sha256];
    await deleteOnMasters(
      this.cluster,
      (sha256) => needed ? sha256 !== needed : sha256 === earlier,
    );
  }

  #packages(): string {
    return [...greetingsOf(this.cluster.runs).values()].flatMap((
      one,
    ) => [one.kubeadmVersion, one.kubeletVersion, one.containerdVersion, one.etcdVersion]).join();
  }

  #write(lastUpgrade: LastUpgrade | undefined): Promise<void> {
    return amendRecord(this.cluster.ports, this.cluster.assets.directory, () => ({ lastUpgrade }));
  }
}

/**
 * One copy is enough for a rollback. A patch release goes back without any.
 * @param problems of the masters that do not have the snapshot
 */
function assertKept(
  cluster: LiveCluster,
  problems: readonly string[],
  next: LastUpgrade | undefined,
): void {
  const isMinor = next !== undefined && (["kubernetesVersion", "etcdVersion"] as const)
    .some((key) => minorVersion(next.from[key]) !== minorVersion(next.to[key]));
  if (isMinor && problems.length === cluster.spec.definition.masters.length) {
    throw new PreconditionError("no master can keep the snapshot that a rollback would need", [
      ...problems,
      "if the disk of etcd is too small, make room, and run the same command again: hakube etcd defrag DEFINITION",
    ]);
  }
  for (const problem of problems) {
    cluster.say(`warning: a master keeps no copy of the snapshot: ${problem}`);
  }
}

/** An upgrade in several parts is one upgrade. So is one that gets another target while the masters differ. */
export function nextRecord(
  last: LastUpgrade | undefined,
  { nodes, unfinishedApply }: InstalledVersions,
  to: LastUpgrade["to"],
  snapshot: UpgradeSnapshot | undefined,
): LastUpgrade | undefined {
  const masters = nodes.filter(({ node }) => node.role === "master");
  const haveAll = (some: readonly NodeVersions[], versions: Versions): boolean =>
    some.every((one) => isDeepStrictEqual(oldestVersions([one], versions), versionsOf(versions)));
  if (haveAll(nodes, to)) return last;
  const oldest = oldestVersions(haveAll(masters, to) ? nodes : masters, to);
  const isSame = isDeepStrictEqual(last?.to, to) && !isDeepStrictEqual(last?.from, to);
  const isUnfinished = last !== undefined &&
    versionKeys.some((key) => compareVersions(oldestVersions(masters, to)[key], last.to[key]) < 0);
  const continued = isSame || isUnfinished ? last : undefined;
  const from = continued?.from ?? oldest;
  const hasOldData = unfinishedApply === "" &&
    masters.every(({ apiServer, etcd }) =>
      minorVersion(apiServer) === minorVersion(from.kubernetesVersion) &&
      minorVersion(etcd?.installed ?? "") === minorVersion(from.etcdVersion)
    );
  return { ...isSame && last, from, to, snapshot: hasOldData && snapshot || continued?.snapshot };
}

/** @param otherwise stands in for the versions that no node has reported */
function oldestVersions(nodes: readonly NodeVersions[], otherwise: Versions): LastUpgrade["from"] {
  const oldest = (versions: readonly (string | undefined)[]): string | undefined =>
    versions.filter((one): one is string => /^\d+\.\d+\.\d+(?:-\d+)?$/.test(one ?? "")).toSorted(
      compareVersions,
    )[0];
  // A rollback writes these versions into the definition, which gets a revision only if it has one.
  const runtimes = nodes.map(({ containerd }) =>
    hasRevision(otherwise.containerdVersion) ? containerd : withoutRevision(containerd)
  );
  return {
    kubernetesVersion: oldest(nodes.flatMap(({ kubelet, apiServer }) => [kubelet, apiServer])) ??
      otherwise.kubernetesVersion,
    etcdVersion: oldest(nodes.map(({ etcd }) => etcd?.running)) ?? otherwise.etcdVersion,
    containerdVersion: oldest(runtimes) ??
      otherwise.containerdVersion,
  };
}

/** Records how far the last upgrade has come. */
export function recordProgress(
  { ports, assets }: LiveCluster,
  progress: Pick<LastUpgrade, "hasRenewedMasters" | "unchecked">,
): Promise<void> {
  return amendRecord(
    ports,
    assets.directory,
    ({ lastUpgrade }) => lastUpgrade && { lastUpgrade: { ...lastUpgrade, ...progress } },
  );
}

/** A line for the plan of a change after which the snapshot of the last upgrade no longer fits: other masters, or other CAs. */
export function lostWayBack({ assets }: Pick<LiveCluster, "assets">): string[] {
  const { from, to, snapshot } = assets.clusterRecord?.lastUpgrade ?? {};
  if (from === undefined || to === undefined || snapshot === undefined) return [];
  if (minorVersion(from.kubernetesVersion) === minorVersion(to.kubernetesVersion)) return [];
  return [
    `warning: afterwards, hakube rollback cannot go back to Kubernetes ${from.kubernetesVersion}`,
  ];
}
