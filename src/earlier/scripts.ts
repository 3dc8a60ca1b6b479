import type { Versions } from "../definition/cluster_definition.ts";

/** The versions in a master's boot script. Manifests of hakube 0.1.0 do not have them. */
export function versionsInScript(script: string): Versions | undefined {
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
