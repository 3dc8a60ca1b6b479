import { join } from "node:path";
import { manifestFormat } from "../../assets/manifest.ts";
import { valueAt } from "../../definition/json_path.ts";
import { parseJson } from "../../formats/read_json.ts";
import { conflictSides } from "../../git/conflicts.ts";
import { readGitText } from "../../git/repository.ts";
import { isObject } from "../../json.ts";
import type { Files } from "../../ports.ts";
import { assetPaths } from "../../spec/spec.ts";
import { hakubeVersion } from "../../version.ts";

/**
 * Lets a backup or a login work in the middle of a merge, and with a manifest that is damaged.
 * @returns the texts to read in the place of the records, by their path
 */
export async function recordStandIns(
  files: Files,
  directory: string,
): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const put = (name: string, text: string): void => void found.set(join(directory, name), text);
  const read = async (name: string): Promise<unknown> => {
    const [own = "", theirs] = conflictSides(await readGitText(files, join(directory, name)));
    if (theirs !== undefined) put(name, own);
    return parseJson(own);
  };
  await read(assetPaths.knownHosts);
  const [record, manifest] = [await read(assetPaths.cluster), await read(assetPaths.manifest)];
  if (isObject(record) && valueAt(manifest, ["formatVersion"]) === undefined) {
    const { clusterName, clusterId, versions } = record;
    const nothing = { definitionSha256: "", files: {}, certificates: {} };
    put(
      assetPaths.manifest,
      JSON.stringify({
        formatVersion: manifestFormat,
        hakubeVersion,
        clusterName,
        clusterId,
        versions,
        ...nothing,
      }),
    );
  }
  return found;
}
