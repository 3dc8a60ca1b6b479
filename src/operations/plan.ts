/**
 * This folder plans changes of a cluster, and carries them out. Each command has an {@link Operation}, which reads the
 * cluster and returns a {@link Plan}. Nothing here knows the terminal or the options of a command.
 */

import type { LiveCluster, LoadedCluster, WorkContext } from "../cluster/live_cluster.ts";
import type { Observation } from "../cluster/observation.ts";
import type { Work } from "../cluster/rules/rule.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { PreflightReport } from "../preflight/preflight_report.ts";
import { nodesServedBy } from "../runs/run_purpose.ts";
import { workKindOf } from "../spec/scripts.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { distinctScripts, type PlannedScript } from "./planned_scripts.ts";
import type { Risk } from "./risk.ts";
import { type Procedure, procedureOf, type Run } from "./stage_runs.ts";

/** What a user can ask hakube to do to a cluster. It only reads: the stages of its plan do the work. */
export interface Operation {
  /**
   * Refuses what it can without a login.
   * @returns the nodes to log in to, in addition to all masters
   */
  prepare(cluster: LoadedCluster, ports: WorkContext["ports"]): Nodes | Promise<Nodes>;
  /** @throws with all reasons why the change is not possible */
  plan(cluster: LiveCluster): Promise<Plan>;
  /** It brings a cluster back. An edited library must not stop it, so it uses that of the binary then. */
  readonly rescues?: boolean;
  /** It only tests the cluster and leaves nothing behind, so it can run beside a change. */
  readonly changesNothing?: boolean;
  /** It gives keys or CAs to masters. Then an old copy of the assets is refused; otherwise it gets a warning. */
  readonly installsKeys?: boolean;
  /** It decides itself what is safe while `hakube assets recover` is unfinished. */
  readonly knowsRecovery?: boolean;
  /** Only then does it need the secret files of add-ons. */
  readonly appliesAddons?: boolean;
  /** The user needs no warning about certificates that expire. */
  readonly renewsCertificates?: boolean;
  /** Names of the nodes that may be in the cluster again, if they were removed. hakube logs in to no other removed node. */
  readonly bringsBack?: readonly string[];
  /** It only cleans the nodes from {@link prepare}, so hakube also logs in to removed ones. */
  readonly cleansRemoved?: boolean;
  /** Whether the nodes from {@link prepare} may belong to another cluster. */
  readonly allowsOtherCluster?: boolean;
}

type Nodes = readonly NodeDefinition[];

/** What `--json` prints about a plan before it starts. */
export interface PlanDocument {
  readonly kind: string;
}

/** What an operation will do. The user approves these stages, and exactly these run. */
export interface Plan {
  readonly document: PlanDocument;
  /** The first line of the plan. Default: it says that the cluster changes in this order. */
  readonly heading?: string | undefined;
  /** Empty: there is nothing to do. */
  readonly stages: readonly Stage[];
  /** What the plan was made from. The runner checks the rules against it, and reads only the facts that it lacks. */
  readonly observed?: Observation | undefined;
  /** Without stages, the plan says that this work is not needed. A cluster that would refuse it cannot confirm that. */
  readonly ifIdle?: readonly Work[];
  /** What the user should know before, one line each. */
  readonly notes?: readonly string[];
  /** Notes with commands. As in the hints of errors, `DEFINITION` stands for the user's own arguments. */
  readonly hints?: readonly string[];
  /** Slow checks of machines and servers, which are only worth their time if the rules allow the plan. */
  readonly checkMachines?: () => Promise<PreflightReport | void>;
  /** Names of the nodes that may need the change, also without a run. If hakube cannot log in to one, it is no success. */
  readonly concerns?: readonly string[];
  /** Whether `--json` also prints the plan of each stage that has one, when that starts. */
  readonly showsStagePlans?: boolean;
  /** It changes nothing. So the assets and the records of the masters stay as they are, and a render stays in memory. */
  readonly onlyRehearses?: boolean;
  /** Each needs a consent of its own. The runner adds those that follow from the stages, such as the budgets of a drain. */
  readonly risks?: readonly Risk[];
  readonly confirmation: Confirmation;
  /** Writes into the assets what the operation has found out. It runs before the stages, even if there are none. */
  readonly correctRecord?: () => Promise<void>;
  /** Runs after the last stage. @throws unless the cluster is as it should be */
  readonly verify?: () => Promise<void>;
  /** What the user can do after a success, in the form of {@link hints}. */
  readonly nextSteps?: () => readonly string[];
}

export type Confirmation =
  | { readonly kind: "none" }
  | {
    readonly kind: "question";
    readonly question: string;
    /** No running cluster changes, so hakube starts without an answer if there is no terminal. */
    readonly isOptional?: true;
  }
  | {
    /** The change loses data, so the user has to name the cluster. */
    readonly kind: "name";
    /** A clause such as `this resets "prod" to the state in the snapshot`. */
    readonly consequence: string;
    /** Names of masters that must never return. */
    readonly lost?: readonly string[];
  };

/** One section of a plan. It starts only after all earlier ones have succeeded. */
export interface Stage extends StageGuards {
  readonly title: string;
  /** Names of the nodes that it installs, removes or fixes. Their present state says nothing about later stages. */
  readonly changes?: readonly string[];
  /** Names of the nodes that it would also change if hakube could log in there. The plan marks them as left out. */
  readonly concerns?: readonly string[];
  /** One line each, for the plan. */
  readonly details: readonly string[];
  /** More lines, which `--verbose` shows instead. */
  readonly allDetails?: readonly string[] | undefined;
  /** Whether the plan shows all details, however many there are. */
  readonly listsAll?: boolean;
  /** What runs on the nodes, in this order. */
  readonly runs: readonly Run[] | Procedure;
  /** Work before the runs that needs no script, such as an upload. */
  readonly before?: () => Promise<unknown>;
  /** The same after all runs have succeeded, such as a change of the assets. */
  readonly after?: () => Promise<void> | void;
  /** What it does to the nodes on which pods can start. */
  readonly effects?: readonly NodeEffect[];
  /** Its scripts get the values and files of this spec, where those of the cluster differ. */
  readonly spec?: ClusterSpec;
  /** What `--json` can print at its start. */
  readonly document?: (() => PlanDocument | Promise<PlanDocument>) | undefined;
  /**
   * Checks again what only its operation knows, because earlier stages may have changed that. It can refuse, but never add
   * a run.
   * @returns its guards as they are by then, if they depend on the state of the cluster, and what it has read
   */
  readonly check?: () => Promise<StageGuards & Pick<Plan, "observed"> | void>;
  /** What to run after it has failed, if the same command would not notice that. */
  readonly retry?: string | undefined;
}

/** The rules for a stage follow from its scripts. It can ask for more, but for less only as a rescue. */
export interface StageGuards {
  /** More work that the rules must allow, because of what only the operation knows. */
  readonly alsoNeeds?: readonly Work[];
  /** Why it has to run while the cluster is down. Then no rule applies. */
  readonly rescue?: string | undefined;
}

/** A node joins, leaves, or gets an argument of `kubectl taint`. */
export type NodeEffect =
  & { readonly node: string }
  & (
    | { readonly kind: "join" }
    | { readonly kind: "leave"; readonly isForced: boolean }
    | { readonly kind: "taint"; readonly taint: string }
  );

/** The scripts that these stages can run, each once. */
export function allScripts(stages: readonly Stage[]): PlannedScript[] {
  return distinctScripts(stages.flatMap(({ runs }) => procedureOf(runs).scripts));
}

/** Names the nodes that a stage is about. A master that only works for other nodes is not among them. */
export function affectedNodes({ runs, effects = [] }: Stage): string[] {
  const { nodes: all, scripts, drains = [] } = procedureOf(runs);
  if (scripts.every(({ name }) => nodesServedBy(name, {}) === undefined)) return [...all];
  const affected = new Set([
    ...scripts.flatMap(({ name, parameters, nodes = all }) =>
      nodesServedBy(name, parameters) ?? nodes
    ),
    ...effects.map(({ node }) => node),
    ...drains.flat(),
  ]);
  const inOrder = [...new Set([...all, ...affected])].filter((node) => affected.has(node));
  return inOrder.length > 0 ? inOrder : [...all];
}

/** What the rules must allow before a stage starts. */
export function workOf(
  { runs, alsoNeeds = [], rescue }: StageGuards & Pick<Stage, "runs">,
): Work[] {
  if (rescue !== undefined) return [];
  const { scripts, nodes: all } = procedureOf(runs);
  const mayRepair = alsoNeeds.flatMap((work) => work.mayRepair ?? []);
  const ofScripts = [...Map.groupBy(scripts, ({ name }) => name)].flatMap(
    ([name, same]): Work[] => {
      const [kind, nodes] = [workKindOf(name), new Set(same.flatMap(({ nodes = all }) => nodes))];
      return kind === undefined ? [] : [{ kind, nodes: [...nodes], mayRepair }];
    },
  );
  // The first refusal is the one that the user sees, and that for `compare` says the least.
  const rank = ({ kind }: Work): number => Number(kind === "compare");
  return [...alsoNeeds, ...ofScripts].toSorted((one, other) => rank(one) - rank(other));
}

/** Asks the user with yes or no. */
export function ask(question: string): Confirmation {
  return { kind: "question", question };
}

/** Asks only in a terminal. That is enough for work that changes no running cluster. */
export function askInTerminal(question: string): Confirmation {
  return { kind: "question", question, isOptional: true };
}
