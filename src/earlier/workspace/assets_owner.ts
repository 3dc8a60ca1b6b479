import { join } from "node:path";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { formatEndpoint, urlHost } from "../../definition/endpoint.ts";
import { valueAt } from "../../definition/json_path.ts";
import { isObject } from "../../json.ts";
import { parseJson } from "../../formats/read_json.ts";
import type { Files } from "../../ports.ts";
import { assetPaths, scriptPath } from "../../spec/spec.ts";

/**
 * Whose assets a directory has.
 * - `this`: the cluster's name, the address of its API and a master are those of the definition.
 * - `unclear`: only some of these are, or it has keys that no render has used yet.
 * - `namesake`: a cluster with the same name and other masters. Many clusters have the default name.
 * - `other`: another cluster, or none.
 */
export type AssetsOwner = "this" | "unclear" | "namesake" | "other";

/** Compares assets with a definition. It reads the boot scripts, because early manifests have no addresses. */
export async function findAssetsOwner(
  definition: ClusterDefinition,
  directory: string,
  files: Pick<Files, "read" | "stat">,
): Promise<AssetsOwner> {
  const read = (path: string): Promise<Uint8Array | undefined> => files.read(join(directory, path));
  const record = await read(assetPaths.manifest) ?? await read(assetPaths.cluster);
  if (record === undefined) {
    return await files.stat(join(directory, "pki")) === undefined ? "other" : "unclear";
  }
  const name = valueAt(parseJson(record), ["clusterName"]);
  if (name === undefined) return "unclear";
  if (name !== definition.clusterName) return "other";
  const endpoint = formatEndpoint(definition.masterLoadBalancerAddress);
  let owner: AssetsOwner = await hasScripts(record, definition, read) ? "namesake" : "unclear";
  for (const { nodeName, privateIP, publicIP } of definition.masters) {
    const script = new TextDecoder().decode(await read(scriptPath(definition, nodeName)));
    if (constant(script, "private_ip") !== urlHost(privateIP)) continue;
    // Separate networks can have the same private addresses. The API server's certificate has the public one.
    const isSame = constant(script, "control_plane_endpoint") === endpoint &&
      script.split(/[\s"',]/).includes(publicIP);
    if (isSame) return "this";
    owner = "unclear";
  }
  return owner;
}

/** Whether the scripts are where the definition has them. Only then does a missing one mean another master. */
async function hasScripts(
  manifest: Uint8Array,
  { scriptsDir }: ClusterDefinition,
  read: (path: string) => Promise<Uint8Array | undefined>,
): Promise<boolean> {
  const listed = valueAt(parseJson(manifest), ["files"]);
  const scripts = Object.keys(isObject(listed) ? listed : {}).filter((path) =>
    path.endsWith(".sh")
  );
  for (const path of scripts) {
    if (!path.startsWith(`${scriptsDir}/`) || await read(path) === undefined) return false;
  }
  return scripts.length > 0;
}

function constant(script: string, name: string): string | undefined {
  return new RegExp(`^readonly (?:.* )?${name}='?([^\\s']+)`, "m").exec(script)?.[1];
}
