import * as z from "zod";
import type { Versions } from "../definition/cluster_definition.ts";
import { compareVersions } from "../definition/version.ts";
import { AssetsError } from "../errors.ts";
import { hakubeVersion } from "../version.ts";

const version = z.string().regex(/^\d+\.\d+\.\d+$/);

/** Versions, as the assets store them. */
export const versionsSchema = z.looseObject({
  kubernetesVersion: version,
  etcdVersion: version,
  containerdVersion: z.string().regex(/^\d+\.\d+\.\d+(?:-\d+)?$/),
});

/** The keys of a definition that an upgrade changes. */
export const versionKeys = ["kubernetesVersion", "etcdVersion", "containerdVersion"] as const;

/** Only the versions, of a definition for example. */
export function versionsOf(
  { kubernetesVersion, etcdVersion, containerdVersion }: Versions,
): { -readonly [Key in keyof Versions]: string } {
  return { kubernetesVersion, etcdVersion, containerdVersion };
}

/** Whether this is the version of a later hakube. A prerelease counts as its release. */
export function isNewerHakube(other: string): boolean {
  const release = (text: string): string => /^\d+\.\d+\.\d+/.exec(text)?.[0] ?? "0";
  return compareVersions(release(other), release(hakubeVersion)) > 0;
}

/** How to get out of an error about the work of a newer hakube. */
export const updateHint = "update hakube; to see which one you run: hakube version";

const header = z.object({
  formatVersion: z.number().catch(1),
  hakubeVersion: z.string().regex(/^[\w.+-]{1,40}$/).catch(""),
});

/**
 * An older hakube would undo the work of a newer one, or misread it.
 * @param document the content of a file of the assets
 * @param format the newest one that this hakube reads
 * @throws AssetsError if a newer hakube wrote the file
 */
export function assertNotNewer(document: unknown, format: number, path: string): void {
  const { formatVersion = 1, hakubeVersion: writer = "" } = header.safeParse(document).data ?? {};
  if (isNewerHakube(writer)) {
    throw new AssetsError(`hakube ${writer} wrote ${path}, but this is hakube ${hakubeVersion}`, [
      updateHint,
    ]);
  }
  if (formatVersion <= format) return;
  throw new AssetsError(
    `${path} has format ${formatVersion}, but this hakube only reads formats up to ${format}`,
    [updateHint],
  );
}
