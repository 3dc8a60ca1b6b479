import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { mapLimit } from "../../concurrency.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { formatCount } from "../../text.ts";
import type { PackSupport } from "../../preflight/check_pack.ts";
import { completeFirewall } from "../../preflight/firewall.ts";
import { preflightInputs, runPreflight } from "../../preflight/preflight.ts";
import { type CheckId, checkIds } from "../../preflight/preflight_checks.ts";
import { openPreflight } from "../../preflight/preflight_protocol.ts";
import { ignoredChecks, type PreflightReport } from "../../preflight/preflight_report.ts";
import type { Stage } from "../plan.ts";

/** What the user has decided about the preflight checks. */
export interface PreflightChoices {
  readonly ignored: readonly CheckId[];
  /** Whether hakube adds the rules that firewalls lack. */
  readonly opensFirewall?: boolean;
}

/**
 * The checks that take only seconds, before an installation. It skips unreachable nodes, because the plan names
 * these, and those that are being installed, because it is too late for them.
 * @param upgraded names of the nodes that get other versions first
 * @returns undefined if all checks are ignored
 */
export async function quickPreflight(
  { spec: { definition }, assets, runs, userSecrets, ports, concurrency }: LiveCluster,
  nodes: readonly NodeDefinition[],
  choices: PreflightChoices & { readonly pack?: PackSupport | undefined },
  upgraded: readonly string[] = [],
): Promise<PreflightReport | undefined> {
  const ignored = ignoredChecks(definition, choices.ignored);
  if (checkIds.every((id) => ignored.has(id))) return undefined;
  const defined = new Set(namesOf(allNodes(definition)));
  return await runPreflight({
    ...await preflightInputs(definition, assets, ports),
    program: await runs.scripts.program("preflight"),
    credentials: userSecrets.credentials,
    nodes: nodes.filter(({ nodeName }) => runs.nodes.get(nodeName)?.greeting.run === null),
    ignored,
    upgraded,
    pack: choices.pack,
    opensFirewall: choices.opensFirewall ?? false,
    // hakube logs in to other machines only to stop their keepalived.
    hasFormerMaster: runs.nodes.keys().some((name) => !defined.has(name)),
    connect: ({ nodeName }) => {
      const connected = runs.nodes.get(nodeName);
      if (connected === undefined) throw new Error(`not connected to "${nodeName}"`);
      return Promise.resolve(connected.connection);
    },
    concurrency,
    isQuick: true,
  });
}

/** Adds the rules that the firewalls of the nodes lack. It throws a PreconditionError when a firewall refuses a rule. */
export function firewallStage(
  { spec: { definition }, runs, concurrency, say }: LiveCluster,
  nodes: readonly NodeDefinition[],
): Stage {
  const open = async (node: NodeDefinition, program: string): Promise<void> => {
    const { nodeName } = node;
    const connected = runs.nodes.get(nodeName);
    if (connected?.greeting.run !== null) return;
    await using session = await openPreflight(connected.connection, program, nodeName);
    const { name, commands } = await completeFirewall("add", session, node, definition);
    if (commands.length === 0) return;
    say(`${nodeName}: added ${formatCount(commands.length, "rule")} to ${name}`);
  };
  return {
    title: "add missing rules to the firewalls",
    details: namesOf(nodes),
    runs: [],
    async before() {
      const program = await runs.scripts.program("preflight");
      await mapLimit(nodes, concurrency, (node) => open(node, program));
    },
  };
}
