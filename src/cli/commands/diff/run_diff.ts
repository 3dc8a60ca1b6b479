import { sha256 } from "../../../assets/digest.ts";
import {
  type HideOldSecrets,
  previewRender,
  type RenderPreview,
} from "../../../assets/preview_render.ts";
import { assetScripts } from "../../../assets/scripts/asset_scripts.ts";
import { compareAddons, describeAddonDifference } from "../../../cluster/addons/compare_addons.ts";
import { compareCluster } from "../../../cluster/compare/compare_cluster.ts";
import {
  describeDifference,
  type Difference,
  differenceFields,
} from "../../../cluster/compare/difference.ts";
import { unchecked, uncheckedRule } from "../../../cluster/compare/setting_differences.ts";
import { inEffect, type ObservedState } from "../../../cluster/facts/facts.ts";
import { describeUnreadable, isUnreadable } from "../../../cluster/required_facts.ts";
import type { UserSecrets } from "../../../runs/bundle.ts";
import { nodePaths } from "../../../spec/node_paths.ts";
import { type ClusterSpec, scriptPath, sshKeyPath } from "../../../spec/spec.ts";
import { clusterArguments, exitCodeOf, withDefinition } from "../../output/error_report.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { namesOf, type NodeDefinition } from "../../../definition/cluster_definition.ts";
import { exitCodes } from "../../../errors.ts";
import { readLastScript } from "../../../runs/read_log.ts";
import { safe, safeLines } from "../../../safe_text.ts";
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
import { openFiles } from "../../session/open_files.ts";
import {
  observeReached,
  type ReachedNodes,
  reachNodes,
  type ReadOptions,
  visitNodes,
  type Visits,
} from "../../session/reach_nodes.ts";
import { readAddons } from "../../session/read_addons.ts";
import { describeEditedFields } from "../../../cluster/addons/edited_objects.ts";
import { readUsableSecrets } from "../../../workspace/secrets/user_secrets.ts";

/** The options of `hakube diff`. */
export type DiffOptions = ReadOptions & {
  readonly against: "assets" | "nodes";
  readonly exitCode?: true | undefined;
};

/** The files that differ, and what else is not in effect on the nodes. */
type Differences = Visits<FileDifference> & { readonly inEffect?: readonly Difference[] };

/** `hakube diff`: load, preview a render, compare it with the assets or the nodes, report. */
export async function runDiff(
  path: string,
  names: readonly string[],
  options: DiffOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const { spec, hideOldSecrets } = await openFiles(path, options, context);
  const nodes = selectNodes(spec, names);

  const renderScript = await assetScripts(spec, ports.files);
  const preview = await previewRender(spec, renderScript, options.assetsDir, ports, hideOldSecrets);

  const differences = options.against === "nodes"
    ? await compareWithNodes(preview, spec, nodes, { ...options, path, hideOldSecrets }, context)
    : compareWithAssets(preview, spec, names.length === 0 ? undefined : nodes);

  const ownWords = wordsOfScripts(spec);
  printDifferences(preview, differences, { ...options, ownWords }, terminal);
  const { results, inEffect = [] } = differences;
  const isDifferent = results.length + inEffect.length > 0 && options.exitCode;
  context.setExitCode(differences.exitCode || (isDifferent ? exitCodes.different : 0));
}

/** @param nodes compare only the files of these nodes; undefined: all files */
function compareWithAssets(
  { changes }: RenderPreview,
  spec: ClusterSpec,
  nodes: readonly NodeDefinition[] | undefined,
): Differences {
  const paths = nodes && new Set(nodes.flatMap((node) => assetsOfNode(spec, node)));
  const selected = changes.filter(({ path }) => paths === undefined || paths.has(path));
  return { results: assetDifferences(selected), failed: [], exitCode: 0 };
}

/** Paths of the assets that a node gets, or that are used to log in to it. */
function assetsOfNode({ definition, nodes }: ClusterSpec, { nodeName }: NodeDefinition): string[] {
  const secrets = nodes.find(({ node }) => node.nodeName === nodeName)?.secrets ?? [];
  const sshKey = sshKeyPath(definition, nodeName);
  return [
    scriptPath(definition, nodeName),
    sshKey,
    `${sshKey}.pub`,
    ...secrets.flatMap(({ source }) => source.kind === "asset" ? [source.path] : []),
  ];
}

/** Compares the cluster with the definition. Unreachable nodes do not stop the comparison. */
async function compareWithNodes(
  preview: RenderPreview,
  spec: ClusterSpec,
  nodes: readonly NodeDefinition[],
  options: DiffOptions & { readonly path: string; readonly hideOldSecrets: HideOldSecrets },
  context: CommandContext,
): Promise<Differences> {
  // The masters know what the cluster stores.
  const withMasters = [...new Set([...spec.definition.masters, ...nodes])];
  await using access = await reachNodes(spec, withMasters, options, context);
  const observed = await observeReached(access, withMasters, inEffect);
  const secrets = await readUsableSecrets(spec.definition, options.path, context);
  const names = new Set(namesOf(nodes));
  const failures = [...observed.failures].filter(([name]) => names.has(name));
  const scripts = await compareScripts(preview, nodes, observed, access, options.hideOldSecrets);
  const codes = [scripts.exitCode, ...failures.map(([, error]) => exitCodeOf(error))].filter(
    Boolean,
  );
  return {
    results: scripts.results,
    failed: [
      ...failures.map(([node, { message }]) => ({ node, reason: message })),
      ...scripts.failed,
    ],
    exitCode: codes.length === 0 ? 0 : Math.min(...codes),
    inEffect: [
      ...(await compareCluster(spec, observed, access.assets, secrets)).filter((one) =>
        isListed(one) && (one.node === undefined || names.has(one.node))
      ),
      // An installed cluster that cannot be read must not look like one without differences.
      ...access.assets?.clusterRecord && isUnreadable(observed.kubernetesNodes)
        ? [unchecked(describeUnreadable(observed.kubernetesNodes))]
        : [],
      ...await compareLiveAddons(observed, secrets, access),
    ].map((one) => ({
      ...one,
      message: withDefinition([one.message], clusterArguments(options.path, options.assetsDir))
        .join(""),
    })),
  };
}

/** The scripts have their own diff, and most notes are about nothing that hakube would change. */
function isListed({ rule, fixedBy }: Difference): boolean {
  return [uncheckedRule, "firewall"].includes(rule) ||
    fixedBy !== "changed-script" && fixedBy !== "none";
}

/** The add-ons that `apply` would change, and the fields that someone has edited. It shows no values, because they can be secret. */
async function compareLiveAddons(
  observed: ObservedState,
  { addonFiles }: UserSecrets,
  access: ReachedNodes,
): Promise<Difference[]> {
  const { definition } = access.spec;
  const masters = namesOf(definition.masters).filter((name) => observed.nodes.has(name));
  const addons = await readAddons(access, masters);
  if (addons === undefined) return [];
  if (addons.installed === undefined) return [unchecked("the add-ons could not be read")];
  return [
    ...compareAddons(definition, addons.installed, addonFiles).filter(({ kind }) =>
      kind === "missing" || kind === "changed"
    )
      .map((one) => ({ rule: `addon-${one.kind}`, message: describeAddonDifference(one) })),
    ...addons.edits.flatMap(describeEditedFields).map((message) => ({
      rule: "addon-edited",
      message,
    })),
  ].map((one) => ({ ...one, fixedBy: "none" }));
}

/** Downloads the last script of a node only if its checksum differs, because most scripts are the same. */
async function compareScripts(
  preview: RenderPreview,
  nodes: readonly NodeDefinition[],
  observed: ObservedState,
  access: ReachedNodes,
  hideOldSecrets: HideOldSecrets,
): Promise<Visits<FileDifference>> {
  const changed: NodeDefinition[] = [];
  for (const node of nodes) {
    const files = observed.nodes.get(node.nodeName)?.files;
    const last = files?.get(nodePaths.lastScript)?.sha256;
    if (files && last !== sha256(await preview.script(node.nodeName))) changed.push(node);
  }
  const comparer = new ScriptComparer();
  return await visitNodes(changed, access, async (name, open) => {
    const session = await open();
    const hasRun = session.greeting.scriptSha256 !== "";
    if (!hasRun) session.detach();
    const last = hasRun ? await readLastScript(session) : undefined;
    const path = scriptPath(access.spec.definition, name);
    const next = await preview.script(name);
    const difference = scriptDifference(
      path,
      last && hideOldSecrets(path, last, next),
      next,
      comparer,
    );
    return difference === undefined ? [] : [difference];
  });
}

function printDifferences(
  preview: RenderPreview,
  { results: files, failed: unreachable, inEffect = [] }: Differences,
  { against, json, quiet, verbose, ownWords }: DiffOptions & Pick<DiffTextOptions, "ownWords">,
  terminal: Terminal,
): void {
  if (json) {
    const fields = diffFields(
      against,
      files,
      unreachable,
      preview.onlyScripts,
      inEffect.map(differenceFields),
    );
    printDocument<typeof diffDocument>(terminal, fields);
    return;
  }
  const shown = { color: terminal.outColor, each: verbose ?? false, ownWords };
  terminal.out(safe`${diffText(files, shown)}${safeLines(inEffect.map(describeDifference))}`);
  if (quiet) return;
  for (const { node, reason } of unreachable) warn(terminal, `${node}: ${reason}`);
  if (against === "assets") printAssetNotes(preview, terminal);
  if (files.length + inEffect.length + unreachable.length > 0) return;
  terminal.err(
    against === "assets"
      ? safe`no changes: ${preview.report.directory} is up to date\n`
      : safe`no changes: the nodes have run the current scripts, and have their settings\n`,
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
