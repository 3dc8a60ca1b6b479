import { mapLimit } from "../../../concurrency.ts";
import { readAssetsUnverified, type UnverifiedAssets } from "../../../assets/check_assets.ts";
import { readPreflightScript } from "../../../assets/templates.ts";
import type { ClusterDefinition, NodeDefinition } from "../../../definition/cluster_definition.ts";
import { formatCount, quote } from "../../../definition/quote.ts";
import { didYouMean } from "../../../definition/suggest.ts";
import { exitCodes, PreconditionError, UsageError } from "../../../errors.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import type { SshConnection } from "../../../ports.ts";
import { completeFirewall } from "../../../preflight/firewall.ts";
import { runPreflight as measure } from "../../../preflight/preflight.ts";
import { type CheckId, checkIds } from "../../../preflight/preflight_checks.ts";
import { openPreflight } from "../../../preflight/preflight_protocol.ts";
import { ignoredChecks, type PreflightReport } from "../../../preflight/preflight_report.ts";
import { readCADigests } from "../../../runs/connect_nodes.ts";
import { safe } from "../../../safe_text.ts";
import type { CliContext, CommandContext, GlobalOptions } from "../../cli_context.ts";
import type { LoginFlags } from "../../options.ts";
import { clusterArguments, reportProblems, withDefinition } from "../../output/error_report.ts";
import { printDocument, type Terminal } from "../../output/terminal.ts";
import type { ClusterSession } from "../../session/cluster_session.ts";
import { loadDefinition, selectNodes } from "../../session/load_cluster.ts";
import { prepareLogin } from "../../session/prepare_login.ts";
import { readCredentials } from "../../session/user_secrets.ts";
import type { preflightReportDocument } from "./preflight_documents.ts";
import { type PreflightDetail, printPreflight } from "./preflight_view.ts";

/** The options of `hakube preflight`. */
export interface PreflightOptions extends GlobalOptions, LoginFlags {
  readonly assetsDir: string;
  readonly concurrency: number;
  readonly ignorePreflight?: string | undefined;
  readonly allowTwoMasters?: true | undefined;
}

/** `hakube preflight`: checks machines and network, and prints all findings. */
export async function runPreflight(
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
    const report = await measure({
      ...await commonOptions(definition, assets, context),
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
    printReport(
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

/** Options of {@link quickPreflight}. */
export interface QuickPreflightOptions extends GlobalOptions {
  /** Path of the definition, for hints. */
  readonly definition: string;
  readonly assetsDir: string;
  readonly concurrency: number;
  readonly ignored: readonly CheckId[];
  readonly openFirewall?: true | undefined;
}

/**
 * The checks that take only seconds, at the start of an installation. It uses the session's connections and skips
 * unreachable nodes, because the installation reports these itself.
 * @throws PreconditionError when a check fails that is not ignored
 */
export async function quickPreflight(
  { cluster: { plan, assets }, runs, userSecrets }: ClusterSession,
  nodes: readonly NodeDefinition[],
  options: QuickPreflightOptions,
  context: CommandContext,
): Promise<void> {
  const ignored = ignoredChecks(plan.definition, options.ignored);
  if (checkIds.every((id) => ignored.has(id))) return;
  const report = await measure({
    ...await commonOptions(plan.definition, assets, context),
    credentials: userSecrets.credentials,
    nodes: nodes.filter(({ nodeName }) => runs.nodes.has(nodeName)),
    ignored,
    opensFirewall: options.openFirewall ?? false,
    connect: ({ nodeName }) => {
      const connected = runs.nodes.get(nodeName);
      if (connected === undefined) throw new Error(`not connected to "${nodeName}"`);
      return Promise.resolve(connected.connection);
    },
    concurrency: options.concurrency,
    isQuick: true,
  });
  const detail = options.quiet ? "errors" : options.verbose ? "all" : "concerns";
  printReport(
    report,
    clusterArguments(options.definition, options.assetsDir),
    context.terminal,
    options.json ? "json" : detail,
  );
  if (!report.passed) throw preflightError(report);
}

/** Adds the rules that the firewalls of the nodes lack. @throws PreconditionError when a firewall refuses a rule */
export async function openFirewalls(
  { cluster: { plan: { definition } }, runs }: ClusterSession,
  nodes: readonly NodeDefinition[],
  { concurrency, json, quiet }: QuickPreflightOptions,
  { ports: { files }, terminal }: CommandContext,
): Promise<void> {
  const program = await readPreflightScript(files);
  await mapLimit(nodes, concurrency, async (node) => {
    const { nodeName } = node;
    const connected = runs.nodes.get(nodeName);
    if (connected === undefined) return;
    await using session = await openPreflight(connected.connection, program, nodeName);
    const { name, commands } = await completeFirewall("add", session, node, definition);
    if (commands.length === 0 || json || quiet) return;
    terminal.err(safe`${nodeName}: added ${formatCount(commands.length, "rule")} to ${name}\n`);
  });
}

function printReport(
  report: PreflightReport,
  definition: string,
  terminal: Terminal,
  format: PreflightDetail | "json",
): void {
  const findings = report.findings.map((finding) => {
    const [remedy = ""] = withDefinition([finding.remedy], definition);
    return { ...finding, remedy };
  });
  if (format === "json") {
    const fields = { kind: "PreflightReport", ...report, findings } as const;
    printDocument<typeof preflightReportDocument>(terminal, fields);
  } else printPreflight({ ...report, findings }, terminal, format);
}

async function commonOptions(
  definition: ClusterDefinition,
  assets: Pick<UnverifiedAssets, "read" | "clusterRecord"> | undefined,
  { ports }: CliContext,
) {
  return {
    definition,
    clock: ports.clock,
    random: ports.random,
    program: await readPreflightScript(ports.files),
    assets: assets && {
      caSha256: await readCADigests(assets),
      etcdClusterId: assets.clusterRecord?.etcdClusterId,
    },
  };
}

function preflightError({ findings }: PreflightReport): PreconditionError {
  const ids = new Set(findings.filter(({ severity }) => severity === "error").map(({ id }) => id));
  return new PreconditionError(`preflight checks failed: ${[...ids].join(", ")}`, [
    "nothing was changed; fix the problems, then check again: hakube preflight DEFINITION",
    `to install anyway: --ignore-preflight ${[...ids].join(",")}`,
  ]);
}

/** Parses the value of `--ignore-preflight`: names of checks, separated by commas. @throws UsageError */
export function parseIgnoredChecks(text: string | undefined): CheckId[] {
  const names = (text ?? "").split(",").map((name) => name.trim()).filter((name) => name !== "");
  return names.map((name) => {
    const id = checkIds.find((id) => id === name);
    if (id !== undefined) return id;
    throw new UsageError(`unknown preflight check ${quote(name)}`, [didYouMean(name, checkIds)]);
  });
}
