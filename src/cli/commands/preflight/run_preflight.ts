import { readAssetsUnverified } from "../../../assets/check_assets.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { exitCodes } from "../../../errors.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import type { SshConnection } from "../../../ports.ts";
import { preflightInputs, runPreflight } from "../../../preflight/preflight.ts";
import { ignoredChecks, parseIgnoredChecks } from "../../../preflight/preflight_report.ts";
import type { CommandContext, GlobalOptions } from "../../cli_context.ts";
import type { LoginFlags } from "../../options.ts";
import { clusterArguments, reportProblems } from "../../output/error_report.ts";
import { printPreflightReport } from "../../output/preflight_view.ts";
import { loadDefinition } from "../../session/load_cluster.ts";
import { prepareLogin } from "../../session/prepare_login.ts";
import { readCredentials } from "../../session/user_secrets.ts";

/** The options of `hakube preflight`. */
export interface PreflightOptions extends GlobalOptions, LoginFlags {
  readonly assetsDir: string;
  readonly concurrency: number;
  readonly ignorePreflight?: string | undefined;
  readonly allowTwoMasters?: true | undefined;
}

/** `hakube preflight`: checks machines and network, and prints all findings. */
export async function runPreflightCommand(
  path: string,
  names: readonly string[],
  options: PreflightOptions,
  context: CommandContext,
): Promise<void> {
  const { terminal, setExitCode } = context;
  const ignored = parseIgnoredChecks(options.ignorePreflight);
  const { definition, warnings } = await loadDefinition(path, context.ports, context.readInput, {
    allowTwoMasters: options.allowTwoMasters ?? false,
    assets: { directory: options.assetsDir, rendersAgain: true },
  });
  if (!options.json && !options.quiet) reportProblems(path, warnings, terminal);
  const plan = planCluster(definition);
  const nodes = selectNodes(plan, names);
  const credentials = await readCredentials(definition, path, context);
  // Preflight works without assets. With them it can tell which cluster a machine belongs to.
  const assets = await readAssetsUnverified(plan, options.assetsDir, context.ports.files);
  await using login = await prepareLogin({ plan, assets }, nodes, options, context);
  const connections: SshConnection[] = [];
  try {
    const report = await runPreflight({
      ...await preflightInputs(definition, assets, context.ports),
      credentials,
      nodes,
      ignored: ignoredChecks(definition, ignored),
      opensFirewall: false,
      connect: async (node) => {
        const connection = await login.connect(node);
        connections.push(connection);
        return connection;
      },
      concurrency: options.concurrency,
      isQuick: false,
    });
    printPreflightReport(
      report,
      clusterArguments(path, options.assetsDir),
      terminal,
      options.json ? "json" : options.quiet ? "errors" : "all",
    );
    if (!report.passed) setExitCode(exitCodes["check-failed"]);
  } finally {
    await Promise.all(connections.map((connection) => connection[Symbol.asyncDispose]()));
  }
}
