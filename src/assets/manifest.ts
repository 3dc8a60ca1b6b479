import { join, posix } from "node:path";
import * as z from "zod";
import { AssetsError } from "../errors.ts";
import { sortKeys } from "../json.ts";
import { parseJson } from "../formats/read_json.ts";
import type { Files } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";
import { assertNotNewer, versionsSchema } from "./versions.ts";

/** The format that this hakube writes. It reads the earlier ones too. With format 3, boot scripts need their library. */
export const manifestFormat = 3;

const manifestSchema = z.looseObject({
  formatVersion: z.literal([1, 2, manifestFormat]),
  hakubeVersion: z.string(),
  clusterName: z.string(),
  clusterId: z.string(),
  definitionSha256: z.string(),
  /** Those in the boot scripts. `convertAssets()` also finds them if this is absent. */
  versions: versionsSchema.optional(),
  /** See `componentVersions()`. `convertAssets()` also finds them if this is absent. */
  components: z.record(z.string(), z.string().regex(/^\w[\w.+-]*$/)).optional(),
  files: z.record(z.string(), z.string()),
  certificates: z.record(z.string(), z.string()),
  nodes: z.record(z.string(), z.string()).default({}),
  /** See `inputTexts()`. With these copies, a restore does not depend on the user's files. */
  inputs: z.record(z.string(), z.string()).optional(),
  /** The part of `inputs` that an earlier release has stored. A render removes it. */
  settingTexts: z.record(z.string(), z.string()).optional(),
  /** The files outside the definition's directory that an earlier release has allowed. A render removes the list. */
  outsideFiles: z.array(z.string()).optional(),
  /** What `render --no-overwrite-scripts` has kept, although the definition needs other scripts. */
  outdatedScripts: z.array(z.string()).optional(),
});

/**
 * Describes a complete render: the cluster, the definition, and the SHA-256 of every file by path. `certificates` has a
 * digest of what each leaf certificate was issued for, by its path, and `nodes` the address of each node, by its name. The manifest is written last. It contains no
 * timestamps, so that a second render changes nothing.
 */
export type Manifest = Readonly<z.infer<typeof manifestSchema>>;

/**
 * Reads the manifest of an assets directory.
 * @returns undefined if there is no complete render
 * @throws AssetsError if it is damaged, or from a newer hakube
 */
export async function readManifest(
  files: Pick<Files, "read">,
  directory: string,
): Promise<Manifest | undefined> {
  const path = join(directory, assetPaths.manifest);
  const bytes = await files.read(path);
  return bytes === undefined ? undefined : parseManifest(bytes, path);
}

/**
 * Parses a manifest.
 * @param path for error messages
 * @throws AssetsError if it is damaged, or from a newer hakube
 */
export function parseManifest(bytes: Uint8Array, path: string): Manifest {
  const document = parseJson(bytes);
  assertNotNewer(document, manifestFormat, path);
  const manifest = manifestSchema.safeParse(document);
  if (manifest.success) return manifest.data;
  throw new AssetsError(`${path} is damaged`, [
    "restore it from a backup",
    "or delete it and render again, which keeps all secrets: hakube render DEFINITION",
  ], { cause: manifest.error });
}

/** Formats a manifest with sorted keys and one file per line, so that diffs are easy to read. */
export function manifestText(manifest: Manifest): string {
  const { files, certificates, nodes, formatVersion, hakubeVersion, ...others } = manifest;
  const { clusterName, clusterId, definitionSha256, versions, ...unknown } = others;
  const ordered = {
    ...{ formatVersion, hakubeVersion, clusterName, clusterId, definitionSha256, versions },
    ...sortKeys(unknown),
    files: sortKeys(files),
    certificates: sortKeys(certificates),
    nodes: sortKeys(nodes),
  };
  return `${JSON.stringify(ordered, undefined, 2)}\n`;
}

/** The paths of the library and of the other files that boot scripts share. An earlier hakube rendered none. */
export function sharedScripts({ files }: Pick<Manifest, "files">): string[] {
  const paths = Object.keys(files).filter(isInside);
  // The definition may have moved the scripts since.
  const directories = paths.flatMap((path) =>
    /^(.+\/)lib\/launcher\/main\.sh$/.exec(path)?.[1] ?? []
  );
  return paths.filter((path) =>
    directories.some((start) =>
      path.startsWith(`${start}lib/`) || path.startsWith(`${start}cluster/`)
    )
  );
}

/** The manifest may come from a shared repository, so never trust a path that leaves the assets directory. */
export function isInside(path: string): boolean {
  return !posix.isAbsolute(path) && posix.normalize(path) === path && !path.startsWith("..");
}
