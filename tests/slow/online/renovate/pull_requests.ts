/**
 * Writes the pull requests that Renovate would open for the current directory. Renovate's local platform stops before
 * it edits a file, so this program calls the functions of the next steps. It runs in Node, like Renovate.
 *
 *   node pull_requests.ts RENOVATE_DIST OUTPUT_FILE
 */
import { readFile, writeFile } from "node:fs/promises";
import process from "node:process";

export interface PullRequest {
  readonly title: string;
  readonly notes: string;
  /** The new content by path, or the message of the error if Renovate cannot edit the file. */
  readonly files: Readonly<Record<string, string>>;
}

const [dist, output = ""] = process.argv.slice(2);
const load = (module: string) => import(`${dist}/${module}.js`);

await (await load("logger/index")).init();
const { getRepositoryConfig } = await load("workers/global/index");
const { GlobalConfig } = await load("config/global");
const { parseConfigs } = await load("workers/global/config/parse/index");
const { globalInitialize } = await load("workers/global/initialize");
const { initRepo } = await load("workers/repository/init/index");
const { extractDependencies } = await load("workers/repository/process/index");
const { doAutoReplace } = await load("workers/repository/update/branch/auto-replace");
const { getPrNotes } = await load("workers/repository/update/pr/body/notes");

async function editFiles(
  upgrades: readonly { packageFile: string }[],
): Promise<PullRequest["files"]> {
  const files: Record<string, string> = {};
  for (const [index, upgrade] of upgrades.entries()) {
    const path = upgrade.packageFile;
    const original = await readFile(path, "utf8");
    files[path] = await doAutoReplace(upgrade, files[path] ?? original, false, index === 0)
      .catch((error: Error) => error.message);
    // Renovate also writes to the file, but each branch must start from the original.
    await writeFile(path, original);
  }
  return files;
}

const settings = await globalInitialize(await parseConfigs(process.env, process.argv.slice(0, 2)));
GlobalConfig.set(settings);
const config = await initRepo(GlobalConfig.set(await getRepositoryConfig(settings, "local")));
const pullRequests: PullRequest[] = [];
for (const branch of (await extractDependencies(config)).branches) {
  const files = await editFiles(branch.upgrades);
  pullRequests.push({ title: branch.prTitle, notes: getPrNotes(branch).trim(), files });
}
await writeFile(output, JSON.stringify(pullRequests));
