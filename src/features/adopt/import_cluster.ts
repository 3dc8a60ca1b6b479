import {
  assertNoForeignFiles,
  assertSameCluster,
  readAssetsState,
} from "../../assets/assets_state.ts";
import { recordSettings, writeClusterRecord } from "../../assets/cluster_record.ts";
import { clusterSettings } from "../../assets/cluster_settings.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { type ClusterKeys, importClusterKeys } from "./import_keys.ts";
import { keepSecrets, renderAssets } from "../../assets/render_assets.ts";
import { assetScripts } from "../../assets/scripts/asset_scripts.ts";
import { builtInPrograms } from "../../assets/scripts/library.ts";
import { versionsOf } from "../../assets/versions.ts";
import type { WorkContext } from "../../cluster/live_cluster.ts";
import { openStateSession, type StateAnswer } from "../../cluster/facts/state_protocol.ts";
import type { CheckedDefinition } from "../../definition/check_definition.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { expandDefinition } from "../../definition/expand_definition.ts";
import { hasYamlName } from "../../definition/file_format.ts";
import { jsoncToYaml } from "../../definition/jsonc_to_yaml.ts";
import { parseDefinition } from "../../definition/parse_definition.ts";
import { linesIf } from "../../text.ts";
import { DefinitionError, PreconditionError } from "../../errors.ts";
import { definitionText } from "../../definition/edit/new_definition.ts";
import type { Files } from "../../ports.ts";
import { ConnectedNode, type ConnectOptions } from "../../runs/connect_nodes.ts";
import {
  addUserSettings,
  clusterProblems,
  describeCluster,
  type KubeadmCluster,
  runningSettings,
  type WrittenDefinition,
} from "./adopted_definition.ts";
import { withoutRevision } from "../../definition/version.ts";

/** What the first master of the definition reports. */
interface RunningCluster extends KubeadmCluster {
  readonly master: string;
  readonly keys: StateAnswer<"keys">;
  readonly etcdClusterId: string;
}

/** A definition that has only what hakube needs to log in to one master. */
export interface ImportRequest {
  /** Of the definition. */
  readonly path: string;
  readonly text: string;
  readonly assetsDir: string;
  /** Checks another text in the place of the definition. @throws DefinitionError */
  readonly check: (text: string, changesSettings: boolean) => Promise<CheckedDefinition>;
  readonly reach: (spec: ClusterSpec, master: NodeDefinition) => Promise<ConnectOptions>;
  readonly startedBy: string;
  readonly ports: WorkContext["ports"];
}

/**
 * Reads a cluster that kubeadm created. Writes a complete definition, the assets, and the record of the cluster.
 * @returns the path of a copy of the user's own definition
 * @throws PreconditionError if hakube cannot take it over; AssetsError, ConnectionError
 */
export async function importCluster(request: ImportRequest): Promise<string> {
  const { path, assetsDir, check, ports } = request;
  // Settings can only be judged with the versions and ranges of the cluster.
  const cluster = await readCluster(await check(request.text, false), request);
  const { value } = parseDefinition(request.text, path);
  const described = describeCluster(expandDefinition(value) as WrittenDefinition, cluster);
  const clusterName = `${described["clusterName"] ?? cluster.master}`;
  assertSupported(clusterName, clusterProblems(cluster));
  assertSupported(
    clusterName,
    linesIf([
      described["podNetworkCIDR"] === undefined,
      "kubeadm does not know the addresses of its pods; add podNetworkCIDR to the definition",
    ]),
  );
  const specOf = async (definition: WrittenDefinition) =>
    clusterSpec(
      (await explain(clusterName, () => check(JSON.stringify(definition), true))).definition,
    );
  const defaults = clusterSettings(await specOf(described));
  const adopted = addUserSettings(described, cluster, defaults);
  const spec = await specOf(adopted);

  await assertNoForeignFiles(ports.files, assetsDir, spec);
  assertSameCluster(await readAssetsState(ports.files, assetsDir), spec, assetsDir);
  await importClusterKeys(clusterKeys(cluster), spec, assetsDir, ports, cluster.master);
  const copy = await copyDefinition(path, request.text, ports.files);
  const text = definitionText(adopted, undefined, "hakube adopt");
  const content = hasYamlName(path) ? jsoncToYaml(text) : text;
  await ports.files.writeAtomically(path, new TextEncoder().encode(content), 0o644);
  await completeAssets(spec, cluster, request);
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
  spec: ClusterSpec,
  cluster: RunningCluster,
  { assetsDir: directory, ports, startedBy }: ImportRequest,
): Promise<void> {
  const renderScript = await assetScripts(spec, ports.files);
  await renderAssets(spec, renderScript, directory, ports, {
    ...keepSecrets,
    prune: true,
    hasRunningCAs: true,
  });
  const { manifest } = await readAssetsState(ports.files, directory);
  await writeClusterRecord(ports, directory, {
    clusterName: spec.definition.clusterName,
    clusterId: manifest?.clusterId ?? "",
    etcdClusterId: cluster.etcdClusterId,
    initialisedAt: ports.clock.now().toISOString(),
    initialisedBy: startedBy,
    versions: versionsOf(spec.definition),
  });
  const settings = { ...clusterSettings(spec), ...runningSettings(cluster) };
  await recordSettings(ports, directory, settings);
}

/** Reads the cluster from the first master of the definition. */
async function readCluster(
  { definition }: CheckedDefinition,
  { reach, ports: { files } }: ImportRequest,
): Promise<RunningCluster> {
  const [master] = definition.masters;
  if (master === undefined) throw new Error("a definition has masters");
  const access = await reach(clusterSpec(definition), master);
  await using connected = await ConnectedNode.connect(master, access);
  const { connection, greeting, node: { nodeName } } = connected;
  await using session = await openStateSession(
    connection,
    await builtInPrograms(files).program("state"),
    nodeName,
  );
  return {
    master: nodeName,
    etcdClusterId: greeting.etcdClusterId,
    containerdVersion: withoutRevision(greeting.containerdVersion),
    settings: await session.ask("settings"),
    versions: await session.ask("versions"),
    adoption: await session.ask("adoption"),
    keys: await session.ask("keys"),
  };
}

/** @throws PreconditionError if there are problems */
export function assertSupported(clusterName: string, problems: readonly string[]): void {
  if (problems.length === 0) return;
  throw new PreconditionError(`hakube cannot take over "${clusterName}"`, problems);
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
