/**
 * This folder rebuilds lost assets from a running cluster. It takes the keys that the masters have, and replaces those
 * that only the assets had.
 */

import * as z from "zod";
import { NewSecrets } from "../../assets/new_secrets.ts";
import { etcd, kubernetesNodes } from "../../cluster/facts/facts.ts";
import { type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { observe } from "../../cluster/observe.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { undefinedNodes } from "../../cluster/rules/node_rules.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { ask, type Operation, type Plan, type Stage } from "../../operations/plan.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import { assetPaths } from "../../spec/spec.ts";
import { linesIf, quote, quoteAll } from "../../text.ts";
import { scriptsField } from "../../operations/planned_scripts.ts";
import { recoveryStages } from "./recovery_stages.ts";

export const assetsRecoveryPlanDocument = jsonDocument("AssetsRecoveryPlan", {
  commands: ["assets recover"],
  meaning: "How lost assets will be rebuilt. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  sources: z.array(z.string()).describe(
    "Names of the masters whose keys hakube takes. Empty if the assets have them already.",
  ),
  stages: z.array(z.string()).describe("Titles of the stages that are left, in their order."),
  rotations: z.array(z.string()).describe(
    "Unfinished rotations, to continue afterwards: `ca`, `service-account-key` or `encryption-key`.",
  ),
  ...scriptsField,
});

/** Assets that exist only in memory until the user approves the plan. */
export interface PendingAssets {
  /** Names of the masters whose keys they have. */
  readonly sources: readonly string[];
  /** Where the secrets go that are in the directory now. */
  readonly copy: string | undefined;
  readonly write: () => Promise<void>;
}

/**
 * Writes new assets, and brings their keys to the nodes.
 * @param pending undefined if an earlier run has written them
 * @param keysOnly whether to leave the nodes as they are
 */
export function recoverAssets(pending: PendingAssets | undefined, keysOnly: boolean): Operation {
  return {
    installsKeys: true,
    knowsRecovery: true,
    prepare: ({ spec }) => keysOnly ? [] : allNodes(spec.definition),
    plan: (cluster) => planRecovery(cluster, pending, keysOnly),
  };
}

async function planRecovery(
  cluster: LiveCluster,
  pending: PendingAssets | undefined,
  keysOnly: boolean,
): Promise<Plan> {
  const { spec: { definition: { clusterName } }, assets, runs: { failures } } = cluster;
  const [failure] = failures.values();
  if (cluster.masters.length === 0 && failure !== undefined) throw failure;
  const replacesCAs = !keysOnly && assets.clusterRecord?.recovery !== undefined;
  if (!keysOnly) await refreshGreetings(cluster);
  const { masters = [], objections = [], notes = [] } = replacesCAs
    ? await findMembers(cluster)
    : {};
  const work: Work = { kind: "new-keys", nodes: masters, objections, alternative: repairFirstHint };
  const stages = [
    ...pending ? [writingStage(cluster, pending)] : [],
    ...keysOnly ? [] : await recoveryStages(cluster, work),
  ];
  const rotations = await unfinishedRotations(cluster);
  const document: DocumentFields<typeof assetsRecoveryPlanDocument> = {
    kind: "AssetsRecoveryPlan",
    clusterName,
    sources: [...pending?.sources ?? []],
    stages: stages.map(({ title }) => title),
    rotations,
  };
  return {
    document,
    heading: stages.length === 0
      ? `${assets.directory} has all keys of "${clusterName}", so there is nothing to ${
        keysOnly ? "write" : "recover"
      }.`
      : `The assets of "${clusterName}" will be recovered in this order:`,
    stages,
    hints: linesIf([
      keysOnly && !pending && assets.clusterRecord?.recovery !== undefined,
      keysOnlyHint,
    ]),
    notes,
    confirmation: ask("Recover the assets?"),
    nextSteps: () => keysOnly ? [keysOnlyHint] : nextSteps(cluster, rotations),
  };
}

function writingStage({ assets }: LiveCluster, { sources, copy, write }: PendingAssets): Stage {
  return {
    title: `write ${assets.directory}`,
    details: [
      `with the Kubernetes CA, and the keys for Secrets and service accounts, from ${
        quoteAll(sources)
      }`,
      ...linesIf([
        copy !== undefined,
        `the keys that are there now stay in ${assets.directory}/replaced-TIME`,
      ]),
    ],
    before: () => assets.change(write),
    runs: [],
  };
}

/**
 * A member of etcd that misses a stage would be locked out. Other masters of the definition get the new CAs when they join.
 * @returns the names of the masters that are members, reasons against the recovery, and notes for the plan
 */
async function findMembers(
  cluster: LiveCluster,
): Promise<Record<"masters" | "objections" | "notes", string[]>> {
  const { definition } = cluster.spec;
  const seen = await observe(cluster, { etcd, kubernetesNodes });
  const members = unlessDown(seen.etcd) ?? [];
  const masters = namesOf(
    definition.masters.filter((node) => members.some((one) => one.peerUrl === peerUrl(node))),
  );
  const objections = members.flatMap((member) => {
    const node = definition.masters.find((one) => peerUrl(one) === member.peerUrl);
    return linesIf(
      [
        node?.nodeName !== member.name,
        `the etcd member ${quote(member.name)} is not a master of the definition`,
      ],
      [!member.isHealthy, `the etcd member ${quote(member.name)} is not healthy`],
    );
  });
  if (members.length === 0) objections.push("etcd does not list its members");
  const others = undefinedNodes(definition, unlessDown(seen.kubernetesNodes) ?? []).map((
    { name },
  ) => name);
  const notes = linesIf(
    [
      true,
      "In each stage for the CAs, etcd and the API server restart on one master after another. Pods keep running.",
    ],
    [masters.length < 3, "With fewer than three masters, the API is down during each restart."],
    [
      others.length > 0,
      `These nodes are not in the definition, so they keep the lost SSH keys: ${quoteAll(others)}`,
    ],
  );
  return { masters, objections, notes };
}

const rotatedKeys = {
  "ca": assetPaths.kubernetesCAKey,
  "service-account-key": assetPaths.serviceAccountKey,
  "encryption-key": assetPaths.encryptionKey,
};

async function unfinishedRotations({ ports, assets }: LiveCluster): Promise<string[]> {
  const secrets = new NewSecrets(ports.files, assets.directory);
  const found = await Promise.all(Object.values(rotatedKeys).map((path) => secrets.read(path)));
  return Object.keys(rotatedKeys).filter((_, index) => found[index] !== undefined);
}

const keysOnlyHint =
  "the nodes still trust the lost keys; when etcd is healthy, run: hakube assets recover DEFINITION";

function nextSteps({ spec }: LiveCluster, rotations: readonly string[]): string[] {
  return [
    spec.definition.recipients.length > 0
      ? "the assets are complete"
      : "the assets are complete; back them up: hakube assets export FILE",
    spec.definition.pack === undefined
      ? "to see whether the cluster matches its definition: hakube apply DEFINITION --dry-run"
      : "the mirrors on the masters need their new CA before a node can join: hakube apply DEFINITION",
    ...rotations.map((name) =>
      `a rotation is unfinished; continue it: hakube rotate ${name} DEFINITION`
    ),
    "if someone else may have the lost assets, also replace the keys that hakube took from the masters:",
    ...Object.keys(rotatedKeys).map((name) => `  hakube rotate ${name} DEFINITION`),
  ];
}

const repairFirstHint =
  "to get assets with which you can repair the cluster: hakube assets recover DEFINITION --keys-only";
