import { relative, resolve } from "node:path";
import { noChecksum } from "../../../definition/addons/unpinned.ts";
import type { Addon, ClusterDefinition } from "../../../definition/cluster_definition.ts";
import type { AddonInput, RemoteInput } from "../../../definition/keys/addon_keys.ts";
import { isStable } from "../../../download/chart_versions.ts";
import {
  listVersions,
  NoIndexError,
  noVersionError,
  UnlistedChartError,
} from "../../../download/charts.ts";
import { DownloadError } from "../../../download/download_error.ts";
import { DefinitionError, UsageError } from "../../../errors.ts";
import { parseChartAddress } from "../../../definition/addons/chart_address.ts";
import { quote } from "../../../text.ts";
import { definitionDirectory } from "../../../workspace/context.ts";
import type { CommandContext } from "../../cli_context.ts";
import { askServer, confirmLogins, currentChecksum, originalDownload } from "./addon_servers.ts";
import type { EditedDefinition } from "../../session/edited_definition.ts";

type TextFlag =
  | "chart"
  | "version"
  | "manifest"
  | "namespace"
  | "ca"
  | "credentialsFile"
  | "metallbAddresses";

/** The options of `addons add`. */
export type EntryFlags = Readonly<Partial<Record<TextFlag, string | undefined>>> & {
  readonly values?: readonly string[] | undefined;
};

/** The lowest version that there can be. It fills the key until the server has named its newest one. */
const minVersion = "0.0.0-0";

/**
 * The entries that `--chart` or `--manifest` can mean, without their checksum.
 * @returns undefined if the words are presets
 * @throws UsageError for options that do not fit together
 */
export function writtenEntries(
  words: readonly string[],
  flags: EntryFlags,
  path: string,
  { environment }: CommandContext,
): AddonInput[] | undefined {
  const { chart, manifest, namespace, values, ca, credentialsFile } = flags;
  const [[name = ""], address] = [words, chart ?? manifest];
  const remotes = !address?.includes("://")
    ? []
    : chart
    ? parseChartAddress(chart, name)
    : [{ url: address }];
  assertFlagsFit(words, flags, remotes[0]);
  if (address === undefined) return undefined;
  const local = (file: string): string => asReference(file, path);
  const files = values?.map(local);
  const sources = remotes.map((remote): RemoteInput => ({
    ...remote,
    ...!remote.url && { version: flags.version ?? remote.version ?? minVersion },
    sha256: noChecksum,
    ...ca && { ca: local(ca) },
    ...credentialsFile &&
      { credentialsFile: asReference(credentialsFile, path, environment("HOME")) },
  }));
  return (sources.length > 0 ? sources : [local(address)]).map((source) => ({
    name,
    ...namespace !== undefined && { namespace },
    [chart === undefined ? "manifest" : "chart"]: source,
    ...files && { values: files.length === 1 ? files[0] : files },
  }));
}

function assertFlagsFit(
  words: readonly string[],
  flags: EntryFlags,
  remote: Omit<RemoteInput, "sha256"> | undefined,
): void {
  const hasSource = (flags.chart ?? flags.manifest) !== undefined;
  const hasNoVersion = remote?.repository !== undefined &&
    (remote.version ?? flags.version) === flags.version;
  const rules: [given: unknown, fits: unknown, problem: string][] = [
    [flags.manifest, flags.chart === undefined, "--manifest cannot be combined with --chart"],
    [words[1], !hasSource, "--chart and --manifest add one add-on, with one name"],
    [flags.metallbAddresses, !hasSource, "--metallb-addresses is only for the preset metallb"],
    [flags.namespace, hasSource, "--namespace needs --chart or --manifest"],
    [flags.values, flags.chart, "--values needs --chart"],
    [
      flags.version,
      hasNoVersion,
      "--version needs --chart with a repository's URL, or with oci:// and no tag",
    ],
    [
      flags.ca ?? flags.credentialsFile,
      remote,
      "--ca and --credentials-file need a URL in --chart or --manifest",
    ],
  ];
  const [, , problem] = rules.find(([given, fits]) => given !== undefined && !fits) ?? [];
  if (problem !== undefined) {
    throw new UsageError(problem, ["for examples, run: hakube help addons add"]);
  }
}

/** An option is relative to the working directory, but a key to the definition. @param home allows `~/` */
function asReference(file: string, definition: string, home?: string): string {
  if (file.startsWith("~/")) return file;
  const path = relative(definitionDirectory(definition), file);
  if (!path.startsWith("../")) return `./${path}`;
  return home && resolve(file).startsWith(`${home}/`) ? `~/${relative(home, file)}` : path;
}

/**
 * Completes the first entry whose server has a repository there.
 * @param textWith the definition with this entry as its last add-on
 */
export async function lookUpEntry(
  entries: readonly AddonInput[],
  edited: EditedDefinition,
  textWith: (entry: AddonInput) => string,
): Promise<AddonInput> {
  const errors: unknown[] = [];
  for (const entry of entries) {
    try {
      return await complete(entry, edited, textWith);
    } catch (error) {
      const isAbsent = error instanceof NoIndexError ||
        error instanceof DownloadError && /\/index\.yaml: /.test(error.message) &&
          (error.request.status ?? 500) < 500;
      // If this index has a chart with the name of the add-on, the next reading might only find the same index again.
      const mayBeBelow = error instanceof UnlistedChartError && errors.length === 0 &&
        !error.listed.includes(entry.name);
      if (!isAbsent && !mayBeBelow) throw error;
      errors.push(error);
    }
  }
  throw errors[0];
}

async function complete(
  entry: AddonInput,
  edited: EditedDefinition,
  textWith: (entry: AddonInput) => string,
): Promise<AddonInput> {
  const [definition, addon] = await checkEntry(textWith(entry), entry, edited);
  // The user has just named its own login, but not that of a mirror.
  if (addon.access === undefined) await confirmLogins(definition, [addon], edited);
  const version = await findVersion(definition, addon, edited);
  const known = version === undefined ? {} : { version };
  const sha256 = await currentChecksum(definition, {
    ...addon,
    source: { ...addon.source, ...known },
  }, edited);
  const written = entry[addon.kind];
  return typeof written === "object"
    ? { ...entry, [addon.kind]: { ...written, ...known, sha256 } }
    : entry;
}

/** The definition was valid before, so its problems are those of the options. Their lines are in no file. */
async function checkEntry(
  text: string,
  { name, chart }: AddonInput,
  edited: EditedDefinition,
): Promise<[ClusterDefinition, Addon]> {
  try {
    const definition = await edited.check(text);
    const addon = definition.addons.at(-1);
    if (addon?.name !== name) throw new Error(`${name} is not the last add-on`);
    // This reads its files as `validate` does. What is wrong with other add-ons does not stop this one.
    await edited.check(text, { changesSettings: true }).catch((error: unknown) => {
      if (!(error instanceof DefinitionError)) throw error;
      const start = `/addons/${definition.addons.length - 1}/`;
      const own = error.problems.filter(({ path, severity }) =>
        severity === "error" && path.startsWith(start)
      );
      if (own.length > 0) throw new DefinitionError(edited.source.file, own);
    });
    return [definition, addon];
  } catch (error) {
    const problem = error instanceof DefinitionError &&
      error.problems.find(({ severity }) => severity === "error");
    if (!problem) throw error;
    const isShortName = typeof chart === "string" &&
      await edited.context.ports.files.stat(resolve(edited.source.directory, chart)) === undefined;
    const hint = problem.rule === "duplicate-addon"
      ? `to update it, change its version or URL, and run: hakube addons pin DEFINITION ${name}`
      : isShortName && /\/chart$/.test(problem.path)
      ? 'for a chart in a repository, write the URL that "helm repo add" gets, a slash, and its name'
      : problem.hint;
    throw new UsageError(`cannot add ${quote(name)}: ${problem.message}`, hint ? [hint] : []);
  }
}

/** Finds the newest version, or how the server spells the given one: Helm takes 1.2.3 for v1.2.3. */
async function findVersion(
  definition: ClusterDefinition,
  addon: Addon,
  edited: EditedDefinition,
): Promise<string | undefined> {
  const place = originalDownload(definition, addon, edited)?.lookup;
  // Some registries let nobody list their tags.
  if (place === undefined || place.server === "registry" && place.version !== minVersion) {
    return undefined;
  }
  const versions = await askServer(
    definition,
    place.mirror,
    edited,
    (servers) => listVersions(place, servers),
  );
  const version = place.version === minVersion ? "" : place.version;
  const spellings = [version, `v${version}`, version.replace(/^v/, "")];
  const found = version === ""
    ? versions.find(isStable)
    : spellings.find((one) => versions.includes(one));
  if (found === undefined) throw noVersionError({ ...place, version }, versions);
  return found;
}
