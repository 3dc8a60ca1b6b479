/**
 * `quick` is for everyone. `.ci/run` adds `rest`, and `.ci/nightly` runs `nightly`. `all` is the three together.
 * `online` downloads from package registries, and runs only by its path.
 */
export type TestSet = "quick" | "rest" | "nightly" | "online";

/** The first folder that a file is in decides its set. Everything else is quick. */
const folders: readonly (readonly [folder: string, set: TestSet])[] = [
  ["tests/programs/quick/", "quick"],
  ["tests/programs/", "rest"],
  ["tests/slow/nightly/", "nightly"],
  ["tests/slow/online/", "online"],
  ["tests/slow/", "rest"],
];

/** Says when a test file runs. */
export function setOf(path: string): TestSet {
  return folders.find(([folder]) => path.startsWith(folder))?.[1] ?? "quick";
}

/** Whether a file is a test of a set, and its path starts with the prefix. */
export function isSelected(path: string, set: TestSet | "all", prefix: string): boolean {
  if (!path.endsWith("_test.ts") || !path.startsWith(prefix)) return false;
  if (set !== "all") return setOf(path) === set;
  return setOf(path) !== "online" || setOf(`${prefix}/`) === "online";
}
