import { join, resolve } from "node:path";
import { checkAssets, OutdatedAssetsError } from "../../assets/check_assets.ts";
import { catalogFor, type ExistingAssets } from "../../assets/kept_defaults.ts";
import { ignoresEmptyTaints } from "../../assets/recorded_taints.ts";
import { repairRotations } from "../../assets/repair_rotations.ts";
import { bundledHooks } from "../../assets/templates.ts";
import type { LoadedCluster } from "../../cluster/live_cluster.ts";
import { checkDefinition, type CheckedDefinition } from "../../definition/check_definition.ts";
import { definitionDefaults } from "../../definition/definition_defaults.ts";
import { defaultDefinitionNames } from "../../definition/file_format.ts";
import { secretFileReferences } from "../../definition/file_references.ts";
import { valueAt } from "../../definition/json_path.ts";
import { maxFileSize } from "../../definition/limits.ts";
import { parseDefinition } from "../../definition/parse_definition.ts";
import { tooLarge } from "../../definition/syntax_tree.ts";
import { AssetsError, DefinitionError, HakubeError, UsageError } from "../../errors.ts";
import { checkMergedSettings } from "../../plan/check_merged_settings.ts";
import { knownNetworks } from "../../plan/network/network_providers.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import { releaseCatalog } from "../../plan/release_catalog.ts";
import type { Ports } from "../../ports.ts";
import { checkIds } from "../../preflight/preflight_checks.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import type { CliContext, CommandContext, ReadInput } from "../cli_context.ts";
import { type ClusterFlags, definitionDirectory } from "../options.ts";
import { definitionName, reportProblems } from "../output/error_report.ts";
import { assertNoSecretIsCopied } from "./copied_secrets.ts";
import { decodeText } from "./decode_text.ts";
import { type Fallback, fallbacks } from "./fallback_files.ts";
import { warn } from "../output/terminal.ts";
import { withPlaceholderChecksums } from "../../definition/addons/unpinned.ts";
import {
  findMissingFiles,
  type ReadableFiles,
  readMoreOfAddons,
  readNamedFiles,
} from "./named_files.ts";
import { isExampleRecipient } from "../../definition/example_recipients.ts";
import { hasSnapshotRecipient } from "../../assets/snapshot_recipient.ts";

export interface LoadOptions {
  readonly assetsDir: string;
  readonly allowTwoMasters?: true | undefined;
  /** Accept scripts that were edited by hand. */
  readonly allowEdited: boolean;
  /** As in {@link DefinitionOptions}. */
  readonly changesSettings?: boolean;
  readonly fallback?: Fallback | undefined;
}

/** Loads a definition and its assets. @throws DefinitionError, AssetsError */
export async function loadCluster(
  path: string,
  options: LoadOptions,
  { ports, readInput }: Pick<CliContext, "ports" | "readInput">,
): Promise<LoadedCluster> {
  return await loadRendered(await readDefinitionText(path, ports.files, readInput), options, ports);
}

/** Like {@link loadCluster}, for a command that runs no hook and no add-on. Their files may be missing, changed or broken. */
export async function loadRunningCluster(
  path: string,
  options: LoadOptions & Pick<ClusterFlags, "json" | "quiet">,
  context: CommandContext,
): Promise<LoadedCluster> {
  const { ports, readInput } = context;
  const text = await readDefinitionText(path, ports.files, readInput);
  return await withFallback(
    options,
    context,
    (fallback) => loadRendered(text, { ...options, fallback }, ports),
  );
}

/** Loads with the user's files. If that fails, it tries their copies in the assets, and warns if these work. */
async function withFallback<Loaded>(
  { assetsDir, json, quiet }: Pick<ClusterFlags, "assetsDir" | "json" | "quiet">,
  { terminal }: CommandContext,
  load: (fallback?: Fallback) => Promise<Loaded>,
): Promise<Loaded> {
  try {
    return await load();
  } catch (error) {
    if (!(error instanceof DefinitionError || error instanceof AssetsError)) throw error;
    for (const fallback of fallbacks(assetsDir)) {
      const loaded = await load(fallback).catch(asRefusal);
      if (loaded instanceof OutdatedAssetsError) continue;
      if (loaded instanceof HakubeError) break;
      if (!json && !quiet) warn(terminal, fallbackWarning(error));
      return loaded;
    }
    throw error;
  }
}

function fallbackWarning(error: DefinitionError | AssetsError): string {
  const line = error instanceof DefinitionError
    ? error.problems.find(({ severity }) => severity === "error")?.line
    : undefined;
  const [state, command] = line === undefined
    ? ["a file of a hook or an add-on has changed since the last render", "diff"]
    : [`the file in line ${line} of the definition is missing or broken`, "validate"];
  return `${state}, but this command does not need it; to see more: hakube ${command}`;
}

function asRefusal(error: unknown): HakubeError {
  if (error instanceof HakubeError) return error;
  throw error;
}

/** Like {@link loadCluster}, for a definition that is read already. */
export async function loadRendered(
  text: DefinitionText,
  options: LoadOptions,
  ports: Ports,
): Promise<LoadedCluster> {
  const { definition, warnings } = await checkDefinitionText(text, ports, {
    allowTwoMasters: options.allowTwoMasters ?? false,
    changesSettings: options.changesSettings ?? false,
    assets: { directory: options.assetsDir, rendersAgain: false },
    fallback: options.fallback,
  });
  const plan = planCluster(definition);
  const { allowEdited } = options;
  await repairRotations(plan, options.assetsDir, ports);
  return {
    plan,
    warnings,
    assets: await checkAssets(plan, options.assetsDir, ports, { allowEdited }),
  };
}

interface ReadingPorts {
  readonly files: ReadableFiles;
  readonly clock: Ports["clock"];
}

export interface DefinitionOptions {
  readonly allowTwoMasters: boolean;
  /** The command creates or changes the settings of a cluster, so harmful ones are errors instead of warnings. */
  readonly changesSettings?: boolean;
  /** The command only edits the definition, so its add-ons may lack their checksums. */
  readonly allowsUnpinned?: boolean;
  /** They have the default versions. Without them, these are the defaults for a new cluster. */
  readonly assets?: ExistingAssets | undefined;
  readonly fallback?: Fallback | undefined;
}

/** The text of a definition, and where it comes from. */
export interface DefinitionText {
  readonly text: string;
  /** The name of the file, for messages. */
  readonly file: string;
  /** The paths in the definition are relative to this directory. */
  readonly directory: string;
}

/**
 * Reads and checks a cluster definition and its hooks.
 * @param path a file, or `-` for standard input; then hooks are relative to the working directory
 * @throws DefinitionError with all problems; UsageError when the file does not exist
 */
export async function loadDefinition(
  path: string,
  ports: ReadingPorts,
  readInput: ReadInput,
  options: DefinitionOptions,
): Promise<CheckedDefinition> {
  const definition = await readDefinitionText(path, ports.files, readInput);
  return await checkDefinitionText(definition, ports, options);
}

/** Reads a definition. @throws UsageError when the file does not exist */
export async function readDefinitionText(
  path: string,
  files: ReadableFiles,
  readInput: ReadInput,
): Promise<DefinitionText> {
  const bytes = path === "-" ? await readInput(maxFileSize) : await readFile(files, path);
  if (bytes.length > maxFileSize) {
    const { rule, message } = tooLarge;
    const problem = { severity: "error", rule, line: 1, column: 1, path: "", message } as const;
    throw new DefinitionError(definitionName(path), [problem]);
  }
  return {
    text: decodeText(bytes, { ignoreBOM: true }),
    file: definitionName(path),
    directory: definitionDirectory(path),
  };
}

/** Checks a definition and its hooks. @throws DefinitionError with all problems */
export async function checkDefinitionText(
  { text, file, directory }: DefinitionText,
  { files, clock }: ReadingPorts,
  options: DefinitionOptions,
): Promise<CheckedDefinition> {
  const written = parseDefinition(text, file);
  const parsed = options.allowsUnpinned ? withPlaceholderChecksums(written) : written;
  const named = await readNamedFiles(parsed, directory, files, options.fallback);
  const { texts, charts, directories } = named;
  // These commands render, or show what a render would do.
  const examinesAddons = Boolean(options.changesSettings || options.assets?.rendersAgain);
  if (examinesAddons) await readMoreOfAddons(parsed, named, directory, files);
  const missingSecrets = await findMissingFiles(secretFileReferences(parsed), directory, files);
  const name = valueAt(parsed.value, ["clusterName"]) ?? definitionDefaults.clusterName;
  const checked = checkDefinition(parsed, {
    releases: options.assets ? await catalogFor(options.assets, name, files) : releaseCatalog,
    today: clock.now().toISOString().slice(0, 10),
    allowTwoMasters: options.allowTwoMasters,
    changesSettings: options.changesSettings ?? false,
    addsExampleRecipient: await addsExampleRecipient(parsed.value, options, files),
    examinesAddons,
    checkMergedSettings,
    bundledHooks,
    networks: knownNetworks,
    preflightChecks: checkIds,
    hookText: (reference) => texts.get(reference),
    fileText: (reference) => texts.get(reference),
    localChart: (reference) => charts.get(reference) ?? {},
    manifestDirectory: (reference) => directories.get(reference),
    isTooLarge: (reference) => texts.has(reference) && texts.get(reference) === undefined,
    hasSecretFile: (reference) => !missingSecrets.has(reference),
    localPath: (reference) =>
      reference.startsWith("~/") ? reference : resolve(directory, reference),
  });
  const isIgnored = options.assets && await ignoresEmptyTaints(options.assets.directory, files);
  return isIgnored
    ? { ...checked, definition: { ...checked.definition, ignoresEmptyTaints: true } }
    : checked;
}

async function readFile(files: ReadableFiles, path: string): Promise<Uint8Array> {
  let bytes: Uint8Array | undefined;
  try {
    bytes = await files.read(path, maxFileSize);
  } catch (error) {
    if (!(error instanceof AssetsError)) throw error;
    // The hints of the original error are for assets, and do not apply to a definition.
    const isDirectory = (await files.stat(path))?.kind === "directory";
    const hint = isDirectory
      ? `name the file in it: ${quoteForShell(await defaultDefinition(files, path))}`
      : `to see its owner and mode: ls -ld ${quoteForShell(path)}`;
    throw new UsageError(error.message, [hint], { cause: error });
  }
  if (bytes !== undefined) return bytes;
  throw new UsageError(`file not found: "${path}"`, [
    "name a cluster definition, or create one: hakube init",
  ]);
}

/** The path of the definition in a directory, or of the one that it could have. */
async function defaultDefinition(files: ReadableFiles, directory: string): Promise<string> {
  const paths = defaultDefinitionNames.map((name) => join(directory, name));
  for (const path of paths) {
    if (await files.stat(path) !== undefined) return path;
  }
  return join(directory, "cluster.yaml");
}

/**
 * Loads a definition for a command that works without complete assets, and prints its warnings.
 * @param versions whose default versions count: those of the assets as they are, or those of the next render. Commands
 *   that only log in need none, and print no warnings
 */
export async function loadPlan(
  path: string,
  options: ClusterFlags,
  context: CommandContext,
  versions?: "rendered" | "next",
): Promise<ClusterPlan> {
  const { assetsDir, allowTwoMasters = false, json, quiet } = options;
  const text = await readDefinitionText(path, context.ports.files, context.readInput);
  const assets = versions && { directory: assetsDir, rendersAgain: versions === "next" };
  const load = (fallback?: Fallback): Promise<CheckedDefinition> =>
    checkDefinitionText(text, context.ports, { allowTwoMasters, assets, fallback });
  const { definition, warnings } =
    await (versions === "next" ? load() : withFallback(options, context, load));
  if (versions !== undefined && !json && !quiet) reportProblems(path, warnings, context.terminal);
  const plan = planCluster(definition);
  // These commands can show what the next render would write.
  if (versions === "next") await assertNoSecretIsCopied(plan, path, assetsDir, context);
  return plan;
}

async function addsExampleRecipient(
  definition: unknown,
  { changesSettings, assets }: DefinitionOptions,
  files: ReadableFiles,
): Promise<boolean> {
  const recipient = valueAt(definition, ["snapshots", "recipient"]);
  if (typeof recipient !== "string" || !isExampleRecipient(recipient)) return false;
  if (!changesSettings || assets === undefined) return false;
  return !await hasSnapshotRecipient(files, assets.directory, recipient);
}
