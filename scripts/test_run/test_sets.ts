import { dirname } from "node:path/posix";

/**
 * `quick` is for everyone: it needs no programs of Kubernetes. `.ci/run` adds `rest`, and `.ci/nightly` runs
 * `nightly`. `all` is the three together.
 */
export type TestSet = "quick" | "rest" | "nightly" | "all";

/** Tests that need a cluster, machines or much time. CONTRIBUTING.md lists their commands. */
const separateTests = /^tests\/(demo|e2e|infra|machines|package|renovate|vm)\//;

/** Tests with real programs, and those with generated input. */
const slowFolders = /^tests\/(integration|fuzz|property)\//;

/** Tests that take one command through very many states, or provoke every error. */
const slowFiles: readonly string[] = [
  "tests/slow/states/assets_recover_test.ts",
  "tests/slow/states/certificate_renewal_test.ts",
  "tests/slow/states/damaged_states_test.ts",
  "tests/slow/states/in_effect_test.ts",
  "tests/slow/errors/catalogue_test.ts",
];

/** The tests with real programs that are part of the quick set. They log in to a real SSH server. */
const quickIntegrationTests: readonly string[] = [
  "tests/programs/quick/install_sshd_test.ts",
  "tests/programs/quick/sshd_command_test.ts",
  "tests/programs/quick/sshd_host_key_test.ts",
  "tests/programs/quick/sshd_login_test.ts",
];

/**
 * Each of these needs a minute or more, which is too long for a merge. Tests of a promise that every command keeps,
 * such as those of secrets and of writes, do not belong here, however long they take.
 */
const nightlyFiles: readonly string[] = [
  "tests/slow/nightly/megabytes_test.ts",
  "tests/slow/nightly/addon_charts_test.ts",
  "tests/slow/nightly/addon_manifests_test.ts",
  "tests/slow/nightly/addon_property_test.ts",
  "tests/slow/nightly/api_address_test.ts",
  "tests/slow/nightly/apply_network_test.ts",
  "tests/slow/nightly/firewall_test.ts",
  "tests/slow/nightly/inspection_page_test.ts",
  "tests/slow/nightly/install_many_test.ts",
  "tests/slow/nightly/preflight_network_test.ts",
  "tests/slow/nightly/rotate_ca_test.ts",
  "tests/slow/nightly/slow_etcd_test.ts",
  "tests/slow/nightly/steady_client_test.ts",
];

/** The test files of a set. @param paths of all files in the repository */
export function filesOfSet(set: TestSet, paths: readonly string[]): string[] {
  return paths.filter((path) => path.endsWith("_test.ts") && !separateTests.test(path))
    .filter((path) => set === "all" || setOf(path) === set);
}

function setOf(path: string): Exclude<TestSet, "all"> {
  if (quickIntegrationTests.includes(path)) return "quick";
  if (nightlyFiles.includes(path)) return "nightly";
  return slowFolders.test(path) || slowFiles.includes(path) ? "rest" : "quick";
}

/**
 * Groups files that run in one process, by the name that messages use. Unit tests share one per folder, because
 * starting Deno takes longer than most of them.
 */
export function groupFiles(files: readonly string[]): Map<string, string[]> {
  return Map.groupBy(files, (file) => file.startsWith("tests/") ? file : `${dirname(file)}/`);
}
