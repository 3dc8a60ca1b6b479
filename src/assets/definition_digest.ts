import { isDeepStrictEqual } from "node:util";
import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { completeDefinition } from "../definition/complete_definition.ts";
import type { DefinitionInput, NodeInput } from "../definition/definition_schema.ts";
import { formatEndpoint } from "../definition/endpoint.ts";
import { writtenDefinition } from "../definition/written_definition.ts";
import { isObject } from "../json.ts";
import { releaseCatalog } from "../spec/release_catalog.ts";
import { jsonDigest, sha256 } from "./digest.ts";
import { isEarlierDigest } from "../earlier/digests.ts";
import { isReleasedFileKey, releasedFileTexts } from "../earlier/file_digests.ts";
import type { Manifest } from "./manifest.ts";
import { versionsOf } from "./versions.ts";

/** Whether the assets were rendered from this definition, by this hakube or an earlier one. */
export function isRenderedFrom(
  { definitionSha256, versions }: Manifest,
  definition: ClusterDefinition,
): boolean {
  if (versions === undefined) return isEarlierDigest(definitionSha256, definition);
  return definitionSha256 === definitionDigest(definition) &&
    isDeepStrictEqual(versionsOf(versions), versionsOf(definition));
}

/**
 * SHA-256 of what the user wrote: the values that are not defaults, and the content of the files that it names. So a hakube with
 * more keys or other default versions has the same digest. Comments, spaces and the order of keys make no difference.
 *
 * The manifest has the versions in their own field. `ignorePreflight` does not affect the assets.
 */
export function definitionDigest(definition: ClusterDefinition): string {
  const required = requiredValues(definition);
  const defaults = completeDefinition({ ...required, ...versionsOf(definition) }, {
    releases: releaseCatalog,
    hookText: () => undefined,
    fileText: () => undefined,
    localChart: () => ({}),
    manifestDirectory: () => undefined,
    localPath: (path) => path,
  });
  const written = writtenDefinition({ ...definition, ignorePreflight: [] });
  return jsonDigest({
    required,
    others: difference(written, writtenDefinition(defaults)),
    files: fileContents(definition),
  });
}

/** People differ in these keys, and no node notices that. */
export const personalKey = /^(ssh.*|\$schema|definitionVersion|recipients|ignorePreflight)$/;

/**
 * Short checksums of each key at the top of the definition, of each add-on, and of the files that they name. They tell
 * people what differs between two definitions.
 */
export function keyDigests(definition: ClusterDefinition): Record<string, string> {
  return contentDigests(keyContents(definition));
}

/** The value of each key, and the content of its files, each with a name. */
export type KeyContents = Map<string, (readonly [string, unknown])[]>;

/** The short checksum of each key. */
export function contentDigests(contents: KeyContents): Record<string, string> {
  return Object.fromEntries(
    [...contents].map(([key, values]) => [key, jsonDigest(values).slice(0, 12)]),
  );
}

/** What {@link keyDigests} is made of. */
export function keyContents(definition: ClusterDefinition): KeyContents {
  return writtenContents(definition.input, fileContents(definition));
}

/** The same for a definition that nobody has checked, such as one in an old commit. */
export function writtenContents(
  { addons, ...keys }: Readonly<Record<string, unknown>>,
  files: object = {},
): KeyContents {
  const contents = [
    ...Object.entries(keys).filter(([key]) => !personalKey.test(key)),
    ...(Array.isArray(addons) ? addons : []).map((one) => [`addons.${one?.name}`, one] as const),
    ...Object.entries(files),
  ].filter(([, value]) => value !== undefined);
  return Map.groupBy(contents, ([key]) => topKeyOf(key));
}

/** The key at the top of the definition, or the add-on, that a name with dots starts with. */
export function topKeyOf(name: string): string {
  return /^addons\.[^.]+|^[^.]+/.exec(name)?.[0] ?? name;
}

function requiredValues(
  { masters, workers, masterLoadBalancerAddress }: ClusterDefinition,
): DefinitionInput {
  const address = ({ nodeName, privateIPs }: NodeDefinition): NodeInput => ({
    nodeName,
    privateIP: privateIPs.join(","),
  });
  return {
    masters: masters.map(address),
    workers: workers.map(address),
    masterLoadBalancerAddress: formatEndpoint(masterLoadBalancerAddress),
  };
}

/** The parts of a value that differ from the default. A list becomes an object, with the indexes as keys. */
function difference(value: unknown, standard: unknown): unknown {
  const hasParts = (one: unknown): one is Record<string, unknown> =>
    isObject(one) || Array.isArray(one);
  if (!hasParts(value) || !hasParts(standard)) return value === standard ? undefined : value;
  const parts = Object.entries(value)
    .map(([key, part]) => [key, difference(part, standard[key])] as const)
    .filter(([, part]) => part !== undefined);
  return parts.length === 0 ? undefined : Object.fromEntries(parts);
}

/** The content of the files that a definition names, by names that start with their key at its top. */
function fileContents(definition: ClusterDefinition): object {
  const { copiedFiles = [], addons } = definition;
  const others = copiedFiles.filter(({ path }) => !isReleasedFileKey(path)).map(
    ({ path: [top, inner, ...rest], reference, copy }) => {
      const place = top === "addons" ? addons[Number(inner)]?.name : inner;
      return [[top, place, ...rest, reference].join("."), sha256(copy)];
    },
  );
  return { ...releasedFileTexts(definition), ...Object.fromEntries(others) };
}
