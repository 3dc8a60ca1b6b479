import { RemovedNodes } from "../../../cluster/removed_nodes.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { exitCodes } from "../../../errors.ts";
import { checkContents } from "../../../pack/upload/check_contents.ts";
import { checkPackFile } from "../../../pack/upload/pack_file.ts";
import { localPack } from "../../../pack/upload/readable_pack.ts";
import type { PackSupport } from "../../../preflight/check_pack.ts";
import { preflightInputs, runPreflight } from "../../../preflight/preflight.ts";
import { ignoredChecks, parseIgnoredChecks } from "../../../preflight/preflight_report.ts";
import type { ClusterSpec } from "../../../spec/spec.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments } from "../../output/error_report.ts";
import { printPreflightReport } from "../../output/preflight_view.ts";
import { warn } from "../../output/terminal.ts";
import { plainWork } from "../../session/connect_masters.ts";
import { packFile } from "../../../workspace/inputs/pack_file.ts";
import { openFiles } from "../../session/open_files.ts";
import { reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";
import { readCredentials } from "../../../workspace/secrets/user_secrets.ts";

/** The options of `hakube preflight`. */
export type PreflightOptions = ReadOptions & { readonly ignorePreflight?: string | undefined };

/** `hakube preflight`: checks machines and network, and prints all findings. */
export async function runPreflightCommand(
  path: string,
  names: readonly string[],
  options: PreflightOptions,
  context: CommandContext,
): Promise<void> {
  const { terminal, setExitCode } = context;
  const ignored = parseIgnoredChecks(options.ignorePreflight);
  const { spec } = await openFiles(path, options, context);
  const { definition } = spec;
  const chosen = selectNodes(spec, names);
  const credentials = await readCredentials(definition, path, context);
  const pack = await checkLocalPack(spec, path, options, context);
  await using access = await reachNodes(spec, chosen, options, context);
  // Nodes get the logins for the mirrors.
  const removed = new RemovedNodes(access.assets?.clusterRecord, names);
  const nodes = chosen.filter(({ nodeName }) => removed.refusal(nodeName) === undefined);
  await using connections = new AsyncDisposableStack();
  const report = await runPreflight({
    ...await preflightInputs(definition, access.assets, context.ports),
    credentials,
    pack,
    nodes,
    ignored: ignoredChecks(definition, ignored),
    opensFirewall: false,
    connect: async (node) => connections.use(await access.connect(node)),
    concurrency: access.concurrency,
    isQuick: false,
  });
  const format = options.json ? "json" : options.quiet ? "errors" : "all";
  const shown = { spec, definition: clusterArguments(path, options.assetsDir) };
  printPreflightReport(report, shown, terminal, format);
  if (!report.passed) setExitCode(exitCodes["check-failed"]);
}

/** @returns undefined without the file, which is not needed once the masters have it */
async function checkLocalPack(
  spec: ClusterSpec,
  path: string,
  options: PreflightOptions,
  context: CommandContext,
): Promise<PackSupport | undefined> {
  const { files, clock } = context.ports;
  const { pack } = spec.definition;
  const file = packFile(spec.definition, path, context) ?? "";
  if (pack === undefined) return undefined;
  if (await files.stat(file) === undefined) {
    warn(context.terminal, `the pack ${file} does not exist; new masters need it`);
    return undefined;
  }
  using work = plainWork(options, context);
  const checked = await checkPackFile(file, pack.sha256, work);
  return await checkContents(spec, localPack(checked, files), clock.now());
}
