import { allCommands } from "./in_process/all_commands.ts";

/** The names of the commands that log in to machines, and can ask before they change them. */
const asking = [...allCommands()].flatMap(([name, { options }]) => {
  const has = (option: string) => options.some(({ long }) => long === option);
  return has("--yes") && has("--dry-run") && has("--ssh-transport") ? [name] : [];
});

/** Adds `--yes` to the words of a command that changes machines, as a job does. Other words stay as they are. */
export function withYes(words: readonly string[]): string[] {
  const line = `${words.join(" ")} `;
  const isNeeded = asking.some((name) => line.startsWith(`${name} `)) &&
    !words.includes("--yes") && !words.includes("--dry-run");
  return isNeeded ? [...words, "--yes"] : [...words];
}
