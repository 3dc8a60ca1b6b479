/**
 * This folder changes the settings of Kubernetes, one node after another. A change that harms its first node is undone.
 */

import { isDeepStrictEqual } from "node:util";
import * as z from "zod";
import { type ClusterRecord, replaceSettings } from "../../assets/cluster_record.ts";
import {
  appliedSettings,
  type ClusterSettings,
  clusterSettings,
  isComplete,
  lifetimeSetting,
  oldAddresses,
  type RecordedSettings,
  settingChanges,
} from "../../assets/cluster_settings.ts";
import { formatSetting, isSameSetting, type SettingChange } from "../../assets/compare_setting.ts";
import { isNewDefault } from "../../earlier/defaults.ts";
import { parseEncryptionKeys } from "../../assets/encryption_keys.ts";
import {
  type ComparedCluster,
  compareLiveCluster,
} from "../../cluster/compare/compare_live_cluster.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import {
  affectedNodes,
  describeDifference,
  type SettingDifference,
} from "../../cluster/compare/difference.ts";
import { configuredFlags } from "../../cluster/compare/control_plane_settings.ts";
import { controlPlanePrograms } from "../../cluster/facts/control_plane_flags.ts";
import { namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { parseEndpoint } from "../../definition/endpoint.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { assetPaths, type ClusterSpec } from "../../spec/spec.ts";
import type { Stage } from "../plan.ts";
import { type PlannedScript, scriptsOf } from "../planned_scripts.ts";
import type { RunSequence } from "../sequence.ts";
import { scriptsIn } from "../stage_runs.ts";
import { applySettings } from "./apply_settings.ts";
import { assertNothingIsLost, settingsGuards, startsEncryption } from "./check_settings.ts";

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
  spec: ClusterSpec,
): z.infer<z.ZodObject<typeof settingFields>>[] {
  return settingChanges(record, spec).map(({ name, from, to }) => ({
    name,
    from: from === undefined ? undefined : formatSetting(from),
    to: to === undefined ? undefined : formatSetting(to),
    isNewDefault: isNewDefault({ name, from }, spec),
  }));
}

/** How the settings of a cluster change. */
export interface SettingsRequest {
  /** It has the settings that the nodes get. Around an upgrade, these can be a part of those in the definition. */
  readonly spec: ClusterSpec;
  /** The settings that the cluster has. */
  readonly record: RecordedSettings;
  readonly inEffect: ComparedCluster;
  /** What else is not in effect. */
  readonly differences: readonly SettingDifference[];
  /** The nodes that are in the cluster by then. */
  readonly nodes: readonly NodeDefinition[];
  readonly maxUnavailable: number;
  /** Whether they have waited for the upgrade. */
  readonly isLate?: boolean;
  /** Whether settings that a person has added may be removed. */
  readonly removesSettings: boolean;
}

/** Gives nodes the Kubernetes settings of the definition, and records them in the assets. */
export function settingsStage(cluster: LiveCluster, request: SettingsRequest): Stage {
  const { spec, record, differences, nodes } = request;
  const affected = new Set(affectedNodes(differences));
  const forAll = concernsWorkers(record, spec) || differsInCluster(differences, "kubelet");
  const changed = nodes.filter(({ role, nodeName }) =>
    role === "master" || forAll || affected.has(nodeName)
  );
  const hasWorkers = changed.some(({ role }) => role === "worker");
  return {
    title: `settings${
      request.isLate ? " that need the new version" : ""
    }, one master after another${
      hasWorkers ? ", then the kubelets" : ""
    }; a change that harms its first node is undone`,
    ...settingsGuards(cluster, request.inEffect, namesOf(nodes)),
    changes: affectedNodes(differences.filter(({ isOwn }) => isOwn)),
    details: describeSettings(spec, request),
    listsAll: true,
    spec: withOldNames(spec, oldAddresses(record, spec)),
    async check() {
      const inEffect = await compareLiveCluster(cluster);
      if (!request.removesSettings) assertNothingIsLost(cluster, inEffect);
      return { observed: inEffect.observed, ...settingsGuards(cluster, inEffect, namesOf(nodes)) };
    },
    concerns: forAll ? namesOf(spec.definition.workers) : [],
    runs: {
      nodes: namesOf(changed),
      scripts: settingsScripts(cluster, request),
      run: (sequence) => changeSettings(sequence, cluster, { ...request, nodes: changed }),
    },
  };
}

/** The record of the request replaces that in the assets, unless that is right already. */
function settingsScripts(
  { assets }: LiveCluster,
  { spec, record: corrected }: SettingsRequest,
): PlannedScript[] {
  const masters = namesOf(spec.definition.masters);
  const records = [corrected, assets.clusterRecord ?? corrected];
  const encrypts = records.some((record) =>
    startsEncryption(spec, { ...assets.clusterRecord, ...record })
  );
  return scriptsOf([
    records.some((record) => startsCheckingKubelets(record, spec)) && "renew_kubelet",
    records.some((record) => oldAddresses(record, spec).length > 0) && "api_address",
    "apply_settings",
    "undo_settings",
  ]).concat(
    encrypts
      ? scriptsIn([{ script: "use_keys", nodes: masters }, {
        script: "rewrite_secrets",
        nodes: masters,
      }])
      : [],
  );
}

function describeSettings(spec: ClusterSpec, { record, differences }: SettingsRequest): string[] {
  const changes = describeChanges(record, spec);
  // What the cluster lacks because of these changes is not listed again.
  const isCovered = ({ setting, isOwn, isManual, isInDaemonSet }: SettingDifference): boolean =>
    !isOwn && !isManual && !isInDaemonSet &&
    changes.some(({ name }) => name === setting);
  const lines = [
    ...changes.map(({ name, from, to, isNewDefault }) =>
      `${name}${isNewDefault ? " (new default)" : ""}: ${from ?? "no value"} → ${to ?? "no value"}`
    ),
    ...differences.filter((one) => !isCovered(one)).map(describeDifference),
  ];
  return lines.length > 0
    ? lines
    : ["check them on all nodes again, because an earlier change may be incomplete"];
}

function differsInCluster(
  differences: readonly SettingDifference[],
  wanted: SettingDifference["program"],
): boolean {
  return differences.some(({ program, node, isInDaemonSet }) =>
    program === wanted && node === undefined && !isInDaemonSet
  );
}

/** Whether workers may have to change too, and not only the programs of the control plane. */
function concernsWorkers(record: RecordedSettings, spec: ClusterSpec): boolean {
  const isControlPlane = ({ name }: SettingChange): boolean =>
    name === lifetimeSetting ||
    controlPlanePrograms.some((program) => name.startsWith(`${program}.`));
  return !isComplete(record) || record.unfinished !== undefined ||
    startsCheckingKubelets(record, spec) || !settingChanges(record, spec).every(isControlPlane);
}

function startsCheckingKubelets(record: RecordedSettings, spec: ClusterSpec): boolean {
  const checks = (settings: ClusterSettings): boolean =>
    configuredFlags(settings).apiServer.some(({ name }) =>
      name === "kubelet-certificate-authority"
    );
  return checks(clusterSettings(spec)) && !appliedSettings(record).every(checks);
}

/** Until all nodes use the new address of the API, its certificates need the old ones too. They keep them afterwards. */
function withOldNames(spec: ClusterSpec, addresses: readonly string[]): ClusterSpec {
  if (addresses.length === 0) return spec;
  const { definition } = spec;
  const names = addresses.map((address) => parseEndpoint(address).host);
  return clusterSpec({ ...definition, masterFQDNs: [...definition.masterFQDNs, ...names] });
}

async function changeSettings(
  sequence: RunSequence,
  { assets, ports }: LiveCluster,
  { spec, nodes, differences, maxUnavailable }: SettingsRequest,
): Promise<void> {
  const before: RecordedSettings = assets.clusterRecord ?? {};
  const settings = clusterSettings(spec);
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
  const encryption = !startsEncryption(spec, assets.clusterRecord) ? undefined : {
    keyName: parseEncryptionKeys(await assets.readLine(assetPaths.encryptionKey))[0]?.name ?? "",
    stage,
    // From now on, encryption cannot be turned off.
    advance: (next: ClusterRecord["encryption"]) =>
      record({ ...current, encryptionAtRest: true }, next),
  };
  const ordered = ownFirst(nodes, differences);
  const { master = [], worker = [] } = Object.groupBy(ordered, ({ role }) => role);
  const changes = (program: "kubelet" | "kubeProxy"): boolean =>
    differsInCluster(differences, program) ||
    applied.some((one) => !isSameSetting(program, one[program], settings[program]));
  await applySettings(sequence, {
    masters: namesOf(master),
    workers: namesOf(worker),
    maxUnavailable,
    oldAddresses: oldAddresses(before, spec),
    needsNodeCertificates: startsCheckingKubelets(before, spec),
    differences,
    changesKubelet: changes("kubelet"),
    firstKubelet: changes("kubelet")
      ? undefined
      : differences.find(({ isOwnFile, newFlags }) => isOwnFile || newFlags !== undefined)?.node,
    changesKubeProxy: changes("kubeProxy"),
    replacesKubeProxyPods: differences.some(({ isInDaemonSet }) => isInDaemonSet),
    encryption,
  });
  if (sequence.failed !== undefined) return;
  await assets.change(() => replaceSettings(ports, assets.directory, { settings }));
}

/** A node with wrong settings may be down. Then no other one should restart before it works again. */
function ownFirst(
  nodes: readonly NodeDefinition[],
  differences: readonly SettingDifference[],
): NodeDefinition[] {
  const own = new Set(affectedNodes(differences.filter(({ isOwn }) => isOwn)));
  return nodes.toSorted((one, other) => +own.has(other.nodeName) - +own.has(one.nodeName));
}
