import { z } from "zod";
import { replaceSettings } from "../../assets/cluster_record.ts";
import { assertSameAddress, hasOtherSettings } from "../../assets/cluster_settings.ts";
import { isRenewalDue } from "../../cluster/certificates/renewal_due.ts";
import { factsOf, type LiveCluster, refreshFacts } from "../../cluster/live_cluster.ts";
import { assertAllReachable, assertAllReady } from "../../cluster/preconditions.ts";
import { findReadyMasters, queryCertificates, queryCluster } from "../../cluster/query_cluster.ts";
import { assertNoManualSettings } from "../../cluster/settings/manual_settings.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { linesIf } from "../../definition/quote.ts";
import { compareVersions } from "../../definition/version.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { ask, type Change, type Operation, type Stage } from "../change.ts";
import { type PreflightChoices, quickPreflight } from "../install/check_machines.ts";
import { bootScriptStage } from "../install/install.ts";
import { firstSteps } from "../install/install_plan.ts";
import { renewalStage } from "../renew/renew.ts";
import { findCorrectedSettings, type SettingsAnswers } from "../settings/check_settings.ts";
import { describeChanges, settingFields, settingsStage } from "../settings/settings.ts";
import { foreignEtcdFlags, runningEtcd } from "./adopted_definition.ts";
import { assertSupported } from "./import_cluster.ts";

export const adoptionPlanDocument = jsonDocument("AdoptionPlan", {
  commands: ["adopt"],
  meaning:
    "What will change in the cluster. A `PreflightReport` follows. Without `--dry-run`, other plans and events follow.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  masters: z.array(z.string())
    .describe("Masters whose etcd becomes a service of the machine, one after another."),
  nodes: z.array(z.string()).describe("Nodes that run their boot script afterwards."),
  settings: z.array(z.object(settingFields)).describe("Kubernetes settings that will change."),
  definition: z.string().describe("The complete definition, as text."),
});

export interface AdoptRequest extends PreflightChoices {
  /** The text of the complete definition. */
  readonly definition: string;
}

/** Takes over the masters of an imported cluster one after another, then gives all nodes what a new cluster has. */
export function adopt(request: AdoptRequest): Operation {
  return {
    changesSettings: true,
    runsBootScripts: true,
    installsKeys: true,
    prepare: ({ plan }) => allNodes(plan.definition),
    plan: (cluster) => planAdoption(cluster, request),
  };
}

async function planAdoption(cluster: LiveCluster, request: AdoptRequest): Promise<Change> {
  const { plan, assets, ports } = cluster;
  const { definition } = plan;
  const nodes = allNodes(definition);
  const answers = await assertAdoptable(cluster);
  const corrected = findCorrectedSettings(cluster, answers);
  const settings = corrected ?? assets.clusterRecord ?? {};
  const isDue = isRenewalDue(await queryCertificates(cluster), definition);
  const document: DocumentFields<typeof adoptionPlanDocument> = {
    kind: "AdoptionPlan",
    clusterName: definition.clusterName,
    masters: namesOf(definition.masters),
    nodes: namesOf(nodes),
    settings: describeChanges(settings, plan),
    definition: request.definition,
  };
  const title = "run the boot script, which also replaces containerd's configuration";
  return {
    document,
    stages: [
      etcdStage(document.masters),
      bootScriptStage(cluster, title, nodes),
      ...(hasOtherSettings(settings, plan)
        ? [
          settingsStage(cluster, {
            record: settings,
            differences: [],
            nodes,
            maxUnavailable: 1,
            removesSettings: true,
          }),
        ]
        : []),
      ...(isDue ? [renewalStage(cluster, nodes)] : []),
    ],
    notes: [
      "Afterwards, machines can no longer join with `kubeadm join --token`, and super-admin.conf is deleted.",
    ],
    preflight: await quickPreflight(cluster, nodes, request),
    confirmation: ask("Take over this cluster?"),
    async correctRecord() {
      if (corrected !== undefined) await replaceSettings(ports, assets.directory, corrected);
    },
    nextSteps: () => firstSteps(assets.directory),
  };
}

function etcdStage(masters: readonly string[]): Stage {
  return {
    title: "etcd becomes a service of the machine, with its data, one after another",
    details: masters,
    nodes: masters,
    async run(sequence) {
      for (const node of masters) {
        await sequence.finish(node, () => sequence.runs.run(node, "adopt"));
      }
    },
  };
}

/** @throws ConnectionError or PreconditionError if the cluster must not change now, or would lose settings */
async function assertAdoptable(cluster: LiveCluster): Promise<SettingsAnswers> {
  const { plan, assets: { clusterRecord }, runs } = cluster;
  const { clusterName, masters } = plan.definition;
  assertAllReachable(runs.failures);
  assertSameAddress(clusterRecord ?? {}, plan);
  await refreshFacts(cluster);
  assertSupported(clusterName, [...otherPackages(cluster), ...await etcdObstacles(cluster)]);
  assertAllReady(namesOf(masters), await findReadyMasters(cluster), "new etcd service");
  const { answers } = await queryCluster(cluster, "settings");
  const applied = clusterRecord?.settings === undefined ? [] : [clusterRecord.settings];
  assertNoManualSettings(clusterName, { answers, plan, applied });
  return answers;
}

function otherPackages({ plan: { definition }, runs }: LiveCluster): string[] {
  const { kubernetesVersion, containerdVersion } = definition;
  return [...factsOf(runs)].flatMap(([name, known]) =>
    ([
      ["kubeadm", known.kubeadmVersion, kubernetesVersion],
      ["kubelet", known.kubeletVersion, kubernetesVersion],
      ["containerd.io", known.containerdVersion, containerdVersion],
    ] as const).filter(([, installed, expected]) => installed !== expected)
      .map(([program, installed, expected]) =>
        `${name} needs the package ${program} ${expected}, but has ${installed || "none"}`
      )
  );
}

async function etcdObstacles(cluster: LiveCluster): Promise<string[]> {
  const { etcdVersion } = cluster.plan.definition;
  const { answers } = await queryCluster(cluster, "adoption");
  return [...answers].flatMap(([name, answer]) => {
    const running = runningEtcd(answer);
    return [
      ...foreignEtcdFlags(answer).map((flag) =>
        `${name}: hakube cannot keep etcd's setting ${flag}; ${
          /quota/i.test(flag) ? "if the database is smaller than 2 GiB, " : ""
        }remove it from /etc/kubernetes/manifests/etcd.yaml`
      ),
      ...linesIf([
        running !== "" && compareVersions(running, etcdVersion) > 0,
        `${name} runs etcd ${running}, which is newer than etcdVersion ${etcdVersion}`,
      ]),
    ];
  });
}
