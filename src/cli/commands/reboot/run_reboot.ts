import type { ClusterDefinition, NodeDefinition } from "../../../definition/cluster_definition.ts";
import { PreconditionError } from "../../../errors.ts";
import { planReboot, rebootNodes, type RebootPlan } from "../../../operations/reboot.ts";
import { restartError, restartViolations } from "../../../operations/upgrade/plan_upgrade.ts";
import type { UpgradeState } from "../../../cluster/state/upgrade_state.ts";
import type { NodeFacts } from "../../../runs/launcher.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { limitLines } from "../../output/table.ts";
import {
  assertClusterInstalled,
  ClusterSession,
  noApiServerError,
} from "../../session/cluster_session.ts";
import { loadCluster, selectNodes } from "../../session/load_cluster.ts";
import { findReadyMasters, queryUpgradeState } from "../../session/query_cluster.ts";
import type { rebootPlanDocument } from "./reboot_documents.ts";

/** The options of `hakube reboot`. */
export type RebootCommandOptions = OperationOptions & {
  /** The command for each node. */
  readonly run?: string | undefined;
  readonly maxUnavailable: number;
  /** In seconds. */
  readonly drainTimeout: number;
};

/**
 * `hakube reboot`: load, connect, plan, confirm, reboot.
 * @returns one outcome per node; none after a dry run
 */
export async function runReboot(
  path: string,
  names: readonly string[],
  options: RebootCommandOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const cluster = await loadCluster(path, { ...options, allowEdited: true }, context);
  const { definition } = cluster.plan;
  const nodes = selectNodes(cluster.plan, names);
  assertClusterInstalled(cluster);

  const command = options.run ?? "";
  await using session = await ClusterSession.open(path, cluster, nodes, options, context);
  const planWith = async (facts: ReadonlyMap<string, NodeFacts>): Promise<RebootPlan> => {
    const state = selectState(await queryUpgradeState(session, facts), nodes);
    assertRebootPossible(definition.clusterName, state);
    return planReboot(state.nodes, {
      maxUnavailable: options.maxUnavailable,
      names,
      command,
      now: context.ports.clock.now(),
    });
  };
  const plan = await session.check(nodes, async () => {
    const facts = new Map([...session.runs.nodes].map(([name, { facts }]) => [name, facts]));
    const plan = await planWith(facts);
    // The runs may be the reboots of an interrupted command, to which this one attaches. Wait for all others, and until
    // all nodes are marked.
    const mustWait = [...facts.values()].some(({ run }) =>
      run !== null && (!plan.resumes || run.runId.includes("-plan-reboot-"))
    );
    return mustWait ? await planWith(await session.waitUntilIdle()) : plan;
  });
  const document = rebootFields(definition, plan, options.run);
  const summary = { text: describeReboot(definition, document, plan.replaces), document };
  if (!await session.confirmPlan(summary, "Reboot these nodes?")) return [];

  const masters = await findReadyMasters(session);
  const coordinator = masters.find(({ facts }) => facts.run === null) ?? masters[0];
  if (coordinator === undefined) throw noApiServerError(cluster);
  return await session.watch(() =>
    rebootNodes(session.runs, plan, coordinator.node.nodeName, {
      drainSeconds: options.drainTimeout,
      command,
    })
  );
}

function selectState(state: UpgradeState, selected: readonly NodeDefinition[]): UpgradeState {
  return { ...state, nodes: state.nodes.filter(({ node }) => selected.includes(node)) };
}

/** @throws PreconditionError or ConnectionError with all reasons why these nodes cannot reboot */
export function assertRebootPossible(clusterName: string, state: UpgradeState): void {
  const violations = restartViolations(state);
  if (violations.length === 0) return;
  throw restartError(
    new PreconditionError(`nodes of "${clusterName}" cannot reboot now`, [
      ...violations,
      "to see what is wrong: hakube status DEFINITION",
    ]),
    state,
  );
}

type RebootDocument = DocumentFields<typeof rebootPlanDocument>;

/** Describes a reboot, as JSON. */
export function rebootFields(
  { clusterName }: Pick<ClusterDefinition, "clusterName">,
  { masters, workers, resumes }: RebootPlan,
  command: string | undefined,
): RebootDocument {
  return {
    kind: "RebootPlan",
    clusterName,
    masters: masters.map(({ node }) => node),
    workers: workers.map((batch) => batch.map(({ node }) => node)),
    resumes,
    command,
  };
}

function describeReboot(
  definition: ClusterDefinition,
  { clusterName, masters, workers, resumes, command }: RebootDocument,
  replaces: boolean,
): SafeText {
  const steps = [...masters, ...workers.map((batch) => batch.join(", "))];
  const isUnavailable = masters.length > 0 && definition.masters.length < 3;
  return safeLines([
    ...(replaces
      ? [
        "An earlier reboot was interrupted. This one starts from the beginning, because the command or the " +
        "nodes are different, or three days have passed.",
      ]
      : []),
    resumes
      ? `An earlier reboot of "${clusterName}" was interrupted. These nodes are left, in this order:`
      : `These nodes of "${clusterName}" reboot in this order:`,
    ...limitLines(steps),
    ...(command === undefined ? [] : [`Before it reboots, each node runs: ${command}`]),
    "Each node is drained first. Its pods lose their emptyDir volumes.",
    ...(isUnavailable
      ? ["With fewer than three masters, the API is unavailable while a master reboots."]
      : []),
  ]);
}
