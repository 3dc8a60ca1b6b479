import { readClusterRecord } from "../../../assets/cluster_record.ts";
import { OverlayFiles } from "../../../assets/overlay_files.ts";
import { allNodes } from "../../../definition/cluster_definition.ts";
import { compareVersions } from "../../../definition/version.ts";
import { UsageError } from "../../../errors.ts";
import { foreignEtcdFlags, runningEtcd } from "../../../operations/adopt/adopted_definition.ts";
import { assertNoManualSettings } from "../../../cluster/settings/manual_settings.ts";
import {
  assertAllReachable,
  assertAllReady,
} from "../../../operations/rotate/rotate_shared_key.ts";
import { runSequentially } from "../../../operations/sequence.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { limitLines } from "../../output/table.ts";
import { ClusterSession } from "../../session/cluster_session.ts";
import { loadCluster } from "../../session/load_cluster.ts";
import { findReadyMasters, queryCluster } from "../../session/query_cluster.ts";
import { describeChanges, runApply } from "../apply/run_apply.ts";
import { nextSteps, runInstall } from "../install/run_install.ts";
import type { adoptionPlanDocument } from "./adopt_documents.ts";
import { assertSupported, importCluster } from "./import_cluster.ts";

/**
 * `hakube adopt`: reads the cluster, writes the definition and the assets, and asks. Then it takes over one master after
 * another, and installs on all nodes what a new cluster has.
 * @returns one outcome per node; none after a dry run
 */
export async function runAdopt(
  path: string,
  options: OperationOptions,
  commandContext: CommandContext,
): Promise<NodeOutcome[]> {
  if (path === "-") {
    throw new UsageError("hakube adopt writes the definition, so it cannot be standard input", [
      "name a file: hakube adopt cluster.json",
    ]);
  }
  const context = options.dryRun ? withoutWriting(commandContext) : commandContext;
  const record = await readClusterRecord(context.ports.files, options.assetsDir);
  if (record?.settings === undefined) {
    const copy = await importCluster(path, options, context);
    if (!options.dryRun && !options.json && !options.quiet) {
      context.terminal.err(safeLines([
        `wrote ${path} and ${options.assetsDir}; your own text is in ${copy}`,
      ]));
    }
  }
  const outcomes = await adoptMasters(path, options, context);
  if (outcomes.length === 0 || outcomes.some(({ state }) => state !== "ok")) return outcomes;
  const agreed = { ...options, yes: true } as const;
  const installed = await runInstall(path, [], agreed, context);
  if (installed.some(({ state }) => state !== "ok")) return installed;
  const applied = await runApply(
    path,
    { ...agreed, drainTimeout: 300, maxUnavailable: 1 },
    context,
  );
  const outcome = applied.length === 0 ? installed : applied;
  if (outcome.every(({ state }) => state === "ok") && !options.json && !options.quiet) {
    context.terminal.err(nextSteps(path, options.assetsDir));
  }
  return outcome;
}

/** Keeps all files that a dry run would write in memory. */
function withoutWriting(context: CommandContext): CommandContext {
  return { ...context, ports: { ...context.ports, files: new OverlayFiles(context.ports.files) } };
}

/** Makes etcd a service on each master. @returns one outcome per master; none after a dry run */
async function adoptMasters(
  path: string,
  options: OperationOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const load = { ...options, allowEdited: false, changesSettings: true };
  const cluster = await loadCluster(path, load, context);
  const nodes = allNodes(cluster.plan.definition);
  await using session = await ClusterSession.open(path, cluster, nodes, options, context);
  await assertAdoptable(session);
  const text = new TextDecoder().decode(await context.ports.files.read(path));
  const document = adoptionFields(session, text);
  const summary = { text: describeAdoption(document, options.dryRun ?? false), document };
  if (!await session.confirmPlan(summary, "Take over this cluster?")) return [];
  return await session.watch(() =>
    runSequentially(
      document.masters.map((node) => ({ node, run: () => session.runs.run(node, "adopt") })),
      (outcome) => session.show({ kind: "run-ended", node: outcome.node, outcome }),
    )
  );
}

/** @throws ConnectionError or PreconditionError if the cluster must not change now, or would lose settings */
async function assertAdoptable(session: ClusterSession): Promise<void> {
  const { plan, assets: { clusterRecord } } = session.cluster;
  const { clusterName, masters, etcdVersion, kubernetesVersion, containerdVersion } =
    plan.definition;
  assertAllReachable(session.runs.failures);
  const facts = await session.waitUntilIdle();
  const { answers } = await queryCluster(session, "adoption", session.masters);
  const versions = [...facts].flatMap(([name, known]) =>
    ([
      ["kubeadm", known.kubeadmVersion, kubernetesVersion],
      ["kubelet", known.kubeletVersion, kubernetesVersion],
      ["containerd.io", known.containerdVersion, containerdVersion],
    ] as const).filter(([, installed, expected]) => installed !== expected)
      .map(([program, installed, expected]) =>
        `${name} needs the package ${program} ${expected}, but has ${installed || "none"}`
      )
  );
  const etcd = [...answers].flatMap(([name, answer]) => {
    const running = runningEtcd(answer);
    return [
      ...foreignEtcdFlags(answer).map((flag) =>
        `${name}: hakube cannot keep etcd's setting ${flag}; ${
          /quota/i.test(flag) ? "if the database is smaller than 2 GiB, " : ""
        }remove it from /etc/kubernetes/manifests/etcd.yaml`
      ),
      ...(running !== "" && compareVersions(running, etcdVersion) > 0
        ? [`${name} runs etcd ${running}, which is newer than etcdVersion ${etcdVersion}`]
        : []),
    ];
  });
  assertSupported(clusterName, [...versions, ...etcd]);
  const ready = await findReadyMasters(session);
  const names = masters.map(({ nodeName }) => nodeName);
  assertAllReady(names, ready.map(({ node }) => node.nodeName), "new etcd service");
  const settings = await queryCluster(session, "settings", session.masters);
  assertNoManualSettings(clusterName, {
    answers: settings.answers,
    plan,
    applied: clusterRecord?.settings === undefined ? [] : [clusterRecord.settings],
  });
}

type AdoptionPlan = DocumentFields<typeof adoptionPlanDocument>;

function adoptionFields({ cluster }: ClusterSession, definition: string): AdoptionPlan {
  const { plan, assets } = cluster;
  return {
    kind: "AdoptionPlan",
    clusterName: plan.definition.clusterName,
    masters: plan.definition.masters.map(({ nodeName }) => nodeName),
    nodes: plan.nodes.map(({ node }) => node.nodeName),
    settings: describeChanges(assets.clusterRecord ?? {}, plan),
    definition,
  };
}

function describeAdoption(
  { clusterName, masters, nodes, settings, definition }: AdoptionPlan,
  showsDefinition: boolean,
): SafeText {
  const section = (title: string, lines: readonly string[]) => [
    `  ${title}:`,
    ...limitLines(lines, 60).map((line) => `  ${line}`),
  ];
  return safeLines([
    ...(showsDefinition
      ? ["The definition of this cluster:", ...definition.trimEnd().split("\n")]
      : []),
    `"${clusterName}" changes in this order:`,
    ...section("etcd becomes a service of the machine, with its data, one after another", masters),
    ...section("run the boot script, which also replaces containerd's configuration", nodes),
    ...section(
      "settings, one master after another, then the kubelets; pods keep running",
      settings.map(({ name, from, to }) => `${name}: ${from ?? "no value"} → ${to ?? "no value"}`),
    ),
    "  Afterwards, machines can no longer join with `kubeadm join --token`, and super-admin.conf is deleted.",
  ]);
}
