import { dirname, join, relative } from "node:path";
import { splitCertificates } from "../../assets/pki/certificate_details.ts";
import { findCertificate } from "../../assets/pki/x509_certificates.ts";
import { LocalSecrets } from "../../assets/sealed/local_secrets.ts";
import { sealedPaths } from "../../assets/sealed/sealed_paths.ts";
import { AssetsError } from "../../errors.ts";
import { parseIgnoreRules } from "../../git/ignore_rules.ts";
import { findRepository, ifReadable, readGitText } from "../../git/repository.ts";
import { WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { assetPaths } from "../../spec/spec.ts";
import { secretPatterns } from "./git_ignore.ts";

/** The search must stay quick in a large repository. */
const maxDirectories = 2000;

/** What a move has left at the old place of a cluster. */
export interface LeftFiles {
  /** Says that the keys of these assets are there. */
  readonly keys: AssetsError | undefined;
  /** The secrets that Git no longer ignores. */
  readonly exposed: readonly string[];
}

/**
 * A commit that moves a cluster leaves the ignored files behind: the keys, what this computer knows about their history,
 * and the user's other secrets.
 * @param directory has assets without keys
 */
export async function findLeftFiles(files: Files, directory: string): Promise<LeftFiles> {
  const has = async (...names: string[]) => Boolean(await ifReadable(files.stat(join(...names))));
  const top = (await findRepository(files, directory))?.top;
  let keys: AssetsError | undefined;
  const exposed: string[] = [];
  for (const place of top === undefined ? [] : await directoriesBelow(files, top)) {
    if (!await has(place, assetPaths.kubernetesCAKey) || await has(place, assetPaths.manifest)) {
      continue;
    }
    if (await areKeysOf(files, place, directory)) keys ??= leftKeysError(place, directory);
    exposed.push(...await findExposed(files, dirname(place), dirname(directory)));
  }
  return { keys, exposed };
}

/** Without them, the assets would count as a new clone, which takes any keys and recipients that Git has. */
function leftKeysError(place: string, directory: string): AssetsError {
  const [from, to] = [relative(".", place), directory].map(quoteForShell);
  return new AssetsError(`the assets have moved to ${to}, but your keys are still in ${from}`, [
    `copy them, so that hakube can check the keys and recipients from Git against yours: cp -R -p ${from}/. ${to}`,
  ]);
}

/** A repository can have several clusters. If a colleague has replaced the CA, only the ID of the cluster still fits. */
async function areKeysOf(files: Files, place: string, directory: string): Promise<boolean> {
  const idIn = (assets: string, name: string) =>
    ifReadable(new LocalSecrets(files, assets).clusterIdIn(name));
  const id = await idIn(place, sealedPaths.seen);
  if (id !== undefined && id === await idIn(directory, assetPaths.manifest)) return true;
  const certificates = await readGitText(files, join(directory, assetPaths.kubernetesCA));
  const key = await readGitText(files, join(place, assetPaths.kubernetesCAKey));
  return await findCertificate(splitCertificates(certificates), key) !== undefined;
}

/** Finds the files that Git would take, although they have the name of a secret, or one that the moved rules ignore. */
async function findExposed(files: Files, oldPlace: string, newPlace: string): Promise<string[]> {
  const moved = await readGitText(files, join(newPlace, ".gitignore"));
  const ignores = parseIgnoreRules([...secretPatterns, moved].join("\n"));
  const trees = new WorkTrees(files);
  const exposed: string[] = [];
  for (const place of await directoriesBelow(files, oldPlace)) {
    for (const name of await ifReadable(files.list(place)) ?? []) {
      const path = join(place, name);
      const isDirectory = (await ifReadable(files.stat(path)))?.kind === "directory";
      if (!ignores(relative(oldPlace, path).split("/"), isDirectory)) continue;
      // A directory can have rules of its own.
      const state = await trees.stateOf(isDirectory ? join(path, "any") : path);
      if (state === "untracked") exposed.push(relative(".", path));
    }
  }
  return exposed;
}

/** The nearest come first. */
async function directoriesBelow(files: Files, top: string): Promise<string[]> {
  const places = [top];
  for (const place of places) {
    if (places.length >= maxDirectories) break;
    for (const name of await ifReadable(files.list(place)) ?? []) {
      if (/^\.|^node_modules$|^replaced-|^scripts$/.test(name)) continue;
      const path = join(place, name);
      if ((await ifReadable(files.stat(path)))?.kind === "directory") places.push(path);
    }
  }
  return places;
}
