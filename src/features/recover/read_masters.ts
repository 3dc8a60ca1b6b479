import { builtInPrograms } from "../../assets/scripts/library.ts";
import { parseYaml } from "../../cluster/facts/parse_yaml.ts";
import { openStateSession, type StateAnswer } from "../../cluster/facts/state_protocol.ts";
import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { installHint } from "../../cluster/no_cluster.ts";
import { valueAt } from "../../definition/json_path.ts";
import { ConnectionError, PreconditionError } from "../../errors.ts";
import type { Files } from "../../ports.ts";
import { ConnectedNode, type ConnectOptions } from "../../runs/connect_nodes.ts";
import type { NodeGreeting } from "../../runs/launcher.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import { linesIf, quote } from "../../text.ts";

/** What a master says about its cluster. */
export interface MasterReport {
  readonly node: NodeDefinition;
  readonly greeting: NodeGreeting;
  readonly files: StateAnswer<"recovery">;
  readonly settings: StateAnswer<"settings">;
  readonly apiServerVersion: string;
}

/**
 * Reads all masters that answer, and on which hakube has installed a control plane. Workers are never asked: a
 * compromised one could offer its own keys.
 * @throws PreconditionError or ConnectionError if there is none, or if one is not the master of the definition
 */
export async function readMasters(
  definition: ClusterDefinition,
  access: ConnectOptions,
  files: Files,
): Promise<MasterReport[]> {
  const failures: ConnectionError[] = [];
  const answers = await Promise.all(
    definition.masters.map((node) =>
      readMaster(node, access, files).catch((error: unknown) => {
        if (!(error instanceof ConnectionError)) throw error;
        failures.push(error);
        return undefined;
      })
    ),
  );
  const reports = answers.filter((report) => report !== undefined);
  if (reports.length === 0) {
    throw failures[0] ??
      new PreconditionError(`hakube has installed no master of "${definition.clusterName}"`, [
        "check the addresses of the masters in the definition",
        "to take over a cluster that kubeadm created: hakube adopt DEFINITION",
        installHint,
      ]);
  }
  const problems = reports.flatMap((report) => identityProblems(report, definition));
  if (problems.length === 0) return reports;
  throw new PreconditionError("the definition does not describe the cluster on these masters", [
    ...problems,
    "correct the definition, and run the same command again",
  ]);
}

async function readMaster(
  node: NodeDefinition,
  access: ConnectOptions,
  files: Files,
): Promise<MasterReport | undefined> {
  await using master = await ConnectedNode.connect(node, access);
  const { greeting, connection } = master;
  if (greeting.etcdVersion === "" || greeting.caSha256 === "") return undefined;
  await using session = await openStateSession(
    connection,
    await builtInPrograms(files).program("state"),
    node.nodeName,
  );
  return {
    node,
    greeting,
    files: await session.ask("recovery"),
    settings: await session.ask("settings"),
    apiServerVersion: (await session.ask("versions")).apiServer.trim(),
  };
}

/** With a wrong address, the new certificates of etcd would lock the member out. */
function identityProblems(report: MasterReport, { clusterName }: ClusterDefinition): string[] {
  const { node, greeting: { etcdPeerUrl } } = report;
  const name = valueAt(parseYaml(givenConfiguration(report)), ["clusterName"]) ?? clusterName;
  return linesIf(
    [name !== clusterName, `${node.nodeName}: its cluster has the name ${quote(`${name}`)}`],
    [
      etcdPeerUrl !== "" && etcdPeerUrl !== peerUrl(node),
      `${node.nodeName}: its etcd member has the address ${quote(etcdPeerUrl)}`,
    ],
  );
}

/** The ClusterConfiguration that hakube has given to a master. Reading it needs no API server. */
export function givenConfiguration({ settings: { given } }: MasterReport): string {
  return given.split(/^---$/m).find((text) => /^kind: ClusterConfiguration$/m.test(text)) ?? "";
}
