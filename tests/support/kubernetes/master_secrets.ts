import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { bundleSecrets, type SecretSources } from "../../../src/runs/bundle.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";

/** A file that the pki step installs. */
export interface InstalledFile {
  /** Absolute, on the node. */
  readonly path: string;
  readonly bytes: Uint8Array;
  /** Its permissions. */
  readonly mode: number;
}

/** The files of an assets directory, without any checks. */
export function assetsIn(directory: string): SecretSources["assets"] {
  return {
    clusterRecord: undefined,
    directory,
    read: (path) => Deno.readFile(`${directory}/${path}`),
    readLine: async (path) => (await Deno.readTextFile(`${directory}/${path}`)).trimEnd(),
  };
}

/**
 * The files that the pki step installs on a master. They are a part of its bundle.
 * @param assets the directory of rendered assets
 */
export async function installedSecrets(
  spec: ClusterSpec,
  nodeName: string,
  assets: string,
): Promise<InstalledFile[]> {
  const node = spec.nodes.find(({ node }) => node.nodeName === nodeName);
  if (node === undefined) throw new Error(`no node "${nodeName}"`);
  const ports = { clock: denoClock, random: denoRandom };
  const bundle = await bundleSecrets(spec, node.secrets, {
    assets: assetsIn(assets),
    ports,
    credentials: new Map(),
  });
  return node.secrets.flatMap(({ bundlePath, installAs }) => {
    if (installAs === undefined) return [];
    const bytes = bundle.get(bundlePath);
    if (bytes === undefined) throw new Error(`the bundle of ${nodeName} has no ${bundlePath}`);
    return [{ path: installAs.path, bytes, mode: Number.parseInt(installAs.mode, 8) }];
  });
}
