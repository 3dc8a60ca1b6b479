import { describeNeed } from "./test_needs.ts";

/** The result of `deno test` for one file. Steps count as tests. */
export interface TestResult {
  readonly file: string;
  readonly passed: number;
  readonly failed: number;
  readonly ignored: number;
  readonly seconds: number;
}

/** Everything that decides whether a run has passed. */
export interface TestRun {
  /** Whether Deno has exited with 0. It can fail without a failed test, for example if a file does not load. */
  readonly success: boolean;
  readonly results: readonly TestResult[];
  /** What is missing, by the path of each file that could not run. */
  readonly skipped: ReadonlyMap<string, readonly string[]>;
}

/** Reads Deno's JUnit report, which is empty if no test ran. */
export function readReport(report: string): TestResult[] {
  return report.split("<testsuite ").slice(1).map((suite) => {
    const count = (name: string): number =>
      Number(new RegExp(` ${name}="(\\d+)"`).exec(suite)?.[1] ?? 0);
    const failed = count("failures") + count("errors");
    const ignored = count("disabled");
    const times = [...suite.matchAll(/<testcase [^>]* time="([\d.]+)"/g)];
    return {
      file: /^name="(?:\.\/)?([^"]*)"/.exec(suite)?.[1] ?? "",
      passed: count("tests") - ignored - failed,
      failed,
      ignored,
      seconds: sum(times.map(([, time]) => Number(time))),
    };
  });
}

/**
 * Sums up a run. The last line is `N passed, N failed`.
 * @param complete count each skipped file and each ignored test as failed
 */
export function summarize(
  { success, results, skipped }: TestRun,
  complete: boolean,
): { readonly ok: boolean; readonly lines: readonly string[] } {
  const total = (key: "passed" | "failed" | "ignored"): number =>
    sum(results.map((result) => result[key]));
  const files = (key: "failed" | "ignored"): string[] =>
    results.filter((result) => result[key] > 0).map((one) => `${key}: ${one[key]} in ${one.file}`);
  const failed = Math.max(total("failed"), success ? 0 : 1) +
    (complete ? total("ignored") + skipped.size : 0);
  return {
    ok: failed === 0,
    lines: [
      ...skippedLines(skipped),
      ...files("ignored"),
      ...files("failed"),
      `${total("passed")} passed, ${failed} failed`,
    ],
  };
}

/** Lists the skipped files, and how to install what they need. */
function skippedLines(skipped: TestRun["skipped"]): string[] {
  const missing = new Set([...skipped.values()].flat());
  return [
    ...[...skipped].map(([file, needs]) => `skipped: ${file} (needs ${needs.join(", ")})`),
    ...[...missing].map((name) => `  ${name}: ${describeNeed(name).remedy}`),
  ];
}

/** One line for each file, with the slowest first. */
export function formatTimes(results: readonly TestResult[]): string {
  return results.toSorted((one, other) => other.seconds - one.seconds)
    .map(({ file, seconds }) => `${seconds.toFixed(1)}\t${file}\n`).join("");
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
