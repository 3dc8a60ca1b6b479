import { mapLimit } from "../src/concurrency.ts";
import { repositoryFiles, repositoryRoot } from "./repository_files.ts";
import { printLine } from "./print_line.ts";
import { findMissing, installMissing } from "./test_run/provide_needs.ts";
import { runFile } from "./test_run/run_file.ts";
import { collectNeeds, selectTests, skippedLines } from "./test_run/select_tests.ts";
import { failureLines, progressLine, summarize, type TestResult } from "./test_run/test_result.ts";
import { filesOfSet, groupFiles, type TestSet } from "./test_run/test_sets.ts";
import { formatTimes, slowestFirst } from "./test_run/test_times.ts";

/**
 * Runs tests that need no cluster. It installs missing programs if possible, and skips tests that still lack something.
 * @param prefixes run only files whose paths start with one of these; empty for all
 * @param complete treat skipped and ignored tests as failed
 * @returns the exit code
 */
async function runTests(
  set: TestSet,
  prefixes: readonly string[],
  complete: boolean,
): Promise<number> {
  const all = filesOfSet(set, (await repositoryFiles()).map(({ path }) => path));
  const unknown = prefixes.filter((one) => !all.some((path) => path.startsWith(one)));
  if (unknown.length > 0) {
    printLine(`error: the path of no test file of this task starts with ${unknown.join(" or ")}`);
    printLine(
      "  hint: tests with clusters or machines have tasks of their own: see CONTRIBUTING.md",
    );
    return 2;
  }
  const files = all
    .filter((path) => prefixes.length === 0 || prefixes.some((one) => path.startsWith(one)));
  const missing = await findMissing(collectNeeds(files));
  const lab = Deno.env.get("HAKUBE_LAB") ?? `${repositoryRoot}tests/lab`;
  await installMissing([...missing], lab);
  const { run, skipped } = selectTests(files, await findMissing([...missing]));
  const results = await runGroups(groupFiles(run));
  const { ok, lines } = summarize(results, skipped.length, complete);
  for (const line of [...skippedLines(skipped), ...lines]) printLine(line);
  const timesFile = Deno.env.get("HAKUBE_TEST_TIMES");
  if (timesFile) await Deno.writeTextFile(timesFile, formatTimes(results));
  return ok ? 0 : 1;
}

/** Runs groups of files in parallel. It prints failures at once, and the progress from time to time. */
async function runGroups(groups: ReadonlyMap<string, readonly string[]>): Promise<TestResult[]> {
  const times = await Deno.readTextFile(new URL("test_run/times.tsv", import.meta.url));
  const files = slowestFirst([...groups.keys()], times);
  // Many tests mostly wait for servers and time limits, so one file per core would leave cores idle.
  const jobs = Number(Deno.env.get("DENO_JOBS")) || navigator.hardwareConcurrency + 2;
  printLine(`running ${files.length} test files and folders, ${jobs} at a time`);
  const results: TestResult[] = [];
  const running = new Set<string>();
  const start = performance.now();
  const timer = setInterval(() => {
    const progress = progressLine(results, files.length, (performance.now() - start) / 1000);
    printLine(`${progress}; oldest running: ${[...running][0]}`);
  }, 15_000);
  try {
    await mapLimit(files, jobs, async (file) => {
      running.add(file);
      const { output, ...result } = await runFile(file, groups.get(file) ?? []);
      running.delete(file);
      results.push(result);
      if (result.failed > 0) printLine([`\nFAILED ${file}`, ...failureLines(output)].join("\n"));
    });
  } finally {
    clearInterval(timer);
  }
  return results;
}

if (import.meta.main) {
  const prefixes = Deno.args.filter((word) => !word.startsWith("-"))
    .map((word) => word.replace(/^\.\//, ""));
  const unknown = Deno.args.find((word) => /^-(?!-(all|rest|nightly|complete)$)/.test(word));
  if (unknown !== undefined) {
    printLine(`error: unknown option ${unknown}`);
    printLine("usage: deno task test [--all | --rest | --nightly] [--complete] [PREFIX...]");
    Deno.exit(2);
  }
  const has = (option: string): boolean => Deno.args.includes(option);
  const named = (["rest", "nightly", "all"] as const).find((set) => has(`--${set}`));
  const set = named ?? (prefixes.length > 0 ? "all" : "quick");
  Deno.exit(await runTests(set, prefixes, has("--complete")));
}
