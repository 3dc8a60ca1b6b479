import config from "../../../deno.json" with { type: "json" };
import { repositoryRoot } from "../../../scripts/repository_files.ts";

/** What each release has offered is stored here, because an archive or a shallow clone has no history. */
export const surfacesDirectory = `${repositoryRoot}tests/support/releases/surfaces`;

/** The command of each task, by its name. */
export type Tasks = Readonly<Record<string, string>>;

export function currentTasks(): Tasks {
  return Object.fromEntries(
    Object.entries(config.tasks).map(([name, { command }]) => [name, command]),
  );
}
