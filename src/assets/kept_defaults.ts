import { join } from "node:path";
import type { KnownReleases } from "../definition/definition_facts.ts";
import { releaseCatalog } from "../plan/release_catalog.ts";
import type { Files } from "../ports.ts";
import { readClusterRecord } from "./cluster_record.ts";
import { readManifest } from "./manifest.ts";

/** Assets that may have been rendered with another default. */
export interface ExistingAssets {
  readonly directory: string;
  /** Whether the command writes new scripts, or shows what they would be. */
  readonly rendersAgain: boolean;
}

/** A release of hakube had this default. Docker has no such package, but a site's own repository can. */
const unpublishedContainerd = "2.3.7";

/**
 * The release catalog for a cluster that has assets. These stay valid with the default that they were rendered with. A
 * running cluster also keeps it in new scripts, because containerd cannot be downgraded.
 * @throws AssetsError if the assets are damaged
 */
export async function catalogFor(
  { directory, rendersAgain }: ExistingAssets,
  files: Files,
): Promise<KnownReleases> {
  if (await renderedContainerd(directory, files) !== unpublishedContainerd) return releaseCatalog;
  const isRunning = (await readClusterRecord(files, directory))?.etcdClusterId !== undefined;
  if (rendersAgain && !isRunning) return releaseCatalog;
  return {
    ...releaseCatalog,
    release: (version) => {
      const release = releaseCatalog.release(version);
      return release && { ...release, containerd: unpublishedContainerd };
    },
  };
}

async function renderedContainerd(directory: string, files: Files): Promise<string | undefined> {
  // The command itself reports assets that it cannot read, or replaces them.
  const manifest = await readManifest(files, directory).catch(() => undefined);
  const script = Object.keys(manifest?.files ?? {}).find((path) =>
    /^scripts\/[^/]+\.sh$/.test(path)
  );
  if (script === undefined) return undefined;
  const text = new TextDecoder().decode(await files.read(join(directory, script)));
  return /^readonly .* containerd_version=([\d.]+)$/m.exec(text)?.[1];
}
