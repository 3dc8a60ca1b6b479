import { mapLimit } from "../src/concurrency.ts";
import { repositoryFiles, repositoryRoot } from "./repository_files.ts";
import { printLine } from "./print_line.ts";
import { findMissing, installMissing } from "./test_run/provide_needs.ts";
import { runFile } from "./test_run/run_file.ts";
import { collectNeeds, selectTests, skippedLines } from "./test_run/select_tests.ts";
import { failureLines, progressLine, summarize, type TestResult } from "./test_run/test_result.ts";
import { formatTimes, slowestFirst } from "./test_run/test_times.ts";

/** Tests that need a cluster, machines or much time. CONTRIBUTING.md lists their commands. */
const separateTests = /^tests\/(demo|e2e|infra|machines|package|vm)\//;

/**
 * Runs all other tests. It installs missing programs if possible, and skips tests that still lack something.
 * @param prefixes run only files whose paths start with one of these; empty for all
 * @param complete treat skipped and ignored tests as failed
 * @returns the exit code
 */
async function runTests(prefixes: readonly string[], complete: boolean): Promise<number> {
  const files = (await repositoryFiles()).map(({ path }) => path)
    .filter((path) => path.endsWith("_test.ts") && !separateTests.test(path))
    .filter((path) => prefixes.length === 0 || prefixes.some((one) => path.startsWith(one)));
  if (files.length === 0) {
    printLine(`error: the path of no test file starts with ${prefixes.join(" or ")}`);
    return 2;
  }
  const missing = await findMissing(collectNeeds(files));
  const lab = Deno.env.get("HAKUBE_LAB") ?? `${repositoryRoot}tests/lab`;
  await installMissing([...missing], lab);
  const { run, skipped } = selectTests(files, await findMissing([...missing]));
  const timesFile = Deno.env.get("HAKUBE_TEST_TIMES");
  const times = timesFile ? await Deno.readTextFile(timesFile).catch(() => "") : "";
  const results = await runFiles(slowestFirst(run, times));
  const { ok, lines } = summarize(results, skipped.length, complete);
  for (const line of [...skippedLines(skipped), ...lines]) printLine(line);
  if (timesFile) await Deno.writeTextFile(timesFile, formatTimes(results));
  return ok ? 0 : 1;
}

/** Runs files in parallel. It prints failures at once, and the progress from time to time. */
async function runFiles(files: readonly string[]): Promise<TestResult[]> {
  // Many tests mostly wait for servers and time limits, so one file per core would leave cores idle.
  const jobs = Number(Deno.env.get("DENO_JOBS")) || navigator.hardwareConcurrency + 2;
  printLine(`running ${files.length} test files, ${jobs} at a time`);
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
      const { output, ...result } = await runFile(file);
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
  const complete = Deno.args.includes("--complete") || Deno.env.get("CI") === "true";
  Deno.exit(await runTests(Deno.args.filter((word) => !word.startsWith("-")), complete));
}
