/** Notes in the assets where an upgrade comes from, because the nodes forget that. */
import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { amendRecord, type LastUpgrade } from "../../assets/cluster_record.ts";
import { sha256 } from "../../assets/digest.ts";
import { versionKeys, versionsOf } from "../../assets/versions.ts";
import type { ComparedCluster } from "../../cluster/compare/compare_live_cluster.ts";
import type { EtcdMember } from "../../cluster/facts/etcd_members.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { required } from "../../cluster/required_facts.ts";
import type { Versions } from "../../definition/cluster_definition.ts";
import { compareVersions, minorVersion } from "../../definition/version.ts";
import { saveSnapshot } from "../../snapshots/take_snapshot.ts";
import {
  type InstalledVersions,
  installedVersions,
  type NodeVersions,
} from "./installed_versions.ts";

type UpgradeSnapshot = NonNullable<LastUpgrade["snapshot"]>;

/** Says which masters and CAs the cluster has. A replaced master is another member of etcd. */
export async function identityOf(
  { plan, assets }: LiveCluster,
  members: readonly EtcdMember[],
): Promise<Pick<UpgradeSnapshot, "masters" | "etcdClusterId" | "members" | "cas">> {
  const cas = await Promise.all(
    plan.cas.map(async ({ certificatePath }) => sha256(await assets.read(certificatePath))),
  );
  return {
    masters: plan.definition.masters.map(({ nodeName, privateIP }) => `${nodeName} (${privateIP})`)
      .sort(),
    etcdClusterId: assets.clusterRecord?.etcdClusterId ?? "",
    members: members.map(({ id }) => `${id}`).sort(),
    cas: sha256(cas.join()),
  };
}

/** Takes the snapshot, if there is a path for it, and records that an upgrade begins or continues. */
export async function beginUpgrade(
  cluster: LiveCluster,
  observed: ComparedCluster["observed"],
  path: string | undefined,
): Promise<void> {
  const { plan, assets, ports } = cluster;
  const snapshot = path === undefined ? undefined : {
    name: basename(path),
    sha256: (await saveSnapshot(cluster, path)).sha256,
    ...await identityOf(cluster, required(observed.etcd)),
  };
  const installed = installedVersions(cluster, observed);
  await amendRecord(ports, assets.directory, ({ lastUpgrade }) => ({
    lastUpgrade: nextRecord(lastUpgrade, installed, versionsOf(plan.definition), snapshot),
  }));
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
    versions.filter((one): one is string => /^\d+\.\d+\.\d+$/.test(one ?? "")).toSorted(
      compareVersions,
    )[0];
  return {
    kubernetesVersion: oldest(nodes.flatMap(({ kubelet, apiServer }) => [kubelet, apiServer])) ??
      otherwise.kubernetesVersion,
    etcdVersion: oldest(nodes.map(({ etcd }) => etcd?.running)) ?? otherwise.etcdVersion,
    containerdVersion: oldest(nodes.map(({ containerd }) => containerd)) ??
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
