import { existsSync } from "node:fs";
import { relative, resolve } from "node:path";
import { printLine } from "./print_line.ts";
import { repositoryFiles, repositoryRoot } from "./repository_files.ts";
import { provideNeeds } from "./test_run/provide_needs.ts";
import { runFiles } from "./test_run/run_files.ts";
import { parseTestOptions, type TestOptions, testUsage } from "./test_run/test_options.ts";
import { formatTimes, summarize } from "./test_run/test_result.ts";
import { isSelected } from "./test_run/test_sets.ts";

/** `deno task test` chooses files by their folders, provides their programs, and hands them to `deno test`. */

/** @returns the exit code */
async function runTests({ set, paths, complete, denoOptions }: TestOptions): Promise<number> {
  const all = await repositoryFiles();
  const prefixes = paths.length === 0 ? [""] : paths.map(fromRoot);
  const unknown = prefixes.filter((prefix) =>
    !all.some(({ path }) => isSelected(path, set, prefix))
  );
  if (unknown.length > 0) {
    printLine(`error: the path of no test file of this task starts with ${unknown.join(" or ")}`);
    printLine("  hint: for tests with machines, run: deno task lab --help");
    if (denoOptions.length > 0) {
      printLine(`  hint: if it is the value of an option, check: ${denoOptions.join(" ")}`);
    }
    return 2;
  }
  const files = all.filter(({ path }) => prefixes.some((prefix) => isSelected(path, set, prefix)));
  const skipped = await provideNeeds(files);
  const run = await runFiles(
    files.map(({ path }) => path).filter((path) => !skipped.has(path)),
    denoOptions,
  );
  const { ok, lines } = summarize({ ...run, skipped }, complete);
  for (const line of lines) printLine(line);
  const timesFile = Deno.env.get("HAKUBE_TEST_TIMES");
  if (timesFile) await Deno.writeTextFile(timesFile, formatTimes(run.results));
  return ok ? 0 : 1;
}

/** A task runs in the root of the repository, but the user may have typed a path in another folder. */
function fromRoot(path: string): string {
  const typed = resolve(Deno.env.get("INIT_CWD") ?? ".", path);
  const isMeant = typed.startsWith(repositoryRoot) && existsSync(typed);
  const found = relative(repositoryRoot, isMeant ? typed : path);
  return path.endsWith("/") && found !== "" ? `${found}/` : found;
}

if (import.meta.main) {
  if (Deno.args.includes("--help") || Deno.args.includes("-h")) printLine(testUsage);
  else Deno.exit(await runTests(parseTestOptions(Deno.args)));
}
