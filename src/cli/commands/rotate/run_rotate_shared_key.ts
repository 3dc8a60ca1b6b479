import { changeableAssets } from "../../../assets/change_assets.ts";
import {
  EncryptionKeyAssets,
  oldEncryptionKeys,
  type RotationStage,
  ServiceAccountKeyAssets,
  type SharedKeyAssets,
  type SharedKeyOptions,
} from "../../../assets/rotate_shared_keys.ts";
import {
  assertAllReachable,
  assertAllReady,
  assertEncrypted,
  rotateSharedKey,
} from "../../../operations/rotate/rotate_shared_key.ts";
import type { ClusterDefinition, NodeDefinition } from "../../../definition/cluster_definition.ts";
import { OperationSequence } from "../../../operations/sequence.ts";
import type { OperationName } from "../../../plan/operations.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import type { ScriptInputs } from "../../../runs/script_runs.ts";
import { safeLines } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { assertClusterInstalled, ClusterSession } from "../../session/cluster_session.ts";
import { loadCluster, type LoadedCluster } from "../../session/load_cluster.ts";
import { findReadyMasters } from "../../session/query_cluster.ts";
import { saveSnapshot, snapshotPath } from "../../session/take_snapshot.ts";
import type { rotationPlanDocument } from "./rotate_documents.ts";
import { clusterArguments, withDefinition } from "../../output/error_report.ts";

/** What differs between the keys that nodes share. */
export interface Rotation<Key extends SharedKeyAssets> {
  readonly name: Exclude<RotationPlan["key"], "ssh-keys">;
  readonly open: (options: SharedKeyOptions) => Key;
  /** The nodes that get the new key. */
  readonly nodes: (definition: ClusterDefinition) => readonly NodeDefinition[];
  /** Refuses a cluster that this rotation would damage. */
  readonly assertPossible?: (session: ClusterSession) => Promise<void>;
  /** What the user should know before the rotation, one line each. */
  readonly describe: (key: Key, definition: ClusterDefinition) => Promise<Description>;
  /** Brings the assets to the nodes. */
  readonly apply: (
    session: ClusterSession,
    sequence: OperationSequence,
    stage: RotationStage,
  ) => Promise<void>;
  /**
   * Makes sure that nothing needs the old key.
   * @param run runs an operation on one master
   * @returns why the old key stays for now, one line each; empty if nothing needs it
   */
  readonly replaceOldData: (key: Key, run: RunOperation) => Promise<readonly string[]>;
}

type RunOperation = (operation: OperationName, inputs?: ScriptInputs) => Promise<void>;

type RotationPlan = DocumentFields<typeof rotationPlanDocument>;

export interface Description {
  readonly action: RotationPlan["action"];
  readonly lines: readonly string[];
}

/** Installs the keys on one master after another. */
const onMasters = {
  nodes: ({ masters }: ClusterDefinition) => masters,
  apply: async ({ cluster }: ClusterSession, sequence: OperationSequence) => {
    const { masters } = cluster.plan.definition;
    for (const { nodeName } of masters) await sequence.run(nodeName, "use_keys");
  },
};

/**
 * Runs `hakube rotate encryption-key`.
 * @returns one outcome per master; none after a dry run
 */
export async function runRotateEncryptionKey(
  path: string,
  options: OperationOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  return await rotate(path, options, context, {
    ...onMasters,
    name: "encryption-key",
    open: (options) => new EncryptionKeyAssets(options),
    describe: async (key) => ({
      action: await key.stage() === undefined ? "start" : "continue",
      lines: [
        "All Secrets will be encrypted with a new key. The API servers restart one by one, three times.",
        `The old key stays in ${options.assetsDir}/${oldEncryptionKeys}, because older snapshots need it.`,
      ],
    }),
    replaceOldData: async (key, run) => {
      await run("rewrite_secrets", { keyName: (await key.newKey()).name });
      return [];
    },
  });
}

export type RotateServiceAccountKeyOptions = OperationOptions & {
  readonly finish?: true | undefined;
};

/** Kubelets replace the tokens of their pods after 24 hours at the latest. The last master switches a bit later. */
const tokenHours = 25;

/**
 * Runs `hakube rotate service-account-key`.
 * @returns one outcome per master; none after a dry run
 */
export async function runRotateServiceAccountKey(
  path: string,
  options: RotateServiceAccountKeyOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { clock } = context.ports;
  const removalTime = async (key: ServiceAccountKeyAssets) => {
    const replaced = await key.replacedAt() ?? clock.now();
    return new Date(replaced.getTime() + tokenHours * 3_600_000);
  };
  return await rotate(path, options, context, {
    ...onMasters,
    name: "service-account-key",
    open: (options) => new ServiceAccountKeyAssets(options),
    describe: async (key) => {
      const stage = await key.stage();
      const removes = options.finish || stage === "only" ||
        stage === "used" && await removalTime(key) <= clock.now();
      return serviceAccountDescription(stage, removes);
    },
    replaceOldData: async (key, run) => {
      const time = await removalTime(key);
      if (!options.finish && time > clock.now()) {
        return [
          `old tokens stay valid; to remove the old key, run this again after ${time.toISOString()}`,
          "  hint: after a compromise, remove it now: hakube rotate service-account-key DEFINITION --finish",
        ];
      }
      await run("replace_tokens");
      return [];
    },
  });
}

function serviceAccountDescription(
  stage: RotationStage | undefined,
  removes: boolean,
): Description {
  const restarts = "The API servers and controller managers restart one by one.";
  if (!removes) {
    return {
      action: stage === undefined ? "start" : "continue",
      lines: [
        stage === "used"
          ? "A new key already signs the tokens of service accounts, and the old one stays for now."
          : `A new key will sign the tokens of service accounts. ${restarts}`,
        "Pods keep running: their old tokens stay valid, and every pod gets a new one within a day.",
      ],
    };
  }
  return {
    action: stage === undefined ? "start" : "finish",
    lines: [
      `The old key will be removed, so tokens that it has signed stop working. ${restarts}`,
      "A pod that still uses an old token cannot use the API until it reads its new one. Restart such pods.",
      "Tokens in Secrets are replaced. Copy them again to the programs outside of the cluster that use them.",
    ],
  };
}

/**
 * Loads, connects, plans, confirms, and replaces the key.
 * @returns one outcome per node; none after a dry run
 */
export async function rotate<Key extends SharedKeyAssets>(
  path: string,
  options: OperationOptions,
  context: CommandContext,
  rotation: Rotation<Key>,
): Promise<NodeOutcome[]> {
  const { ports } = context;
  const loaded = await loadInstalled(path, rotation.name, options, context);
  const { plan } = loaded;
  const assets = changeableAssets(plan, loaded.assets, ports);
  const key = rotation.open({ plan, directory: options.assetsDir, ports });
  const cluster = { ...loaded, assets };
  const nodes = rotation.nodes(plan.definition);
  await using session = await ClusterSession.open(path, cluster, nodes, options, context, {
    installsKeys: true,
  });
  const [coordinator = ""] = await assertMastersCanChange(session);
  await rotation.assertPossible?.(session);
  if (!await confirm(session, rotation, await rotation.describe(key, plan.definition))) return [];

  const say = (lines: readonly string[]): void => {
    const text = safeLines(withDefinition(lines, clusterArguments(path, options.assetsDir)));
    if (!options.json && !options.quiet) context.terminal.err(text);
  };
  return await session.watch(async () => {
    const sequence = new OperationSequence(session.runs);
    const run: RunOperation = (operation, inputs) => sequence.run(coordinator, operation, inputs);
    await rotateSharedKey({
      key: {
        stage: () => key.stage(),
        advance: () => assets.change(() => key.advance()),
        finish: () => key.finish(),
      },
      apply: async (stage) => {
        await rotation.apply(session, sequence, stage);
        return sequence.failed === undefined;
      },
      replaceOldData: async () => {
        const reasons = await rotation.replaceOldData(key, run);
        say(reasons);
        return reasons.length === 0 && sequence.failed === undefined;
      },
      takeSnapshot: async () => {
        if (sequence.failed === undefined) say(await takeLastSnapshot(session, run, context));
        return sequence.failed === undefined;
      },
    });
    return sequence.outcomes;
  });
}

/** @returns their names */
async function assertMastersCanChange(session: ClusterSession): Promise<string[]> {
  await session.waitUntilIdle();
  const masters = session.cluster.plan.definition.masters.map(({ nodeName }) => nodeName);
  assertAllReachable(session.runs.failures);
  assertAllReady(masters, (await findReadyMasters(session)).map(({ node }) => node.nodeName));
  return masters;
}

async function loadInstalled(
  path: string,
  name: RotationPlan["key"],
  options: OperationOptions,
  context: CommandContext,
): Promise<LoadedCluster> {
  const loaded = await loadCluster(path, { ...options, allowEdited: true }, context);
  assertClusterInstalled(loaded);
  if (name === "encryption-key") {
    assertEncrypted(loaded.plan.definition, loaded.assets.clusterRecord);
  }
  return loaded;
}

/** Takes a snapshot where the user keeps them: in S3, or on this machine. @returns what to tell the user */
async function takeLastSnapshot(
  session: ClusterSession,
  run: RunOperation,
  context: CommandContext,
): Promise<string[]> {
  const { definition } = session.cluster.plan;
  const exportAgain =
    "older copies of the assets lack the new key; export them again: hakube assets export FILE";
  if (definition.snapshots !== undefined) {
    await run("upload_snapshot");
    return [exportAgain];
  }
  const file = snapshotPath(context.directories(), definition, context.ports.clock.now());
  await saveSnapshot(session, file, { quiet: true }, context);
  return [`saved a new snapshot of etcd: ${file}`, exportAgain];
}

async function confirm(
  session: ClusterSession,
  { name, nodes }: Pick<Rotation<SharedKeyAssets>, "name" | "nodes">,
  { action, lines }: Description,
): Promise<boolean> {
  const { definition } = session.cluster.plan;
  const document: RotationPlan = {
    kind: "RotationPlan",
    clusterName: definition.clusterName,
    key: name,
    action,
    nodes: nodes(definition).map(({ nodeName }) => nodeName),
    unreachable: [],
  };
  const what = name === "ca" ? "CAs" : "key";
  const question = action === "finish" ? `Remove the old ${what}?` : `Replace the ${what}?`;
  return await session.confirmPlan({
    text: safeLines([...lines, "At the end, hakube takes a snapshot of etcd."]),
    document,
  }, question);
}
