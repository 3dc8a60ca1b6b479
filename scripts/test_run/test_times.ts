import { testNeeds } from "./test_needs.ts";
import type { TestResult } from "./test_result.ts";

/** One line per file with its seconds and its path, slowest first. */
export function formatTimes(results: readonly Pick<TestResult, "file" | "seconds">[]): string {
  return results.toSorted((one, other) => other.seconds - one.seconds)
    .map(({ file, seconds }) => `${seconds.toFixed(1)}\t${file}\n`).join("");
}

/**
 * Sorts files so that no slow one is left when the others are done.
 * @param times the text of {@link formatTimes} from an earlier run, or an empty text
 */
export function slowestFirst(files: readonly string[], times: string): string[] {
  const measured = new Map(
    Array.from(times.matchAll(/^([\d.]+)\t(.+)$/gm), ([, time, file]) => [file, Number(time)]),
  );
  const seconds = (file: string): number => measured.get(file) ?? guessSeconds(file);
  return files.toSorted((one, other) => seconds(other) - seconds(one));
}

/** Integration tests stay in the order of their names, so that those with an API server do not all start together. */
function guessSeconds(file: string): number {
  const needs = testNeeds[file];
  if (needs === undefined) return file.startsWith("tests/") ? 5 : 1;
  return needs.includes("shellcheck") ? 200 : 20;
}
