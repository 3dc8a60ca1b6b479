import * as z from "zod";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { ask } from "../../../operations/plan.ts";
import { formatCount } from "../../../text.ts";
import { exitCodes } from "../../../errors.ts";
import { jsonDocument } from "../../../json_document.ts";
import {
  cancelRun,
  findRuns,
  nodeRunSchema,
  type NodeRunState,
} from "../../../runs/cancel_runs.ts";
import {
  assertSameCluster,
  type ConnectedNodes,
  connectNodes,
  readCADigests,
} from "../../../runs/connect_nodes.ts";
import { safe } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { printDocument } from "../../output/terminal.ts";
import { confirmPlan, lacksConsent } from "../../session/confirm.ts";
import { openFiles } from "../../session/open_files.ts";
import { reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";

export const cancellationDocument = jsonDocument("Cancellation", {
  commands: ["cancel"],
  meaning: "How the runs have ended. With `--dry-run`: the runs in progress.",
}, { nodes: z.array(nodeRunSchema).describe("All nodes except the idle ones.") });

type CancelOptions = ReadOptions & Pick<OperationOptions, "yes" | "dryRun"> & {
  readonly node?: readonly string[] | undefined;
};

/** `hakube cancel`: log in, list the runs, ask, stop them. The assets may be outdated. @returns the exit code */
export async function runCancel(
  path: string,
  options: CancelOptions,
  context: CommandContext,
): Promise<number> {
  const { terminal } = context;
  const { spec } = await openFiles(path, { ...options, allowTwoMasters: true }, context);
  const nodes = selectNodes(spec, options.node ?? []);
  await using access = await reachNodes(spec, nodes, options, context);
  await using connected = await connectNodes(nodes, access);
  const { assets } = access;
  const caSha256 = assets === undefined ? [] : await readCADigests(assets);
  const busy = [...connected.nodes].filter(([, { greeting }]) => greeting.run !== null);
  const greetings = busy.map(([name, { greeting }]) => [name, greeting] as const);
  if (caSha256.length > 0) assertSameCluster(greetings, { ...spec.definition, caSha256 });

  const runs = await stopRuns(await findRuns(nodes, connected), connected, options, context);
  if (options.json) {
    printDocument<typeof cancellationDocument>(terminal, { kind: "Cancellation", nodes: runs });
  }
  return runs.some(({ state }) => state === "unreachable") ? exitCodes.connection : 0;
}

async function stopRuns(
  runs: readonly NodeRunState[],
  { nodes }: ConnectedNodes,
  { json, quiet, dryRun, yes }: CancelOptions,
  context: CommandContext,
): Promise<readonly NodeRunState[]> {
  const count = runs.filter(({ state }) => state === "running").length;
  const question = ask(`Stop ${formatCount(count, "script")}?`);
  const endsWithList = dryRun || count > 0 && lacksConsent(question, { yes }, context);
  const say = (text: string, isError = false): void => {
    if (!json && (!quiet || endsWithList || isError)) context.terminal.err(safe`${text}\n`);
    else context.questions.explain(safe`${text}\n`);
  };
  const report = (run: NodeRunState): NodeRunState => {
    say(`${run.node}: ${run.message}`, run.state === "unreachable");
    return run;
  };
  runs.forEach(report);
  if (runs.length === 0) say("no script is running");
  if (count === 0 || dryRun) return runs;
  await confirmPlan(question, "", { yes }, context);
  say("waiting until each script reaches a safe point; then you can continue with its command");
  return await Promise.all(runs.map(async (run) => {
    const node = run.state === "running" ? nodes.get(run.node) : undefined;
    return node === undefined ? run : report(await cancelRun(node));
  }));
}
