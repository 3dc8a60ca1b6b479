import type { ChangeableAssets } from "../assets/change_assets.ts";
import type { CheckedAssets } from "../assets/check_assets.ts";
import type { CheckedDefinition } from "../definition/check_definition.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { Ports } from "../ports.ts";
import type { UserSecrets } from "../runs/bundle.ts";
import { type ConnectedNode, type ConnectedNodes, pauseSeconds } from "../runs/connect_nodes.ts";
import type { NodeGreeting } from "../runs/launcher.ts";
import type { OnProgress } from "../runs/run_events.ts";
import type { ScriptRuns } from "../runs/script_runs.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { listNames } from "../text.ts";

/** A definition and its rendered assets. */
export interface LoadedCluster {
  readonly spec: ClusterSpec;
  readonly assets: CheckedAssets;
  readonly warnings: CheckedDefinition["warnings"];
}

/** How long work reports its progress, and learns that the user has stopped it. */
export interface WorkContext {
  readonly ports: Pick<Ports, "files" | "clock" | "random">;
  /** Tells people something while they wait. Only those who ask for more see the details. */
  readonly say: (line: string, details?: readonly string[]) => void;
  /** Aborted when the user stops the command: start nothing new. */
  readonly stop: AbortSignal;
}

/** A cluster that is loaded once, and whose nodes hakube has logged in to once. It knows no terminal and no options. */
export interface LiveCluster extends WorkContext, Pick<LoadedCluster, "spec"> {
  readonly assets: ChangeableAssets;
  /** Paths of the assets that a render will write before the first stage. {@link assets} has their new content. */
  readonly pendingFiles: readonly string[];
  readonly runs: ScriptRuns;
  /** The masters that answered and belong to this cluster, in the definition's order. */
  readonly masters: readonly ConnectedNode[];
  /** Names of the nodes that belong to another cluster, which the user allowed. */
  readonly nodesOfOtherClusters: ReadonlySet<string>;
  /** Names of the nodes that were removed before this command, whether or not the definition has them. */
  readonly removedNodes: readonly string[];
  readonly userSecrets: UserSecrets;
  /** The path of the definition's pack on this machine. */
  readonly packFile?: string | undefined;
  readonly snapshotDirectory: string;
  /** `user@host`. */
  readonly startedBy: string;
  /** How many nodes hakube works with at a time. */
  readonly concurrency: number;
  /** Whether the command ends after its plan. */
  readonly isDryRun?: boolean;
  readonly show: OnProgress;
  /** Asks the user with yes or no. It is absent if nobody can answer. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  /** Logs in to those of these nodes that hakube has not tried yet. */
  readonly connect: (nodes: readonly NodeDefinition[]) => Promise<void>;
  /** Proves that a node accepts this private key. @throws ConnectionError */
  readonly tryLogin: (node: NodeDefinition, key: string) => Promise<void>;
}

/**
 * Waits for runs in progress, for example of an interrupted command, and reads the greetings of all nodes again. A dry run
 * starts nothing, so it does not wait.
 */
export async function refreshGreetings(cluster: LiveCluster): Promise<void> {
  const { runs, ports, stop, say, isDryRun } = cluster;
  await Promise.all([...runs.nodes].map(async ([name, node]): Promise<void> => {
    for (let isReported = false;; isReported = true) {
      const session = await node.session();
      session.detach();
      const { run } = session.greeting;
      node.hasSkippedWait = run !== null && isDryRun === true;
      if (run === null || node.hasSkippedWait) return void (node.greeting = session.greeting);
      if (!isReported) {
        say(`${name}: waiting for a run to finish that was started by ${run.startedBy}`);
      }
      await ports.clock.sleep(pauseSeconds, stop);
    }
  }));
}

/** For a dry run, whose plan shows a cluster that is changing. @returns a line for each user whose runs are in progress */
export function describeBusyNodes({ runs }: Pick<LiveCluster, "runs">): string[] {
  const busy = [...greetingsOf(runs)].flatMap(([name, { run }]) => run ? [{ name, ...run }] : []);
  return [...Map.groupBy(busy, ({ startedBy }) => startedBy)].map(([startedBy, nodes]) =>
    `a run started by ${startedBy} is in progress on ${
      listNames(nodes.map(({ name }) => name), 5)
    }, so the plan can be different when it has ended`
  );
}

/** What the connected nodes have reported last, by name. */
export function greetingsOf({ nodes }: Pick<ConnectedNodes, "nodes">): Map<string, NodeGreeting> {
  return new Map([...nodes].map(([name, { greeting }]) => [name, greeting]));
}

/** Who has last started a run that could change the cluster. Workers are not asked, because they may lie. */
export function findLastChange(
  { masters }: Pick<LiveCluster, "masters">,
): NodeGreeting["lastChange"] {
  return masters.flatMap(({ greeting }) => greeting.lastChange ?? [])
    .sort((one, other) => Date.parse(other.startedAt) - Date.parse(one.startedAt))[0] ?? null;
}
