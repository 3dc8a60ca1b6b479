import { repositoryRoot } from "../repository_files.ts";
import { readReport, type TestRun } from "./test_result.ts";

/** Runs `deno test` on the user's terminal. It checks no types, because `deno task static` does. */
export async function runDenoTest(
  files: readonly string[],
  options: readonly string[],
): Promise<Omit<TestRun, "skipped">> {
  // Without files, Deno would run all tests.
  if (files.length === 0) return { success: true, results: [] };
  const directory = await Deno.makeTempDir({ prefix: "hakube-tests-" });
  try {
    const defaults = [
      "--quiet",
      "--no-check",
      "--parallel",
      "-P=tests",
      `--junit-path=${directory}/report.xml`,
    ];
    const all = new Map([...defaults, ...options].map((word) => [optionName(word), word]));
    // Many tests mostly wait for servers and time limits, so one file per core would leave cores idle.
    const jobs = Number(Deno.env.get("DENO_JOBS")) || navigator.hardwareConcurrency + 2;
    const { success } = await new Deno.Command(Deno.execPath(), {
      args: ["test", ...all.values(), ...files],
      env: { DENO_JOBS: `${jobs}` },
      cwd: repositoryRoot,
      stdin: "null",
    }).spawn().status;
    const path = all.get("junit-path")?.replace("--junit-path=", "") ?? "";
    return { success, results: readReport(await Deno.readTextFile(path).catch(() => "")) };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** An option replaces the default of the same name, as `--check` replaces `--no-check`. */
function optionName(word: string): string {
  return word.replace(/^--(no-)?|=.*/gs, "");
}
