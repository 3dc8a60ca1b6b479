import { join } from "node:path";
import type { Versions } from "../definition/cluster_definition.ts";
import type { Manifest } from "../assets/manifest.ts";
import { compareVersions } from "../definition/version.ts";
import type { Files } from "../ports.ts";

/** Reads a script by its path in the assets. */
export type ReadScript = (path: string) => Promise<string>;

/** A script that cannot be read is empty here. It must not stop a login, and the commands that need it report it. */
export function scriptReader(files: Pick<Files, "read">, directory: string): ReadScript {
  return async (path) =>
    new TextDecoder().decode(await files.read(join(directory, path)).catch(() => undefined));
}

/** The versions in the masters' boot scripts. Manifests of hakube 0.1.0 do not have them. */
export async function versionsInScripts(
  manifest: Manifest,
  read: ReadScript,
): Promise<Versions | undefined> {
  const found: Versions[] = [];
  for (const path of Object.keys(manifest.files).filter((path) => path.endsWith(".sh"))) {
    const versions = versionsInScript(await read(path));
    if (versions !== undefined) found.push(versions);
  }
  // The scripts of removed nodes stay, with the versions of their time.
  const order = (one: Versions, other: Versions): number =>
    compareVersions(one.kubernetesVersion, other.kubernetesVersion) ||
    compareVersions(one.etcdVersion, other.etcdVersion) ||
    compareVersions(one.containerdVersion, other.containerdVersion);
  return found.toSorted(order).at(-1);
}

function versionsInScript(script: string): Versions | undefined {
  const [kubernetesVersion, etcdVersion, containerdVersion] = ["kubernetes", "etcd", "containerd"]
    .map((program) =>
      new RegExp(`^readonly (?:.* )?${program}_version=(\\d+\\.\\d+\\.\\d+)\\b`, "m").exec(script)
        ?.[1]
    );
  return kubernetesVersion && etcdVersion && containerdVersion
    ? { kubernetesVersion, etcdVersion, containerdVersion }
    : undefined;
}

/**
 * The release of hakube 0.1.0 that rendered a script. Both expect a bundle of format 1. For the second release, that
 * is the same as format 2. The first one joined nodes with a token, which bundles do not contain.
 */
export function earlierRelease(script: string): "first" | "second" | undefined {
  if (!script.includes('[ "$(decision format)" = 1 ]')) return undefined;
  return script.includes("/secrets/node-certificate.pem") ? "second" : "first";
}
