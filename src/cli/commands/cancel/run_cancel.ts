import { readAssetsUnverified } from "../../../assets/check_assets.ts";
import { readTemplates } from "../../../assets/templates.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { formatCount } from "../../../definition/quote.ts";
import { exitCodes, InterruptedError } from "../../../errors.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import { findRuns, type NodeRunState, cancelRun } from "../../../runs/cancel_runs.ts";
import { connectNodes, readCADigests, assertSameCluster, type ConnectedNodes } from "../../../runs/connect_nodes.ts";
import { runnerFromEnvironment } from "../../../runs/launcher.ts";
import { safe } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { printDocument } from "../../output/terminal.ts";
import { loadDefinition } from "../../session/load_cluster.ts";
import { prepareLogin } from "../../session/prepare_login.ts";
import type { cancellationDocument } from "./cancel_documents.ts";

type CancelOptions = Omit<OperationOptions, "logDir" | "concurrency" | "reconnectTimeout"> & {
  readonly node?: readonly string[] | undefined;
};

/** `hakube cancel`: log in, list the runs, ask, stop them. The assets may be outdated. @returns the exit code */
export async function runCancel(
  path: string,
  options: CancelOptions,
  context: CommandContext,
): Promise<number> {
  const { ports, readInput, terminal } = context;
  const { definition } = await loadDefinition(path, ports, readInput, { allowTwoMasters: true });
  const plan = planCluster(definition);
  const nodes = selectNodes(plan, options.node ?? []);
  const assets = await readAssetsUnverified(plan, options.assetsDir, ports.files);
  const concurrency = 50;
  await using login = await prepareLogin(
    { plan, assets },
    nodes,
    { ...options, concurrency },
    context,
  );
  await using connected = await connectNodes({ masters: [] }, nodes, {
    connect: (node) => login.connect(node),
    launcher: (await readTemplates(ports.files)).launcher,
    runner: runnerFromEnvironment(context.environment),
    concurrency,
    onEvent: () => {},
  });
  const caSha256 = assets === undefined ? [] : await readCADigests(assets);
  const busy = [...connected.nodes].filter(([, { facts }]) => facts.run !== null);
  const facts = busy.map(([name, { facts }]) => [name, facts] as const);
  if (caSha256.length > 0) assertSameCluster(facts, { ...definition, caSha256 });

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
  { terminal, ports: { prompter } }: CommandContext,
): Promise<readonly NodeRunState[]> {
  const say = (text: string, isError = false): void => {
    if (!json && (!quiet || dryRun || isError)) terminal.err(safe`${text}\n`);
  };
  const report = (run: NodeRunState): NodeRunState => {
    say(`${run.node}: ${run.message}`, run.state === "unreachable");
    return run;
  };
  const count = runs.map(report).filter(({ state }) => state === "running").length;
  if (runs.length === 0) say("no script is running");
  if (count === 0 || dryRun) return runs;
  const question = `Stop ${formatCount(count, "script")}?`;
  if (!yes && prompter.interactive && !await prompter.confirm(question)) {
    throw new InterruptedError("nothing was changed");
  }
  say("waiting until each script reaches a safe point; then you can continue with its command");
  return await Promise.all(runs.map(async (run) => {
    const node = run.state === "running" ? nodes.get(run.node) : undefined;
    return node === undefined ? run : report(await cancelRun(node));
  }));
}
