import { type ClusterRecord, encryptsSecrets } from "../../assets/cluster_record.ts";
import {
  appliedSettings,
  assertFixedSettings,
  type RecordedSettings,
} from "../../assets/cluster_settings.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { assertAllReady } from "../../cluster/preconditions.ts";
import { findReadyMasters } from "../../cluster/query_cluster.ts";
import { assertNoManualSettings } from "../../cluster/settings/manual_settings.ts";
import { correctedSettings } from "../../cluster/settings/settings_in_effect.ts";
import type { QueryResults } from "../../cluster/state/query_nodes.ts";
import { targetVersions, type UpgradeState } from "../../cluster/state/upgrade_state.ts";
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
 * @param state of the nodes that will change
 * @throws PreconditionError if a node is not healthy, or if settings that a person has changed would be lost
 */
export async function assertSettingsCanChange(
  cluster: LiveCluster,
  state: UpgradeState,
  answers: SettingsAnswers,
): Promise<void> {
  const { plan, assets: { clusterRecord } } = cluster;
  const { definition } = plan;
  assertUpgradable(definition.clusterName, state, targetVersions(definition));
  const masters = namesOf(
    state.nodes.map(({ node }) => node).filter(({ role }) => role === "master"),
  );
  assertAllReady(masters, await findReadyMasters(cluster), "new settings");
  if (startsEncryption(plan, clusterRecord) && (state.etcdMembers ?? []).length > masters.length) {
    throw new PreconditionError(
      `"${definition.clusterName}" has a master that is not in the definition, and that could not read encrypted Secrets`,
      ["to find it: hakube status DEFINITION", "to remove it: hakube reset DEFINITION NODE"],
    );
  }
  assertNoManualSettings(definition.clusterName, {
    answers: new Map([...answers].filter(([name]) => masters.includes(name))),
    plan,
    applied: appliedSettings(clusterRecord ?? {}),
  });
}

/** Whether the encryption of Secrets has to be turned on, or is not complete. */
export function startsEncryption(
  { definition }: ClusterPlan,
  record: ClusterRecord | undefined,
): boolean {
  return definition.encryptionAtRest &&
    (record?.encryption !== undefined || !encryptsSecrets(record));
}
