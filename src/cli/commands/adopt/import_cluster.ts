import {
  assertNoForeignFiles,
  assertSameCluster,
  readAssetsState,
} from "../../../assets/assets_state.ts";
import { recordSettings, writeClusterRecord } from "../../../assets/cluster_record.ts";
import { clusterSettings } from "../../../assets/cluster_settings.ts";
import { type ClusterKeys, importClusterKeys } from "../../../assets/import_cluster.ts";
import { renderAssets } from "../../../assets/render_assets.ts";
import { scriptRenderer } from "../../../assets/render_script.ts";
import { readStateScript, readTemplates } from "../../../assets/templates.ts";
import { versionsOf } from "../../../assets/versions.ts";
import type { CheckedDefinition } from "../../../definition/check_definition.ts";
import { hasYamlName } from "../../../definition/file_format.ts";
import { jsoncToYaml } from "../../../definition/jsonc_to_yaml.ts";
import { expandDefinition } from "../../../definition/expand_definition.ts";
import { parseDefinition } from "../../../definition/parse_definition.ts";
import { DefinitionError, PreconditionError } from "../../../errors.ts";
import {
  addOwnSettings,
  clusterObstacles,
  describeCluster,
  type KubeadmCluster,
  runningSettings,
  type WrittenDefinition,
} from "../../../operations/adopt/adopted_definition.ts";
import { openStateSession, type StateAnswer } from "../../../cluster/state/state_protocol.ts";
import type { ClusterPlan } from "../../../plan/plan.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import { LauncherSession, runnerFromEnvironment } from "../../../runs/launcher.ts";
import type { Files } from "../../../ports.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { checkDefinitionText, readDefinitionText } from "../../session/load_cluster.ts";
import { prepareLogin } from "../../session/prepare_login.ts";
import { definitionText } from "../../../importers/draft.ts";

/** What the first master of the definition reports. */
interface RunningCluster extends KubeadmCluster {
  readonly master: string;
  readonly keys: StateAnswer<"keys">;
  readonly etcdClusterId: string;
}

/**
 * Reads a cluster that kubeadm created. Writes a complete definition, the assets, and the record of the cluster.
 * @returns the path of a copy of the user's own definition
 * @throws PreconditionError if hakube cannot take it over; AssetsError, ConnectionError
 */
export async function importCluster(
  path: string,
  options: OperationOptions,
  context: CommandContext,
): Promise<string> {
  const { ports, readInput } = context;
  const written = await readDefinitionText(path, ports.files, readInput);
  const check = (text: string, changesSettings: boolean) =>
    checkDefinitionText({ ...written, text }, ports, { allowTwoMasters: true, changesSettings });
  // Settings can only be judged with the versions and ranges of the cluster.
  const cluster = await readCluster(await check(written.text, false), options, context);
  const { value } = parseDefinition(written.text, written.file);
  const described = describeCluster(expandDefinition(value) as WrittenDefinition, cluster);
  const clusterName = `${described["clusterName"]}`;
  assertSupported(clusterName, [
    ...clusterObstacles(cluster),
    ...(described["podNetworkCIDR"] === undefined
      ? ["kubeadm does not know the addresses of its pods; add podNetworkCIDR to the definition"]
      : []),
  ]);
  const planDefinition = async (definition: WrittenDefinition) =>
    planCluster(
      (await explain(clusterName, () => check(JSON.stringify(definition), true))).definition,
    );
  const defaults = clusterSettings(await planDefinition(described));
  const adopted = addOwnSettings(described, cluster, defaults);
  const plan = await planDefinition(adopted);

  await assertNoForeignFiles(ports.files, options.assetsDir, plan);
  assertSameCluster(await readAssetsState(ports.files, options.assetsDir), plan, options.assetsDir);
  await importClusterKeys(clusterKeys(cluster), plan, options.assetsDir, ports, cluster.master);
  const copy = await copyDefinition(path, written.text, ports.files);
  const text = definitionText(adopted, undefined, "hakube adopt");
  const content = hasYamlName(path) ? jsoncToYaml(text) : text;
  await ports.files.writeAtomically(path, new TextEncoder().encode(content), 0o644);
  await completeAssets(plan, cluster, options.assetsDir, context);
  return copy;
}

/** The user's own text may have comments. Copies from earlier attempts stay. */
async function copyDefinition(path: string, text: string, files: Files): Promise<string> {
  const bytes = new TextEncoder().encode(text);
  for (let number = 1;; number++) {
    const copy = `${path}.before-adopt${number === 1 ? "" : `-${number}`}`;
    if (await files.createNew(copy, bytes, 0o644)) return copy;
  }
}

function clusterKeys({ keys }: RunningCluster): ClusterKeys {
  return {
    cas: {
      kubernetes: { certificate: keys.kubernetesCA, key: keys.kubernetesCAKey },
      etcd: { certificate: keys.etcdCA, key: keys.etcdCAKey },
      "front-proxy": { certificate: keys.frontProxyCA, key: keys.frontProxyCAKey },
    },
    serviceAccountKey: keys.serviceAccountKey,
  };
}

/** Renders the assets, and records that the cluster exists. */
async function completeAssets(
  plan: ClusterPlan,
  cluster: RunningCluster,
  directory: string,
  { ports, startedBy }: CommandContext,
): Promise<void> {
  const renderScript = scriptRenderer(plan, await readTemplates(ports.files));
  await renderAssets(plan, renderScript, directory, ports, {
    overwriteSecrets: false,
    destroyCluster: undefined,
    overwriteScripts: true,
    prune: true,
  });
  const { manifest } = await readAssetsState(ports.files, directory);
  await writeClusterRecord(ports, directory, {
    clusterName: plan.definition.clusterName,
    clusterId: manifest?.clusterId ?? "",
    etcdClusterId: cluster.etcdClusterId,
    initialisedAt: ports.clock.now().toISOString(),
    initialisedBy: startedBy(),
    versions: versionsOf(plan.definition),
  });
  const settings = { ...clusterSettings(plan), ...runningSettings(cluster) };
  await recordSettings(ports, directory, settings);
}

/** Reads the cluster from the first master of the definition. */
async function readCluster(
  { definition }: CheckedDefinition,
  options: OperationOptions,
  context: CommandContext,
): Promise<RunningCluster> {
  const { files } = context.ports;
  const [master] = definition.masters;
  if (master === undefined) throw new Error("a definition has masters");
  const cluster = { plan: planCluster(definition), assets: undefined };
  await using login = await prepareLogin(cluster, [master], options, context);
  await using connection = await login.connect(master);
  const { nodeName } = master;
  const launcher = await LauncherSession.open(connection, {
    launcher: (await readTemplates(files)).launcher,
    runner: runnerFromEnvironment(context.environment),
    nodeName,
  });
  launcher.detach();
  await using session = await openStateSession(connection, await readStateScript(files), nodeName);
  return {
    master: nodeName,
    etcdClusterId: launcher.facts.etcdClusterId,
    containerdVersion: launcher.facts.containerdVersion,
    settings: await session.ask("settings"),
    versions: await session.ask("versions"),
    adoption: await session.ask("adoption"),
    keys: await session.ask("keys"),
  };
}

/** @throws PreconditionError if there are obstacles */
export function assertSupported(clusterName: string, obstacles: readonly string[]): void {
  if (obstacles.length === 0) return;
  throw new PreconditionError(`hakube cannot take over "${clusterName}"`, obstacles);
}

/** Reports problems without line numbers, because the user has not seen this definition yet. */
async function explain<Value>(clusterName: string, check: () => Promise<Value>): Promise<Value> {
  try {
    return await check();
  } catch (error) {
    if (!(error instanceof DefinitionError)) throw error;
    const errors = error.problems.filter(({ severity }) => severity === "error");
    assertSupported(
      clusterName,
      errors.flatMap(({ message, hint }) => hint === undefined ? [message] : [message, hint]),
    );
    throw error;
  }
}
