import { isDeepStrictEqual } from "node:util";
import { type ChangeableAssets, changeableAssets } from "../../../assets/change_assets.ts";
import { type ClusterRecord, replaceSettings } from "../../../assets/cluster_record.ts";
import {
  appliedSettings,
  assertFixedSettings,
  type ClusterSettings,
  clusterSettings,
  oldAddresses,
  type RecordedSettings,
} from "../../../assets/cluster_settings.ts";
import { parseEncryptionKeys } from "../../../assets/encryption_keys.ts";
import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { parseEndpoint } from "../../../definition/endpoint.ts";
import { PreconditionError } from "../../../errors.ts";
import {
  applySettings,
  type EncryptionStart,
} from "../../../operations/settings/apply_settings.ts";
import { assertNoManualSettings } from "../../../cluster/settings/manual_settings.ts";
import {
  configuredFlags,
  correctedSettings,
} from "../../../cluster/settings/settings_in_effect.ts";
import { assertAllReady } from "../../../operations/rotate/rotate_shared_key.ts";
import { assertUpgradable, splitIntoBatches } from "../../../operations/upgrade/plan_upgrade.ts";
import { assetPaths, type ClusterPlan } from "../../../plan/plan.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { ClusterSession } from "../../session/cluster_session.ts";
import type { LoadedCluster } from "../../session/load_cluster.ts";
import { findReadyMasters, queryCluster, queryUpgradeState } from "../../session/query_cluster.ts";
import { targetVersions } from "../upgrade/run_upgrade.ts";

interface SettingsChange {
  readonly settings: ClusterSettings;
  readonly encryption: ClusterRecord["encryption"];
}

/** Until all nodes use the new address of the API, its certificates need the old ones too. They keep them afterwards. */
function withOldNames(plan: ClusterPlan, addresses: readonly string[]): ClusterPlan {
  if (addresses.length === 0) return plan;
  const { definition } = plan;
  const names = addresses.map((address) => parseEndpoint(address).host);
  return planCluster({ ...definition, masterFQDNs: [...definition.masterFQDNs, ...names] });
}

/**
 * Gives the nodes of the cluster the Kubernetes settings of the definition, and records them in the assets.
 * @returns one outcome per node
 */
export async function changeSettings(
  path: string,
  loaded: LoadedCluster,
  options: OperationOptions & { readonly maxUnavailable: number },
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { plan } = loaded;
  const assets = changeableAssets(plan, loaded.assets, context.ports);
  const all = plan.nodes.map(({ node }) => node);
  const addresses = oldAddresses(assets.clusterRecord ?? {}, plan);
  await using session = await ClusterSession.open(
    path,
    { ...loaded, plan: withOldNames(plan, addresses), assets },
    all,
    options,
    context,
  );
  const names = await session.check(all, () => assertSettingsCanChange(session));
  const settings = clusterSettings(plan);
  const applied = appliedSettings(assets.clusterRecord ?? {});
  const { encryption: stage } = assets.clusterRecord ?? {};
  // If this is interrupted, and the definition is changed back, the next run must still check all nodes.
  const unfinished = [
    ...applied.slice(1).filter((one) => !isDeepStrictEqual(one, settings)),
    settings,
  ];
  const record = (change: SettingsChange) =>
    assets.change(() =>
      replaceSettings(context.ports, assets.directory, { unfinished, ...change })
    );
  await record({ settings: applied[0] ?? {}, encryption: stage });
  const encryption = await encryptionStart(plan.definition, assets, record);
  const outcomes = await session.watch(() =>
    applySettings(session.runs, {
      masters: names.masters,
      workers: splitIntoBatches(names.workers, options.maxUnavailable),
      oldAddresses: addresses,
      needsNodeCertificates: checksKubelets(settings) && !applied.every(checksKubelets),
      changesKubeProxy: applied.some(({ kubeProxy }) =>
        !isDeepStrictEqual(kubeProxy, settings["kubeProxy"])
      ),
      encryption,
    })
  );
  if (outcomes.every(({ state }) => state === "ok")) {
    await replaceSettings(context.ports, assets.directory, { settings });
  }
  return outcomes;
}

function checksKubelets(settings: ClusterSettings): boolean {
  return configuredFlags(settings).apiServer
    .some(({ name }) => name === "kubelet-certificate-authority");
}

/**
 * @returns the settings of the cluster, if they are not the recorded ones
 * @throws AssetsError if the definition changes one of them that is fixed
 */
export async function findCorrectedSettings(
  session: ClusterSession,
): Promise<RecordedSettings | undefined> {
  const { plan, assets: { clusterRecord = {}, directory } } = session.cluster;
  const { answers } = await queryCluster(session, "settings", session.masters);
  const corrected = correctedSettings(clusterRecord, plan, answers);
  const { clusterName } = plan.definition;
  assertFixedSettings(corrected && { ...corrected, clusterName }, plan, directory);
  return corrected;
}

/**
 * @returns the names of the nodes in the cluster
 * @throws PreconditionError if a node is not healthy, or if settings that a person has changed would be lost
 */
export async function assertSettingsCanChange(
  session: ClusterSession,
): Promise<{ readonly masters: readonly string[]; readonly workers: readonly string[] }> {
  const { plan, assets: { clusterRecord } } = session.cluster;
  const { definition } = plan;
  const state = await queryUpgradeState(session, await session.waitUntilIdle());
  assertUpgradable(definition.clusterName, state, targetVersions(definition));
  const names = (role: string) =>
    state.nodes.filter(({ node }) => node.role === role).map(({ node }) => node.nodeName);
  const ready = await findReadyMasters(session);
  assertAllReady(names("master"), ready.map(({ node }) => node.nodeName), "new settings");
  const { encryption, settings } = clusterRecord ?? {};
  const startsEncryption = definition.encryptionAtRest &&
    (encryption !== undefined || settings?.["encryptionAtRest"] === false);
  if (startsEncryption && (state.etcdMembers ?? []).length > names("master").length) {
    throw new PreconditionError(
      `"${definition.clusterName}" has a master that is not in the definition, and that could not read encrypted Secrets`,
      ["to find it: hakube status DEFINITION", "to remove it: hakube reset DEFINITION NODE"],
    );
  }
  // A compromised worker must not decide about the cluster.
  const masters = session.masters.filter(({ node }) => names("master").includes(node.nodeName));
  const { answers } = await queryCluster(session, "settings", masters);
  const applied = appliedSettings(clusterRecord ?? {});
  assertNoManualSettings(definition.clusterName, { answers, plan, applied });
  return { masters: names("master"), workers: names("worker") };
}

/**
 * @param record replaces the settings in the assets
 * @returns undefined if Secrets are encrypted already, or stay unencrypted
 */
async function encryptionStart(
  definition: ClusterDefinition,
  assets: ChangeableAssets,
  record: (change: SettingsChange) => Promise<void>,
): Promise<EncryptionStart | undefined> {
  const { settings = {}, encryption } = assets.clusterRecord ?? {};
  if (!definition.encryptionAtRest) return undefined;
  if (encryption === undefined && settings["encryptionAtRest"] !== false) return undefined;
  const [key] = parseEncryptionKeys(await assets.readLine(assetPaths.encryptionKey));
  return {
    keyName: key?.name ?? "",
    stage: encryption,
    // From now on, encryption cannot be turned off.
    advance: (stage) =>
      record({ settings: { ...settings, encryptionAtRest: true }, encryption: stage }),
  };
}
