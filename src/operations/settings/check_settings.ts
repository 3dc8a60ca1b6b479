import { type ClusterRecord, encryptsSecrets } from "../../assets/cluster_record.ts";
import { assertFixedSettings, type RecordedSettings } from "../../assets/cluster_settings.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { assertAllReady } from "../../cluster/preconditions.ts";
import { affectedNodes, describeDifference, inSettings } from "../../cluster/compare/difference.ts";
import type { ClusterInEffect } from "../../cluster/observe_live_cluster.ts";
import { computeQuorum } from "../../cluster/quorum.ts";
import { lostSettingsError } from "../../cluster/settings/manual_settings.ts";
import { correctedSettings, hasPatches } from "../../cluster/settings/settings_in_effect.ts";
import {
  controlPlanePrograms,
  parseControlPlaneFlags,
} from "../../cluster/state/control_plane_flags.ts";
import type { QueryResults } from "../../cluster/state/query_nodes.ts";
import { targetVersions } from "../../cluster/state/upgrade_state.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import { assertUpgradable } from "../upgrade/plan_upgrade.ts";

/** What each master answers about its settings, by name. */
export type SettingsAnswers = QueryResults<"settings">["answers"];

/**
 * @returns the settings of the cluster, if they are not the recorded ones
 * @throws AssetsError if the definition changes one of them that is fixed
 */
export function findCorrectedSettings(
  { plan, assets: { clusterRecord, directory } }: LiveCluster,
  answers: SettingsAnswers,
): RecordedSettings | undefined {
  const corrected = correctedSettings(clusterRecord ?? {}, plan, answers);
  const { clusterName } = plan.definition;
  assertFixedSettings(corrected && { ...corrected, clusterName }, plan, directory);
  return corrected;
}

/**
 * @param nodes that have to be healthy, unless their own settings may be the reason why they are not
 * @throws PreconditionError otherwise
 */
export function assertSettingsCanChange(
  { plan, assets: { clusterRecord } }: LiveCluster,
  { state, differences, readyMasters }: ClusterInEffect,
  nodes: readonly string[],
): void {
  const { definition } = plan;
  const excused = new Set(affectedNodes(inSettings(differences).filter(({ isOwn }) => isOwn)));
  // If these are all masters, no API server may be left to report on the other nodes. But no setting costs etcd its quorum.
  const hasQuorum = state.etcdMembers !== undefined &&
    computeQuorum(state.etcdMembers).state === "ok";
  const isExcused = definition.masters.some(({ nodeName }) => excused.has(nodeName));
  if (readyMasters.length === 0 && isExcused && hasQuorum) return;
  const selected = new Set(nodes);
  const own = state.nodes.filter(({ node }) => selected.has(node.nodeName)).map((one) =>
    excused.has(one.node.nodeName) && one.inCluster
      ? { ...one, inCluster: { ...one.inCluster, isReady: true } }
      : one
  );
  assertUpgradable(definition.clusterName, { ...state, nodes: own }, targetVersions(definition));
  const masters = namesOf(own.map(({ node }) => node).filter(({ role }) => role === "master"));
  assertAllReady(masters, [...readyMasters, ...excused], "new settings");
  if (startsEncryption(plan, clusterRecord) && (state.etcdMembers ?? []).length > masters.length) {
    throw new PreconditionError(
      `"${definition.clusterName}" has a master that is not in the definition, and that could not read encrypted Secrets`,
      ["to find it: hakube status DEFINITION", "to remove it: hakube reset DEFINITION NODE"],
    );
  }
}

/** @throws PreconditionError if a person has added settings to the control plane or to ConfigMaps, or may have */
export function assertNothingIsLost(
  { plan }: LiveCluster,
  { differences, settings, observed: { stored } }: ClusterInEffect,
): void {
  // Without its ConfigMap or one of the manifests, kubeadm cannot compare.
  const unknown = !stored?.cluster || hasPatches(plan) ? [] : [...settings]
    .filter(([, { manifests, controlPlane }]) =>
      manifests === "" &&
      Object.keys(parseControlPlaneFlags(controlPlane)).length === controlPlanePrograms.length
    );
  const found = [
    ...inSettings(differences).filter(({ isManual }) => isManual).map(describeDifference),
    ...unknown.map(([name]) => `${name}: unknown, because kubeadm upgrade diff failed`),
  ];
  if (found.length === 0) return;
  const removal = "to remove them: hakube apply --remove-settings DEFINITION";
  throw lostSettingsError(plan.definition.clusterName, found, removal);
}

/** Whether the encryption of Secrets has to be turned on, or is not complete. */
export function startsEncryption(
  { definition }: ClusterPlan,
  record: Pick<ClusterRecord, "settings" | "encryption"> | undefined,
): boolean {
  return definition.encryptionAtRest &&
    (record?.encryption !== undefined || !encryptsSecrets(record));
}
