import { join } from "node:path";
import { findRepository, type GitFiles, readGitText } from "./repository.ts";

/**
 * Finds out when a work tree has last got something else than its user's own commits: by a clone, a pull, a merge, a
 * checkout or a revert. It cannot have a colleague's later work.
 * @returns undefined outside of Git, and if Git keeps no log of HEAD
 */
export async function lastUpdate(files: GitFiles, directory: string): Promise<Date | undefined> {
  const repository = await findRepository(files, directory);
  if (repository === undefined) return undefined;
  const log = await readGitText(files, join(repository.own, "logs/HEAD"));
  // Each line is: OLD-COMMIT NEW-COMMIT NAME <ADDRESS> SECONDS ZONE, a tab, and the action.
  const moves = [...log.matchAll(/^(\w+) (\w+) [^>\n]*> (\d+) \S+\t?(.*)/gm)]
    .map(([, from, to, seconds, action = ""]) => ({
      from,
      to,
      time: 1000 * Number(seconds),
      action,
    }));
  const incoming = moves.filter(({ from, to, action }) =>
    from !== to && !/^commit( \(amend\))?: (?!Revert )/.test(action)
  );
  const last = incoming.at(-1)?.time;
  if (last === undefined) return undefined;
  // A pull that brings nothing is not in the log. A fetch counts only if the work tree has had its commit.
  const fetchHead = join(repository.own, "FETCH_HEAD");
  const fetched = /^(\w+)\t\t/.exec(await readGitText(files, fetchHead))?.[1];
  const isCurrent = moves.some(({ to }) => to === fetched);
  return new Date(
    Math.max(last, isCurrent ? (await files.stat(fetchHead))?.modifiedAt?.getTime() ?? 0 : 0),
  );
}
