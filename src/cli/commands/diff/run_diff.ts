import { readAssetsUnverified } from "../../../assets/check_assets.ts";
import { sha256 } from "../../../assets/digest.ts";
import { previewRender, type RenderPreview } from "../../../assets/preview_render.ts";
import { scriptRenderer } from "../../../assets/render_script.ts";
import { readTemplates } from "../../../assets/templates.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { mapLimit } from "../../../concurrency.ts";
import type { NodeDefinition } from "../../../definition/cluster_definition.ts";
import { exitCodes, HakubeError } from "../../../errors.ts";
import { type ClusterPlan, scriptPath, sshKeyPath } from "../../../plan/plan.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import { LauncherSession, runnerFromEnvironment } from "../../../runs/launcher.ts";
import { readLastScript } from "../../../runs/read_log.ts";
import { safe, type SafeText } from "../../../safe_text.ts";
import type { CommandContext, GlobalOptions } from "../../cli_context.ts";
import type { LoginFlags } from "../../options.ts";
import type { diffDocument } from "../../output/diff_documents.ts";
import {
  assetDifference,
  diffFields,
  diffText,
  type DiffTextOptions,
  type FileDifference,
  scriptDifference,
  type UnreachableNode,
  wordsOfScripts,
} from "../../output/diff_view.ts";
import { reportProblems } from "../../output/error_report.ts";
import { printDocument, styled, type Terminal } from "../../output/terminal.ts";
import { loadDefinition } from "../../session/load_cluster.ts";
import { prepareLogin } from "../../session/prepare_login.ts";

/** The options of `hakube diff`. */
export interface DiffOptions extends GlobalOptions, LoginFlags {
  readonly against: "assets" | "nodes";
  readonly exitCode?: true | undefined;
  readonly assetsDir: string;
  readonly allowTwoMasters?: true | undefined;
}

interface Differences {
  readonly files: readonly FileDifference[];
  readonly unreachable: readonly (UnreachableNode & { readonly exitCode: number })[];
}

/** `hakube diff`: load, preview a render, compare it with the assets or the nodes, report. */
export async function runDiff(
  path: string,
  names: readonly string[],
  options: DiffOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, readInput, terminal } = context;
  const { definition, warnings } = await loadDefinition(path, ports, readInput, {
    allowTwoMasters: options.allowTwoMasters ?? false,
    assets: { directory: options.assetsDir, rendersAgain: true },
  });
  if (!options.json && !options.quiet) reportProblems(path, warnings, terminal);
  const plan = planCluster(definition);
  const nodes = selectNodes(plan, names);

  const renderScript = scriptRenderer(plan, await readTemplates(ports.files));
  const preview = await previewRender(plan, renderScript, options.assetsDir, ports);

  const differences = options.against === "nodes"
    ? await compareWithNodes(preview, plan, nodes, options, context)
    : compareWithAssets(preview, plan, names.length === 0 ? undefined : nodes);

  const ownWords = wordsOfScripts(plan);
  printDifferences(preview, differences, { ...options, ownWords }, terminal);
  const { files, unreachable } = differences;
  if (unreachable.length > 0) {
    context.setExitCode(Math.min(...unreachable.map(({ exitCode }) => exitCode)));
  } else if (files.length > 0 && options.exitCode) context.setExitCode(exitCodes.different);
}

/** @param nodes compare only the files of these nodes; undefined: all files */
function compareWithAssets(
  { changes }: RenderPreview,
  plan: ClusterPlan,
  nodes: readonly NodeDefinition[] | undefined,
): Differences {
  const paths = nodes && new Set(nodes.flatMap((node) => assetsOfNode(plan, node)));
  const selected = changes.filter(({ path }) => paths === undefined || paths.has(path));
  return { files: selected.map(assetDifference), unreachable: [] };
}

/** Paths of the assets that a node gets, or that are used to log in to it. */
function assetsOfNode({ definition, nodes }: ClusterPlan, { nodeName }: NodeDefinition): string[] {
  const secrets = nodes.find(({ node }) => node.nodeName === nodeName)?.secrets ?? [];
  const sshKey = sshKeyPath(definition, nodeName);
  return [
    scriptPath(definition, nodeName),
    sshKey,
    `${sshKey}.pub`,
    ...secrets.flatMap(({ source }) => source.kind === "asset" ? [source.path] : []),
  ];
}

/** Connections opened at a time. */
const concurrency = 50;

/** Compares the new scripts with those that last ran on the nodes. Unreachable nodes do not stop the comparison. */
async function compareWithNodes(
  preview: RenderPreview,
  plan: ClusterPlan,
  nodes: readonly NodeDefinition[],
  options: DiffOptions,
  context: CommandContext,
): Promise<Differences> {
  const { files } = context.ports;
  const assets = await readAssetsUnverified(plan, options.assetsDir, files);
  const loginOptions = { ...options, concurrency };
  await using login = await prepareLogin({ plan, assets }, nodes, loginOptions, context);
  const { launcher } = await readTemplates(files);
  const runner = runnerFromEnvironment(context.environment);
  const unreachable: Differences["unreachable"][number][] = [];
  const differences = await mapLimit(nodes, concurrency, async (node) => {
    const { nodeName } = node;
    const script = await preview.script(nodeName);
    const path = scriptPath(plan.definition, nodeName);
    try {
      await using connection = await login.connect(node);
      const session = await LauncherSession.open(connection, { launcher, nodeName, runner });
      return await compareScript(session, path, script);
    } catch (error) {
      if (!(error instanceof HakubeError)) throw error;
      unreachable.push({ node: nodeName, reason: error.message, exitCode: exitCodes[error.kind] });
      return undefined;
    }
  });
  return { files: differences.filter((file) => file !== undefined), unreachable };
}

/** Downloads the node's last script only if its checksum differs, because most scripts are the same. */
async function compareScript(
  session: LauncherSession,
  path: string,
  script: string,
): Promise<FileDifference | undefined> {
  const { scriptSha256 } = session.facts;
  if (scriptSha256 !== "" && scriptSha256 !== sha256(script)) {
    return scriptDifference(path, await readLastScript(session), script);
  }
  session.detach();
  return scriptDifference(path, scriptSha256 === "" ? undefined : script, script);
}

function printDifferences(
  preview: RenderPreview,
  { files, unreachable }: Differences,
  { against, json, quiet, verbose, ownWords }: DiffOptions & Pick<DiffTextOptions, "ownWords">,
  terminal: Terminal,
): void {
  if (json) {
    const nodes = unreachable.map(({ node, reason }) => ({ node, reason }));
    const fields = diffFields(against, files, nodes, preview.onlyScripts);
    printDocument<typeof diffDocument>(terminal, fields);
    return;
  }
  const shown = { color: terminal.outColor, each: verbose ?? false, ownWords };
  terminal.out(diffText(files, shown));
  if (quiet) return;
  const warning = styled(terminal, "yellow", "warning");
  for (const { node, reason } of unreachable) terminal.err(safe`${warning}: ${node}: ${reason}\n`);
  if (against === "assets") printAssetNotes(preview, warning, terminal);
  if (files.length > 0 || unreachable.length > 0) return;
  terminal.err(
    against === "assets"
      ? safe`no changes: ${preview.report.directory} is up to date\n`
      : safe`no changes: the nodes have run the current scripts\n`,
  );
}

function printAssetNotes(
  { report: { directory, restricted, orphans, warnings }, onlyScripts }: RenderPreview,
  label: SafeText,
  terminal: Terminal,
): void {
  if (onlyScripts) {
    terminal.err(
      safe`compared only the boot scripts, because ${directory} contains no private keys\n`,
    );
  }
  for (const { path, mode } of restricted) {
    terminal.err(safe`${label}: other users can read ${path} (mode ${mode})\n`);
  }
  for (const text of warnings) terminal.err(safe`${label}: ${text}\n`);
  for (const path of orphans) {
    terminal.err(safe`${directory}/${path}: no longer needed by the definition\n`);
  }
}
