import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { mapLimit } from "../../src/concurrency.ts";
import { printLine } from "../print_line.ts";
import { repositoryRoot } from "../repository_files.ts";
import { runDenoTest } from "./start_deno.ts";
import type { TestRun } from "./test_result.ts";

/** This is all that the task does differently from `deno test`. docs/development/tests.md has the measurements. */

type Outcome = Omit<TestRun, "skipped">;

/** Up to this many files go to Deno as they are. */
const fewFiles = 30;
/** This does not depend on the number of cores, so that the same files share a batch on every computer. */
const batches = 4;

/** Runs test files. With few files, or with options for Deno, the user sees the output of one `deno test`. */
export async function runFiles(
  files: readonly string[],
  options: readonly string[],
): Promise<Outcome> {
  // Without files, Deno would run all tests.
  if (files.length === 0) return { success: true, results: [] };
  const directory = await Deno.makeTempDir({ prefix: "hakube-tests-" });
  try {
    const separate = files.filter(needsOwnProcess);
    const light = files.filter((file) => !needsOwnProcess(file));
    // With these options, Deno decides for each file whether it runs.
    const picksFiles = options.some((word) => /^--(watch|changed|related|ignore|shard)/.test(word));
    const isBatched = light.length > fewFiles && !picksFiles;
    const modules = [...separate, ...isBatched ? writeBatches(light, directory) : light];
    if (options.length === 0 && (isBatched || separate.length > 1)) {
      return await runInProcesses(modules, directory);
    }
    const parallel = separate.length === 0 && files.length > 1 ? ["--parallel"] : [];
    return await runDenoTest(modules, [...parallel, ...options], `${directory}/report.xml`);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** `deno test --parallel` has one process, but some of these tests measure its memory, or hold locks in it. */
function needsOwnProcess(file: string): boolean {
  return /^tests\/(programs|slow)\//.test(file);
}

/** Deno loads hakube anew for each test file, which takes longer than most tests. A module that imports many loads it once. */
function writeBatches(files: readonly string[], directory: string): string[] {
  return [...Map.groupBy(files, (_, index) => index % batches)].map(([number, batch]) => {
    const path = `${directory}/batch_${number + 1}.js`;
    const urls = batch.map((file) => JSON.stringify(pathToFileURL(resolve(repositoryRoot, file))));
    Deno.writeTextFileSync(path, urls.map((url) => `await import(${url});\n`).join(""));
    return path;
  });
}

/** Prints a line for each module when it ends, and the errors of one that has failed. */
async function runInProcesses(modules: readonly string[], directory: string): Promise<Outcome> {
  // Many tests mostly wait for servers and time limits, so one process per core would leave cores idle.
  const jobs = Number(Deno.env.get("DENO_JOBS")) || navigator.hardwareConcurrency + 2;
  printLine(
    `running the tests in ${modules.length} parts, ${jobs} at a time`,
  );
  let done = 0;
  const timer = setInterval(
    () => printLine(`${countPassed(directory)} tests have passed so far`),
    20_000,
  );
  const outcomes = await mapLimit(modules, jobs, async (module, index) => {
    const log = `${directory}/${index}.log`;
    const start = performance.now();
    const outcome = await runDenoTest([module], [], `${directory}/${index}.xml`, log);
    const seconds = Math.round((performance.now() - start) / 1000);
    const name = module.replace(/.*\/batch_(\d+)\.js$/, "tests that need only Deno, batch $1");
    printLine(
      `[${++done}/${modules.length}] ${name} ... ${
        outcome.success ? "ok" : "FAILED"
      } (${seconds}s)`,
    );
    if (!outcome.success) {
      const lines = stripVTControlCharacters(await Deno.readTextFile(log)).split("\n");
      printLine(lines.filter((line) => !line.includes(" ... ok (")).join("\n"));
    }
    return outcome;
  }).finally(() => clearInterval(timer));
  return {
    success: outcomes.every(({ success }) => success),
    results: outcomes.flatMap(({ results }) => results),
  };
}

function countPassed(directory: string): number {
  const logs = [...Deno.readDirSync(directory)].filter(({ name }) => name.endsWith(".log"));
  const output = logs.map(({ name }) => Deno.readTextFileSync(`${directory}/${name}`)).join("");
  return stripVTControlCharacters(output).split(" ... ok (").length - 1;
}
