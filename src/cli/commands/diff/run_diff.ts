import { sha256 } from "../../../assets/digest.ts";
import { previewRender, type RenderPreview } from "../../../assets/preview_render.ts";
import { scriptRenderer } from "../../../assets/render_script.ts";
import { readTemplates } from "../../../assets/templates.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import type { NodeDefinition } from "../../../definition/cluster_definition.ts";
import { exitCodes } from "../../../errors.ts";
import { type ClusterPlan, scriptPath, sshKeyPath } from "../../../plan/plan.ts";
import type { LauncherSession } from "../../../runs/launcher.ts";
import { readLastScript } from "../../../runs/read_log.ts";
import { safe } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import { ScriptComparer } from "../../output/compare_scripts.ts";
import {
  assetDifferences,
  type diffDocument,
  diffFields,
  diffText,
  type DiffTextOptions,
  type FileDifference,
  scriptDifference,
  wordsOfScripts,
} from "../../output/diff_view.ts";
import { printDocument, type Terminal, warn } from "../../output/terminal.ts";
import { loadPlan } from "../../session/load_cluster.ts";
import {
  reachNodes,
  type ReadOptions,
  visitNodes,
  type Visits,
} from "../../session/reach_nodes.ts";

/** The options of `hakube diff`. */
export type DiffOptions = ReadOptions & {
  readonly against: "assets" | "nodes";
  readonly exitCode?: true | undefined;
};

type Differences = Visits<FileDifference>;

/** `hakube diff`: load, preview a render, compare it with the assets or the nodes, report. */
export async function runDiff(
  path: string,
  names: readonly string[],
  options: DiffOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const plan = await loadPlan(path, options, context, "next");
  const nodes = selectNodes(plan, names);

  const renderScript = scriptRenderer(plan, await readTemplates(ports.files));
  const preview = await previewRender(plan, renderScript, options.assetsDir, ports);

  const differences = options.against === "nodes"
    ? await compareWithNodes(preview, plan, nodes, options, context)
    : compareWithAssets(preview, plan, names.length === 0 ? undefined : nodes);

  const ownWords = wordsOfScripts(plan);
  printDifferences(preview, differences, { ...options, ownWords }, terminal);
  const isDifferent = differences.results.length > 0 && options.exitCode;
  context.setExitCode(differences.exitCode || (isDifferent ? exitCodes.different : 0));
}

/** @param nodes compare only the files of these nodes; undefined: all files */
function compareWithAssets(
  { changes }: RenderPreview,
  plan: ClusterPlan,
  nodes: readonly NodeDefinition[] | undefined,
): Differences {
  const paths = nodes && new Set(nodes.flatMap((node) => assetsOfNode(plan, node)));
  const selected = changes.filter(({ path }) => paths === undefined || paths.has(path));
  return { results: assetDifferences(selected), failed: [], exitCode: 0 };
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

/** Compares the new scripts with those that last ran on the nodes. Unreachable nodes do not stop the comparison. */
async function compareWithNodes(
  preview: RenderPreview,
  plan: ClusterPlan,
  nodes: readonly NodeDefinition[],
  options: DiffOptions,
  context: CommandContext,
): Promise<Differences> {
  const comparer = new ScriptComparer();
  await using access = await reachNodes(plan, nodes, options, context);
  return await visitNodes(nodes, access, async (name, open) => {
    const path = scriptPath(plan.definition, name);
    const difference = await compareScript(
      await open(),
      path,
      await preview.script(name),
      comparer,
    );
    return difference === undefined ? [] : [difference];
  });
}

/** Downloads the node's last script only if its checksum differs, because most scripts are the same. */
async function compareScript(
  session: LauncherSession,
  path: string,
  script: string,
  comparer: ScriptComparer,
): Promise<FileDifference | undefined> {
  const { scriptSha256 } = session.facts;
  if (scriptSha256 !== "" && scriptSha256 !== sha256(script)) {
    return scriptDifference(path, await readLastScript(session), script, comparer);
  }
  session.detach();
  return scriptDifference(path, scriptSha256 === "" ? undefined : script, script);
}

function printDifferences(
  preview: RenderPreview,
  { results: files, failed: unreachable }: Differences,
  { against, json, quiet, verbose, ownWords }: DiffOptions & Pick<DiffTextOptions, "ownWords">,
  terminal: Terminal,
): void {
  if (json) {
    const fields = diffFields(against, files, unreachable, preview.onlyScripts);
    printDocument<typeof diffDocument>(terminal, fields);
    return;
  }
  const shown = { color: terminal.outColor, each: verbose ?? false, ownWords };
  terminal.out(diffText(files, shown));
  if (quiet) return;
  for (const { node, reason } of unreachable) warn(terminal, `${node}: ${reason}`);
  if (against === "assets") printAssetNotes(preview, terminal);
  if (files.length > 0 || unreachable.length > 0) return;
  terminal.err(
    against === "assets"
      ? safe`no changes: ${preview.report.directory} is up to date\n`
      : safe`no changes: the nodes have run the current scripts\n`,
  );
}

function printAssetNotes(
  { report: { directory, restricted, orphans, warnings }, onlyScripts }: RenderPreview,
  terminal: Terminal,
): void {
  if (onlyScripts) {
    terminal.err(
      safe`compared only the boot scripts, because ${directory} contains no private keys\n`,
    );
  }
  for (const { path, mode } of restricted) {
    warn(terminal, `other users can read ${path} (mode ${mode})`);
  }
  for (const text of warnings) warn(terminal, text);
  for (const path of orphans) {
    terminal.err(safe`${directory}/${path}: no longer needed by the definition\n`);
  }
}
