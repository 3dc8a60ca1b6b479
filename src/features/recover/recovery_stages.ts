import {
  amendRecord,
  type RecoveryStageName,
  recoveryStageNames,
} from "../../assets/cluster_record.ts";
import { NewSecrets } from "../../assets/new_secrets.ts";
import { CAAssets } from "../../assets/rotate_cas.ts";
import { SshKeyAssets } from "../../assets/rotate_ssh_keys.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { isRemoved } from "../../cluster/removed_nodes.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import type { Stage } from "../../operations/plan.ts";
import { newSnapshotPath, saveSnapshot } from "../../snapshots/take_snapshot.ts";
import { scriptsOf } from "../../operations/planned_scripts.ts";
import type { RunSequence } from "../../operations/sequence.ts";
import { oneByOne } from "../../operations/stage_runs.ts";
import { assetPaths, sshKeyPath } from "../../spec/spec.ts";

/**
 * The stages that bring new assets to the nodes, without those that the record has as done.
 * @param work has the names of the masters in the cluster
 */
export async function recoveryStages(
  cluster: LiveCluster,
  work: Work,
): Promise<Stage[]> {
  const masters = work.nodes;
  const next = cluster.assets.clusterRecord?.recovery;
  const left = next === undefined ? [] : recoveryStageNames.slice(recoveryStageNames.indexOf(next));
  const ifLeft = (name: RecoveryStageName, stage: Stage): Stage[] =>
    left.includes(name) ? [stage] : [];
  const snapshot = newSnapshotPath(cluster);
  return [
    ...ifLeft("snapshot", {
      title: "take a snapshot of etcd",
      alsoNeeds: [work],
      details: [snapshot],
      before: () => saveSnapshot(cluster, snapshot),
      runs: [],
      after: () => recordNextStage(cluster, "trust"),
    }),
    ...await sshKeyStages(cluster),
    ...ifLeft("trust", {
      title: "make all masters trust new CAs for etcd and the front proxy",
      alsoNeeds: [work],
      details: [],
      runs: oneByOne({ script: "trust_cas", nodes: masters, isLast: true }),
      after: () => recordNextStage(cluster, "certificates"),
    }),
    ...ifLeft("certificates", {
      title: "install certificates from the new CAs",
      alsoNeeds: [work],
      details: [],
      runs: oneByOne({ script: "use_cas", nodes: masters, isLast: true }),
      after: () => recordNextStage(cluster, "old-cas"),
    }),
    ...ifLeft("old-cas", removalStage(cluster, work)),
  ];
}

function recordNextStage(
  { ports, assets }: LiveCluster,
  recovery: RecoveryStageName | undefined,
): Promise<void> {
  return amendRecord(ports, assets.directory, () => ({ recovery }));
}

function removalStage(cluster: LiveCluster, work: Work): Stage {
  const masters = work.nodes;
  const { spec, assets, assets: { directory }, ports } = cluster;
  const cas = spec.cas.filter(({ name }) => name !== "kubernetes");
  const replaced = new CAAssets({ spec: { ...spec, cas }, directory, ports });
  return {
    title: "remove the lost CAs",
    alsoNeeds: [work],
    details: [],
    async before() {
      if (await replaced.state() === "used") await assets.change(() => replaced.advance());
    },
    runs: [
      ...oneByOne({ script: "use_cas", nodes: masters }),
      { script: "publish_cas", nodes: masters.slice(0, 1) },
    ],
    async after() {
      // An unfinished `hakube rotate ca` needs the new keys of all three CAs.
      const newKey = await new NewSecrets(ports.files, directory).read(assetPaths.kubernetesCAKey);
      if (newKey === undefined) await replaced.finish();
      await recordNextStage(cluster, undefined);
    },
  };
}

/**
 * Whoever finds the lost assets could log in with their keys. Nobody else can use these, so they go at once. A node that
 * fails does not stop the recovery, and is left for the next run.
 */
async function sshKeyStages({ spec, assets, ports, runs }: LiveCluster): Promise<Stage[]> {
  const keys = new SshKeyAssets(spec, assets.directory, ports);
  const nodes: string[] = [];
  for (const { nodeName, privateKey } of await keys.started()) {
    if (isRemoved(runs.failures, nodeName)) continue;
    // Any other new key belongs to `hakube rotate ssh-keys`, which still needs the old one.
    const current = await assets.readLine(sshKeyPath(spec.definition, nodeName));
    if (current === privateKey.trimEnd()) nodes.push(nodeName);
  }
  const run = async (sequence: RunSequence): Promise<void> => {
    const planned = (await keys.started()).filter(({ nodeName }) => nodes.includes(nodeName));
    await Promise.all(planned.map(async (key) => {
      const inputs = { publicKey: key.publicLine, removeOld: "yes" };
      const outcome = await sequence.runs.run(key.nodeName, "ssh_key", inputs);
      sequence.tolerate(outcome);
      if (outcome.state === "ok") await keys.finish([key]);
    }));
  };
  return nodes.length === 0 ? [] : [{
    title: "replace the lost SSH keys",
    details: nodes,
    runs: { nodes, scripts: scriptsOf(["ssh_key"], { removeOld: true }), run },
  }];
}
