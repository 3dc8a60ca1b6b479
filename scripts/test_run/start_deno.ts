import { repositoryRoot } from "../repository_files.ts";
import { readReport, type TestRun } from "./test_result.ts";

/**
 * Runs `deno test` once. It checks no types, because `deno task static` does.
 * @param report where Deno writes the results, unless the options name another file
 * @param log a file for the output; without one, it goes to the user's terminal
 */
export async function runDenoTest(
  files: readonly string[],
  options: readonly string[],
  report: string,
  log?: string,
): Promise<Omit<TestRun, "skipped">> {
  const defaults = ["--quiet", "--no-check", "-P=tests", `--junit-path=${report}`];
  const all = new Map([...defaults, ...options].map((word) => [optionName(word), word]));
  // A pipe would stay open if a failed test leaves a process behind.
  const shell = log === undefined ? ['exec "$@"', "sh"] : ['exec "$@" >"$0" 2>&1', log];
  const { success } = await new Deno.Command("sh", {
    args: ["-c", ...shell, Deno.execPath(), "test", ...files, ...all.values()],
    cwd: repositoryRoot,
    stdin: "null",
  }).spawn().status;
  const path = all.get("junit-path")?.replace("--junit-path=", "") ?? report;
  const results = readReport(await Deno.readTextFile(path).catch(() => ""));
  // The report also lists the tests that a filter has left out as ignored.
  return {
    success,
    results: all.has("filter") ? results.map((one) => ({ ...one, ignored: 0 })) : results,
  };
}

/** An option replaces the default of the same name, as `--check` replaces `--no-check`. */
function optionName(word: string): string {
  return word.replace(/^--(no-)?|=.*/gs, "");
}
