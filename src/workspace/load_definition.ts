import { join, resolve } from "node:path";
import { type ExistingAssets, readKeptDefaults } from "../assets/kept_defaults.ts";
import { readManifest } from "../assets/manifest.ts";
import { bundledHooks } from "../assets/templates.ts";
import { checkDefinition, type CheckedDefinition } from "../definition/check_definition.ts";
import { definitionDefaults } from "../definition/definition_defaults.ts";
import type { DefinitionDeps } from "../definition/definition_deps.ts";
import { defaultDefinitionNames } from "../definition/file_format.ts";
import { fileReferences, pathsOfKind } from "../definition/file_references.ts";
import { valueAt } from "../definition/json_path.ts";
import { maxFileSize } from "../definition/limits.ts";
import { type ParsedDefinition, parseDefinition } from "../definition/parse_definition.ts";
import { tooLarge } from "../definition/syntax_tree.ts";
import { withExactHooks } from "../earlier/inputs.ts";
import { AssetsError, DefinitionError, UsageError } from "../errors.ts";
import type { Ports } from "../ports.ts";
import { checkIds } from "../preflight/preflight_checks.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { checkMergedSettings } from "../spec/check_merged_settings.ts";
import { knownNetworks } from "../spec/network/network_providers.ts";
import { catalogForCopies, releaseCatalog, usesCopiedPackages } from "../spec/release_catalog.ts";
import { definitionDirectory, definitionName, type ReadInput } from "./context.ts";
import { decodeText } from "../formats/decode_text.ts";
import { readFallbackFiles, withoutMissingSettings } from "./inputs/fallback_files.ts";
import { withPlaceholderChecksums } from "../definition/addons/unpinned.ts";
import { type InputFile, inputFiles } from "./inputs/input_files.ts";
import {
  findMissingFiles,
  type NamedFiles,
  type ReadableFiles,
  readMoreOfAddons,
  readNamedFiles,
} from "./inputs/named_files.ts";
import { isExampleRecipient } from "../definition/example_recipients.ts";
import { hasSnapshotRecipient } from "../earlier/snapshot_recipient.ts";

/** A checked definition, and the files that it names. */
export interface LoadedDefinition extends CheckedDefinition {
  readonly inputs: readonly InputFile[];
  /** Has the line of each key. */
  readonly source: ParsedDefinition;
}

interface ReadingPorts {
  readonly files: ReadableFiles;
  readonly clock: Ports["clock"];
}

export interface DefinitionOptions {
  readonly allowTwoMasters: boolean;
  /** The command creates or changes the settings of a cluster, so harmful ones are errors instead of warnings. */
  readonly changesSettings?: boolean;
  /** The definition is about to get the key `pack`, so it has the defaults that go with that key. */
  readonly writesPack?: boolean | undefined;
  /** The command only edits the definition, so its add-ons may lack their checksums. */
  readonly allowsUnpinned?: boolean;
  /** They have the default versions. Without them, these are the defaults for a new cluster. */
  readonly assets?: ExistingAssets | undefined;
  /** An assets directory, whose copies stand in for the user's files. */
  readonly copiesIn?: string | undefined;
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
): Promise<LoadedDefinition> {
  const written = parseDefinition(text, file);
  const parsed = options.allowsUnpinned ? withPlaceholderChecksums(written) : written;
  const references = fileReferences(parsed.value);
  const { copiesIn } = options;
  const manifest = copiesIn ? await readManifest(files, copiesIn) : undefined;
  const copies = copiesIn ? await readFallbackFiles(parsed, manifest, copiesIn, files) : undefined;
  const named = await readNamedFiles(references, directory, files, copies);
  // These commands render, or show what a render would do.
  const examinesAddons = Boolean(options.changesSettings || options.assets?.rendersAgain);
  if (examinesAddons) await readMoreOfAddons(references, named, directory, files);
  const missingSecrets = await findMissingFiles(
    pathsOfKind(references, "secret"),
    directory,
    files,
  );
  const name = valueAt(parsed.value, ["clusterName"]) ?? definitionDefaults.clusterName;
  const kept = options.assets && await readKeptDefaults(options.assets, name, files);
  const isCopied = options.writesPack || usesCopiedPackages(parsed.value);
  const checked = checkDefinition(copies ? withoutMissingSettings(parsed, named.texts) : parsed, {
    releases: kept?.releases ?? (isCopied ? catalogForCopies : releaseCatalog),
    today: clock.now().toISOString().slice(0, 10),
    allowTwoMasters: options.allowTwoMasters,
    changesSettings: options.changesSettings ?? false,
    addsExampleRecipient: await addsExampleRecipient(parsed.value, options, files),
    examinesAddons,
    checkMergedSettings,
    bundledHooks,
    networks: knownNetworks,
    preflightChecks: checkIds,
    ...lookUpIn(named),
    hasSecretFile: (reference) => !missingSecrets.has(reference),
    localPath: (reference) =>
      reference.startsWith("~/") ? reference : resolve(directory, reference),
  });
  const inputs = inputFiles(parsed.value, references, named);
  const definition = {
    ...checked.definition,
    copiedFiles: inputs.flatMap(({ copy, ...file }) => copy ? [{ ...file, copy }] : []),
    ...kept?.ignoresEmptyTaints && { ignoresEmptyTaints: kept.ignoresEmptyTaints },
  };
  return { ...checked, definition: withExactHooks(definition, manifest), inputs, source: parsed };
}

function lookUpIn(
  { texts, charts, directories }: NamedFiles,
): Pick<
  DefinitionDeps,
  "hookText" | "fileText" | "localChart" | "manifestDirectory" | "isTooLarge"
> {
  return {
    hookText: (reference) => texts.get(reference),
    fileText: (reference) => texts.get(reference),
    localChart: (reference) => charts.get(reference) ?? {},
    manifestDirectory: (reference) => directories.get(reference),
    isTooLarge: (reference) => texts.has(reference) && texts.get(reference) === undefined,
  };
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
