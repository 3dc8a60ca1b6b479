import type { CheckedAssets } from "../../assets/check_assets.ts";
import { sha256 } from "../../assets/digest.ts";
import { assertSeparateCAs } from "../../assets/trusted_cas.ts";
import {
  allNodes,
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { quote, quoteAll } from "../../text.ts";
import { hasVersion, minorVersion } from "../../definition/version.ts";
import {
  ConnectionError,
  type NodeFailures,
  PreconditionError,
  unreachableMastersError,
} from "../../errors.ts";
import {
  assertCertificatesValid,
  assertSameCluster,
  type ConnectedNodes,
  readCADigests,
} from "../../runs/connect_nodes.ts";
import type { NodeGreeting } from "../../runs/launcher.ts";
import { otherRunError } from "../../runs/resumable_run.ts";

/** Everything that the plan is based on. */
export interface BootstrapInput {
  readonly definition: ClusterDefinition;
  /** By node name. Every master was asked; a node that did not answer is missing. */
  readonly greetings: ReadonlyMap<string, NodeGreeting>;
  /** Names of the nodes to install. */
  readonly selected: ReadonlySet<string>;
  readonly postponed?: BootstrapRequest["postponed"];
  /** Whether the assets record that this cluster has been created. */
  readonly hasClusterRecord: boolean;
  /** As in `ClusterIdentity`. */
  readonly caSha256: readonly string[];
  /** Whether a new cluster may start without some of its masters. */
  readonly allowPartial: boolean;
}

/** How the nodes form the cluster. Every node receives the same plan. */
export interface BootstrapPlan {
  readonly etcd: "new" | "existing";
  readonly hadQuorum: boolean;
  readonly initialized: boolean;
  /** Nodes to install that `hakube reset` removed earlier, and the master that allows them to join again. */
  readonly returning: { readonly master: string; readonly names: readonly string[] } | undefined;
}

type NamedGreeting = readonly [name: string, greeting: NodeGreeting];

/**
 * Plans how the nodes form a cluster (docs/development/design.md). etcd starts as a new cluster only if every master answered, none
 * has data, and the assets have no record of the cluster.
 * @throws AssetsError when a node belongs to another cluster; PreconditionError when continuing could damage this one;
 *   ConnectionError when too few masters answered
 */
export function planBootstrap(cluster: BootstrapInput): BootstrapPlan {
  const { definition, greetings, selected, caSha256 } = cluster;
  assertSameCluster(greetings, { clusterName: definition.clusterName, caSha256 });
  assertInstalledVersions(cluster);
  const names = namesOf(definition.masters);
  const masters = names.flatMap((name): NamedGreeting[] => {
    const known = greetings.get(name);
    return known === undefined ? [] : [[name, known]];
  });
  const initialized = masters.some(([, { initialised }]) => initialised === "yes");
  if (initialized) assertReleaseOfRunningCluster(cluster, masters);
  assertCertificatesValid(masters.filter(([name]) => !initialized || selected.has(name)));
  const hadQuorum = cluster.hasClusterRecord ||
    masters.some(([, { etcdHadQuorum }]) => etcdHadQuorum);
  assertEtcdNotMoved(cluster, hadQuorum);
  return {
    etcd: planEtcd(cluster, names, masters),
    hadQuorum,
    initialized,
    returning: returningNodes(masters, selected),
  };
}

function planEtcd(
  cluster: BootstrapInput,
  names: readonly string[],
  masters: readonly NamedGreeting[],
): "new" | "existing" {
  if (masters.some(([, { etcdData }]) => etcdData)) return "existing";
  const silent = names.filter((name) => !cluster.greetings.has(name));
  if (silent.length > 0) {
    throw new ConnectionError(
      "unreachable",
      `${quoteAll(silent)} did not answer, so hakube cannot check whether etcd data exists there`,
      ["a new cluster needs an answer from each master; fix this, and run the same command again"],
    );
  }
  const { clusterName } = cluster.definition;
  if (cluster.hasClusterRecord) {
    throw new PreconditionError(
      `cluster "${clusterName}" was installed before, but no master has etcd data`,
      [
        "restore a snapshot: hakube etcd restore DEFINITION FILE",
        `or start over: hakube render --overwrite-secrets --destroy-cluster ${clusterName} DEFINITION`,
      ],
    );
  }
  const missing = names.filter((name) => !cluster.selected.has(name));
  if (missing.length > 0 && !cluster.allowPartial) {
    throw new PreconditionError(
      `a new cluster needs all its masters; missing: ${quoteAll(missing)}`,
      [
        "install all masters, or add --allow-partial",
      ],
    );
  }
  return "new";
}

/** Only masters know which nodes were removed. What a node reports about itself does not matter. */
function returningNodes(
  masters: readonly NamedGreeting[],
  selected: ReadonlySet<string>,
): BootstrapPlan["returning"] {
  for (const [master, known] of masters) {
    const names = known.removedNodes.filter((name) => selected.has(name));
    if (isServing(known) && names.length > 0) return { master, names };
  }
  return undefined;
}

/** The selected nodes that are not part of the cluster yet. */
function joiningNodes({ definition, selected, greetings }: BootstrapInput): NodeDefinition[] {
  return allNodes(definition).filter(({ nodeName, role }) => {
    const known = greetings.get(nodeName);
    return selected.has(nodeName) && known !== undefined &&
      (!known.joined || (role === "master" && !known.controlPlane));
  });
}

/** Whether the master runs a control plane of the initialized cluster. */
function isServing({ initialised, controlPlane }: NodeGreeting): boolean {
  return initialised === "yes" && controlPlane;
}

/** The other members know an etcd member by its address, so a member with data cannot move. */
function assertEtcdNotMoved(
  { definition, greetings, selected }: BootstrapInput,
  hadQuorum: boolean,
): void {
  const moved = definition.masters.filter((master) => {
    const url = greetings.get(master.nodeName)?.etcdPeerUrl ?? "";
    return selected.has(master.nodeName) && url !== "" && url !== peerUrl(master);
  });
  const [first] = moved;
  if (first === undefined) return;
  const names = namesOf(moved).join(" ");
  throw new PreconditionError(
    `${quote(first.nodeName)} has the data of the etcd member at ${
      greetings.get(first.nodeName)?.etcdPeerUrl
    }, but its address in the definition is ${peerUrl(first)}`,
    [
      hadQuorum
        ? `remove it and install it again: hakube reset --rejoin DEFINITION ${names}, then hakube apply`
        : "this cluster was never completed; start over: " +
          `hakube reset --all --confirm ${definition.clusterName} DEFINITION, then hakube install`,
    ],
  );
}

function assertInstalledVersions(
  { greetings, definition, selected, postponed }: BootstrapInput,
): void {
  const differences = allNodes(definition).flatMap(({ nodeName, role }) => {
    const known = greetings.get(nodeName);
    if (known === undefined || !selected.has(nodeName) || postponed?.includes(nodeName)) return [];
    const versions: [string, string, string][] = [
      ["kubeadm", known.kubeadmVersion, definition.kubernetesVersion],
      ["kubelet", known.kubeletVersion, definition.kubernetesVersion],
      ["containerd", known.containerdVersion, definition.containerdVersion],
    ];
    if (role === "master") versions.push(["etcd", known.etcdVersion, definition.etcdVersion]);
    return versions
      .filter(([, installed, defined]) => installed !== "" && !hasVersion(installed, defined))
      .map(([name, installed, defined]) =>
        `${nodeName}: ${name} ${installed} is installed, the definition has ${defined}`
      );
  });
  if (differences.length === 0) return;
  throw new PreconditionError("installed versions differ from the definition", [
    ...differences,
    "to install the versions in the definition: hakube apply DEFINITION",
    "to leave the upgrade for later: hakube apply --skip-upgrade DEFINITION",
    "to keep the installed versions, write them into the definition and render again",
  ]);
}

/**
 * A kubelet must not be newer than the API servers, and an etcd member must not join members of another release, unless
 * an upgrade has begun. During an upgrade at least one master has the new release, so joining nodes may have it too.
 */
function assertReleaseOfRunningCluster(
  cluster: BootstrapInput,
  masters: readonly NamedGreeting[],
): void {
  const { definition: { kubernetesVersion, etcdVersion } } = cluster;
  const nodes = joiningNodes(cluster);
  const serving = masters.map(([, known]) => known).filter(isServing);
  const otherReleases = (defined: string, versionOf: (known: NodeGreeting) => string): string[] => {
    const installed = [...new Set(serving.map(versionOf).filter((version) => version !== ""))];
    return installed.some((version) => minorVersion(version) === minorVersion(defined))
      ? []
      : installed;
  };
  const kubernetes = nodes.length === 0
    ? []
    : otherReleases(kubernetesVersion, ({ kubeletVersion }) => kubeletVersion);
  const etcd = nodes.some(({ role }) => role === "master")
    ? otherReleases(etcdVersion, (known) => known.etcdVersion)
    : [];
  const differences = [
    ...kubernetes.map((version) =>
      `Kubernetes: the masters run ${version}, the definition has ${kubernetesVersion}`
    ),
    ...etcd.map((version) => `etcd: the masters run ${version}, the definition has ${etcdVersion}`),
  ];
  if (differences.length === 0) return;
  const names = quoteAll(namesOf(nodes));
  throw new PreconditionError(`${names} cannot join, because the masters run another release`, [
    ...differences,
    "to upgrade the cluster first, and add them afterwards: hakube apply DEFINITION",
    "or write the masters' versions into the definition, then render and install; upgrade afterwards",
  ]);
}

/** What to install. */
export interface BootstrapRequest {
  readonly spec: ClusterSpec;
  readonly assets: CheckedAssets;
  /** In the definition's order. */
  readonly nodes: readonly NodeDefinition[];
  readonly allowPartial: boolean;
  /** Names of the nodes that keep their versions, although the definition has others. */
  readonly postponed?: readonly string[] | undefined;
}

/**
 * Plans the bootstrap from what the connected nodes report.
 * @throws what {@link planBootstrap} throws, with the reasons why masters are unreachable; PreconditionError when
 *   another script is running on a node
 */
export async function planForNodes(
  { spec, assets, nodes, allowPartial, postponed }: BootstrapRequest,
  connected: Pick<ConnectedNodes, "failures"> & {
    readonly nodes: ReadonlyMap<
      string,
      { readonly greeting: NodeGreeting; readonly hasSkippedWait?: boolean }
    >;
  },
): Promise<BootstrapPlan> {
  const { definition } = spec;
  const cluster: BootstrapInput = {
    definition,
    greetings: new Map([...connected.nodes].map(([name, { greeting }]) => [name, greeting])),
    selected: new Set(namesOf(nodes)),
    postponed,
    hasClusterRecord: assets.clusterRecord !== undefined,
    caSha256: await readCADigests(assets),
    allowPartial,
  };
  const bootstrap = explainUnreachableMasters(
    () => planBootstrap(cluster),
    [...connected.failures].filter(([name]) =>
      definition.masters.some(({ nodeName }) => nodeName === name)
    ),
  );
  if (bootstrap.etcd === "new") await assertOwnCAs(spec, assets);
  for (const [name, { greeting: { run }, hasSkippedWait }] of connected.nodes) {
    if (run === null || hasSkippedWait) continue;
    if (sha256(await assets.script(name)) !== run.scriptSha256) {
      throw otherRunError(name, run);
    }
  }
  return bootstrap;
}

function explainUnreachableMasters(
  plan: () => BootstrapPlan,
  failures: NodeFailures,
): BootstrapPlan {
  try {
    return plan();
  } catch (error) {
    if (!(error instanceof ConnectionError) || failures.length === 0) throw error;
    throw unreachableMastersError(error, failures);
  }
}

/** The assets may come from an earlier release, whose render only warned. */
async function assertOwnCAs(
  { cas }: ClusterSpec,
  assets: CheckedAssets,
): Promise<void> {
  const files = await Promise.all(
    cas.map(async (spec) => ({ spec, pem: await assets.readLine(spec.certificatePath) })),
  );
  assertSeparateCAs(files, files, assets.directory);
}
