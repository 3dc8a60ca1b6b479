import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { type ClusterRecord, replaceSettings } from "../../assets/cluster_record.ts";
import {
  appliedSettings,
  type ClusterSettings,
  clusterSettings,
  formatSetting,
  isComplete,
  oldAddresses,
  type RecordedSettings,
  type SettingChange,
  settingChanges,
} from "../../assets/cluster_settings.ts";
import { isNewDefault } from "../../assets/earlier_releases/defaults.ts";
import { parseEncryptionKeys } from "../../assets/encryption_keys.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { queryCluster, queryUpgradeState } from "../../cluster/query_cluster.ts";
import { configuredFlags } from "../../cluster/settings/settings_in_effect.ts";
import { controlPlanePrograms } from "../../cluster/state/control_plane_flags.ts";
import { namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { parseEndpoint } from "../../definition/endpoint.ts";
import { assetPaths, type ClusterPlan } from "../../plan/plan.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import type { Stage } from "../change.ts";
import { type OperationSequence, splitIntoBatches } from "../sequence.ts";
import { applySettings } from "./apply_settings.ts";
import { assertSettingsCanChange, startsEncryption } from "./check_settings.ts";

/** A setting that changes. */
export const settingFields = {
  name: z.string().describe("For example `apiServer.extraArgs.event-ttl`."),
  from: z.string().optional().describe("Value in the cluster. Absent if there is none."),
  to: z.string().optional().describe("Value in the definition. Absent if there is none."),
  isNewDefault: z.boolean().describe("Whether it changes only because hakube has a new default."),
};

/** Describes the settings that will change. */
export function describeChanges(
  record: RecordedSettings,
  plan: ClusterPlan,
): z.infer<z.ZodObject<typeof settingFields>>[] {
  return settingChanges(record, plan).map(({ name, from, to }) => ({
    name,
    from: from === undefined ? undefined : formatSetting(from),
    to: to === undefined ? undefined : formatSetting(to),
    isNewDefault: isNewDefault({ name, from }, plan),
  }));
}

/**
 * Gives nodes the Kubernetes settings of the definition, and records them in the assets.
 * @param record the settings that the cluster has
 * @param nodes that are in the cluster by then
 */
export function settingsStage(
  cluster: LiveCluster,
  record: RecordedSettings,
  nodes: readonly NodeDefinition[],
  maxUnavailable: number,
): Stage {
  const { plan } = cluster;
  const changes = describeChanges(record, plan).map(({ name, from, to, isNewDefault }) =>
    `${name}${isNewDefault ? " (new default)" : ""}: ${from ?? "no value"} → ${to ?? "no value"}`
  );
  const hasWorkers = concernsWorkers(record, plan);
  const changed = nodes.filter(({ role }) => role === "master" || hasWorkers);
  return {
    title: `settings, one master after another${
      hasWorkers ? ", then the kubelets" : ""
    }; pods keep running`,
    details: changes.length > 0
      ? changes
      : ["check them on all nodes again, because an earlier change may be incomplete"],
    listsAll: true,
    nodes: namesOf(changed),
    plan: withOldNames(plan, oldAddresses(record, plan)),
    async check() {
      const state = await queryUpgradeState(cluster);
      const own = { ...state, nodes: state.nodes.filter(({ node }) => nodes.includes(node)) };
      const { answers } = await queryCluster(cluster, "settings");
      await assertSettingsCanChange(cluster, own, answers);
    },
    run: (sequence) => changeSettings(sequence, cluster, changed, maxUnavailable),
  };
}

/** Whether workers may have to change too, and not only the programs of the control plane. */
function concernsWorkers(record: RecordedSettings, plan: ClusterPlan): boolean {
  const isControlPlane = ({ name }: SettingChange): boolean =>
    controlPlanePrograms.some((program) => name.startsWith(`${program}.`));
  return !isComplete(record) || record.unfinished !== undefined ||
    startsCheckingKubelets(record, plan) || !settingChanges(record, plan).every(isControlPlane);
}

function startsCheckingKubelets(record: RecordedSettings, plan: ClusterPlan): boolean {
  const checks = (settings: ClusterSettings): boolean =>
    configuredFlags(settings).apiServer.some(({ name }) =>
      name === "kubelet-certificate-authority"
    );
  return checks(clusterSettings(plan)) && !appliedSettings(record).every(checks);
}

/** Until all nodes use the new address of the API, its certificates need the old ones too. They keep them afterwards. */
function withOldNames(plan: ClusterPlan, addresses: readonly string[]): ClusterPlan {
  if (addresses.length === 0) return plan;
  const { definition } = plan;
  const names = addresses.map((address) => parseEndpoint(address).host);
  return planCluster({ ...definition, masterFQDNs: [...definition.masterFQDNs, ...names] });
}

async function changeSettings(
  sequence: OperationSequence,
  { plan, assets, ports }: LiveCluster,
  nodes: readonly NodeDefinition[],
  maxUnavailable: number,
): Promise<void> {
  const before: RecordedSettings = assets.clusterRecord ?? {};
  const settings = clusterSettings(plan);
  const applied = appliedSettings(before);
  // If this is interrupted, and the definition is changed back, the next run must still check all nodes.
  const unfinished = [
    ...applied.slice(1).filter((one) => !isDeepStrictEqual(one, settings)),
    settings,
  ];
  const [current = {}] = applied;
  const stage = assets.clusterRecord?.encryption;
  const record = (settings: ClusterSettings, encryption: ClusterRecord["encryption"]) =>
    assets.change(() =>
      replaceSettings(ports, assets.directory, { unfinished, settings, encryption })
    );
  await record(current, stage);
  const encryption = !startsEncryption(plan, assets.clusterRecord) ? undefined : {
    keyName: parseEncryptionKeys(await assets.readLine(assetPaths.encryptionKey))[0]?.name ?? "",
    stage,
    // From now on, encryption cannot be turned off.
    advance: (next: ClusterRecord["encryption"]) =>
      record({ ...current, encryptionAtRest: true }, next),
  };
  const names = (wanted: string) => namesOf(nodes.filter(({ role }) => role === wanted));
  await applySettings(sequence, {
    masters: names("master"),
    workers: splitIntoBatches(names("worker"), maxUnavailable),
    oldAddresses: oldAddresses(before, plan),
    needsNodeCertificates: startsCheckingKubelets(before, plan),
    changesKubeProxy: applied.some(({ kubeProxy }) =>
      !isDeepStrictEqual(kubeProxy, settings["kubeProxy"])
    ),
    encryption,
  });
  if (sequence.failed === undefined) await replaceSettings(ports, assets.directory, { settings });
}
