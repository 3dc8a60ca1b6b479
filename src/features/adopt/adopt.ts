/**
 * This folder takes over a cluster that kubeadm has created. It first reviews the cluster, so that no setting is lost.
 */

import { Buffer } from "node:buffer";
import * as z from "zod";
import { replaceSettings } from "../../assets/cluster_record.ts";
import {
  appliedSettings,
  assertSameAddress,
  hasOtherSettings,
} from "../../assets/cluster_settings.ts";
import { observeCertificates } from "../../cluster/certificates/observe_certificates.ts";
import { findDueRenewal } from "../../cluster/certificates/renewal_due.ts";
import {
  type ComparedCluster,
  compareLiveCluster,
} from "../../cluster/compare/compare_live_cluster.ts";
import { greetingsOf, type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { observe } from "../../cluster/observe.ts";
import { assertAllReachable } from "../../cluster/preconditions.ts";
import { type Answers, answersTo } from "../../cluster/facts/facts.ts";
import { required } from "../../cluster/required_facts.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { bootScriptStage } from "../../operations/install/boot_script_stage.ts";
import { type PreflightChoices, quickPreflight } from "../../operations/install/check_machines.ts";
import { firstSteps } from "../../operations/install/install_plan.ts";
import { ask, type Operation, type Plan, type Stage } from "../../operations/plan.ts";
import { scriptsField } from "../../operations/planned_scripts.ts";
import { renewalStage } from "../../operations/renew/renew.ts";
import { planPackService } from "../../operations/serve_pack.ts";
import {
  assertNothingIsLost,
  findCorrectedSettings,
  settingsOfMasters,
} from "../../operations/settings/check_settings.ts";
import {
  describeChanges,
  settingFields,
  settingsStage,
} from "../../operations/settings/settings.ts";
import { oneByOne } from "../../operations/stage_runs.ts";
import { containerdConfig } from "../../spec/containerd_config.ts";
import { assertSupported } from "./import_cluster.ts";
import { userPatches } from "./review.ts";
import { reviewAdoption } from "./review_adoption.ts";
import { hasVersion } from "../../definition/version.ts";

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
  notes: z.array(z.string())
    .describe("What else changes, and what hakube leaves to you. One sentence each."),
  ...scriptsField,
});

const generalNotes: readonly string[] = [
  "etcd's keys in /etc/kubernetes/pki/etcd are deleted. Its clients, such as backup jobs, find new ones in /etc/etcd/pki.",
  "Nodes keep their labels and taints, but a node that hakube installs gets only those of the definition.",
  "Afterwards, machines can no longer join with `kubeadm join --token`, and super-admin.conf is deleted.",
];

export interface AdoptRequest extends PreflightChoices {
  /** The text of the complete definition. */
  readonly definition: string;
}

/** Takes over the masters of an imported cluster one after another, then gives all nodes what a new cluster has. */
export function adopt(request: AdoptRequest): Operation {
  return {
    installsKeys: true,
    prepare: ({ spec }) => allNodes(spec.definition),
    plan: (cluster) => planAdoption(cluster, request),
  };
}

async function planAdoption(cluster: LiveCluster, request: AdoptRequest): Promise<Plan> {
  const { spec, assets, ports } = cluster;
  const { definition } = spec;
  const nodes = allNodes(definition);
  const { notes: found, ...inEffect } = await assertAdoptable(cluster);
  const { observed } = inEffect;
  const corrected = findCorrectedSettings(cluster, observed);
  const settings = corrected ?? assets.clusterRecord ?? {};
  // The boot scripts renew what only workers need.
  const isDue = findDueRenewal(await observeCertificates(cluster), definition).isForAll;
  const notes = [...found, ...generalNotes];
  const document: DocumentFields<typeof adoptionPlanDocument> = {
    kind: "AdoptionPlan",
    clusterName: definition.clusterName,
    masters: namesOf(definition.masters),
    nodes: namesOf(nodes),
    settings: describeChanges(settings, spec),
    definition: request.definition,
    notes,
  };
  const { stages: uploads, pack } = await planPackService(cluster);
  const restart = { inEffect, differences: [], nodes, maxUnavailable: 1, removesSettings: true };
  const title = "run the boot script, which also replaces containerd's configuration";
  return {
    document,
    observed,
    stages: [
      ...uploads,
      etcdStage(document.masters),
      await bootScriptStage(cluster, nodes, { title }),
      ...(hasOtherSettings(settings, spec)
        ? [settingsStage(cluster, { ...restart, spec: cluster.spec, record: settings })]
        : []),
      ...(isDue ? [renewalStage(cluster, nodes)] : []),
    ],
    notes,
    checkMachines: () => quickPreflight(cluster, nodes, { ...request, pack }),
    showsStagePlans: true,
    confirmation: ask("Take over this cluster?"),
    async correctRecord() {
      if (corrected !== undefined) await replaceSettings(ports, assets.directory, corrected);
    },
    nextSteps: () => firstSteps(assets.directory, cluster.spec.definition),
  };
}

function etcdStage(masters: readonly string[]): Stage {
  return {
    title: "etcd becomes a service of the machine, with its data, one after another",
    changes: masters,
    details: masters,
    runs: oneByOne({ script: "adopt", nodes: masters, isLast: true }),
  };
}

/**
 * @returns what is in effect, and what the user has to know before the change
 * @throws ConnectionError or PreconditionError if the cluster must not change now, or would lose settings
 */
async function assertAdoptable(
  cluster: LiveCluster,
): Promise<ComparedCluster & { readonly notes: readonly string[] }> {
  const { spec, assets: { clusterRecord }, runs } = cluster;
  const { clusterName } = spec.definition;
  assertAllReachable(runs.failures);
  assertSameAddress(clusterRecord ?? {}, spec);
  await refreshGreetings(cluster);
  const applied = clusterRecord?.settings === undefined ? [] : appliedSettings(clusterRecord);
  const [inEffect, machines] = await Promise.all([
    compareLiveCluster(cluster),
    queryMachines(cluster),
  ]);
  const { observed } = inEffect;
  assertAllReachable(new Map([...observed.failures, ...machines.failures]));
  const { problems, notes } = reviewAdoption({
    spec,
    applied,
    nodes: required(observed.kubernetesNodes),
    settings: settingsOfMasters(spec, observed),
    machines: machines.answers,
  });
  assertSupported(clusterName, [...otherPackages(cluster), ...problems]);
  assertNothingIsLost(cluster, inEffect, {
    // The user has not chosen hakube's defaults, so they must not replace a value that a person has set.
    isLost: ({ isManual, isEdit, setting }) =>
      isManual === true || (isEdit === true && setting !== undefined),
    removal: "to remove them, delete them in the places above",
  });
  return { ...inEffect, notes };
}

/** Asks workers too. Their answers can stop the change, but never get into the definition. */
async function queryMachines(
  cluster: LiveCluster,
): Promise<Answers<"adoption">> {
  const { spec } = cluster;
  const words = ({ packageManager }: NodeDefinition): string[] =>
    [containerdConfig(spec.release, packageManager), userPatches(spec) ?? ""]
      .map((text) => Buffer.from(text).toString("base64"));
  return await observe(cluster, { answers: answersTo("nodes", "adoption", words) });
}

function otherPackages({ spec: { definition }, runs }: LiveCluster): string[] {
  const { kubernetesVersion, containerdVersion } = definition;
  return [...greetingsOf(runs)].flatMap(([name, known]) =>
    ([
      ["kubeadm", known.kubeadmVersion, kubernetesVersion],
      ["kubelet", known.kubeletVersion, kubernetesVersion],
      ["containerd.io", known.containerdVersion, containerdVersion],
    ] as const).filter(([, installed, expected]) => !hasVersion(installed, expected))
      .map(([program, installed, expected]) =>
        `${name} needs the package ${program} ${expected}, but has ${installed || "none"}`
      )
  );
}
