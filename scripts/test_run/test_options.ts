import type { TestSet } from "./test_sets.ts";

/** The command line of `deno task test`. */
export interface TestOptions {
  readonly set: TestSet | "all";
  /** Files, folders or the starts of their paths, as the user has typed them. */
  readonly paths: readonly string[];
  /** Whether a skipped file and an ignored test count as failed. */
  readonly complete: boolean;
  /** The options for `deno test`, each as one word with its value. */
  readonly denoOptions: readonly string[];
}

export const testUsage =
  `usage: deno task test [--all | --rest | --nightly] [--complete] [OPTION...] [PATH...]

Installs missing programs if you are root, and runs deno test. Without a path, it runs the quick tests.

  PATH         a file, a folder, or the start of a path
  --all        also run tests/programs/ and tests/slow/, except for tests/slow/online/
  --rest       run what --all adds, except for tests/slow/nightly/
  --nightly    run tests/slow/nightly/
  --complete   fail if a test is skipped
  OPTION       an option of deno test, such as --filter TEXT, --watch, --coverage or --fail-fast`;

const sets = ["rest", "nightly", "all"] as const;

/** The value of these options of `deno test` can be the next word, which is then not a path. */
const takesValue =
  /^--(filter|reporter|junit-path|retry|repeats|seed|shard|related|preload|coverage-threshold)$/;

/** Separates the task's own options and the paths from what is meant for `deno test`. */
export function parseTestOptions(args: readonly string[]): TestOptions {
  const words: string[] = [];
  for (const word of args.filter((one) => one !== "--")) {
    words.push(takesValue.test(words.at(-1) ?? "") ? `${words.pop()}=${word}` : word);
  }
  const paths = words.filter((word) => !word.startsWith("-"));
  const own = ["--complete", ...sets.map((set) => `--${set}`)];
  return {
    set: sets.find((set) => words.includes(`--${set}`)) ?? (paths.length > 0 ? "all" : "quick"),
    paths,
    complete: words.includes("--complete"),
    denoOptions: words.filter((word) => word.startsWith("-") && !own.includes(word)),
  };
}
