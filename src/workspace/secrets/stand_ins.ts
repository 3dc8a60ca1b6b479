import { join } from "node:path";
import { Buffer } from "node:buffer";
import { publicMode } from "../../assets/asset_inventory.ts";
import { manifestFormat } from "../../assets/manifest.ts";
import { LocalSecrets, modeOf } from "../../assets/sealed/local_secrets.ts";
import type { Contents } from "../../assets/sealed/secrets_version.ts";
import { valueAt } from "../../definition/json_path.ts";
import { parseJson } from "../../formats/read_json.ts";
import { conflictSides } from "../../git/conflicts.ts";
import { readGitText } from "../../git/repository.ts";
import { isObject } from "../../json.ts";
import { assetPaths } from "../../plan/plan.ts";
import type { Files } from "../../ports.ts";
import { hakubeVersion } from "../../version.ts";

/** Contents that one command reads in the place of files on the disk, by their path. undefined: there is no such file. */
export type StandIns = Map<
  string,
  { readonly bytes: Uint8Array; readonly mode: number } | undefined
>;

/** Lets a command use other keys than those on the disk. */
export async function keyStandIns(
  files: Files,
  directory: string,
  contents: Contents,
): Promise<StandIns> {
  const paths = Object.keys({ ...await new LocalSecrets(files, directory).read(), ...contents });
  return new Map(paths.map((path) => {
    const content = contents[path];
    return [
      join(directory, path),
      content === undefined
        ? undefined
        : { bytes: Buffer.from(content, "base64"), mode: modeOf(path) },
    ];
  }));
}

/** Lets a backup or a login work in the middle of a merge, and with a manifest that is damaged. */
export async function recordStandIns(files: Files, directory: string): Promise<StandIns> {
  const found: StandIns = new Map();
  const put = (name: string, text: string): void =>
    void found.set(join(directory, name), { bytes: Buffer.from(text), mode: publicMode });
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
