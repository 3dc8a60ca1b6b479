import {
  cache,
  evidence,
  externalLoadBalancer,
  lab,
  labProgram,
  networkNamespace,
} from "../../cluster/lab.ts";
import { endProgramsOnInterruption } from "../../runner/interruption.ts";
import { resultsPage, writeSection } from "../../runner/page_sections.ts";
import { installCluster } from "../operations/running_cluster.ts";
import { conformanceSection, readReport } from "./conformance_result.ts";

/**
 * `deno task test:conformance` installs a cluster in the lab, and runs the conformance tests of Kubernetes that would notice a
 * mistake of hakube. `--all` runs all of them, and names run only these. `--all --write` updates `docs/test-results.md`.
 */

const selection = new URL("standard_tests.txt", import.meta.url);
const given = Deno.args.filter((arg) => !arg.startsWith("--"));
/** undefined: all tests. */
const names = Deno.args.includes("--all")
  ? undefined
  : given.length > 0
  ? given
  : (await Deno.readTextFile(selection)).trim().split("\n");

if (Deno.args.includes("--write") && names !== undefined) {
  throw new Error("--write needs --all, because the page has only the result of all tests");
}
endProgramsOnInterruption();
if (!await run(labProgram, "build", "--conformance")) {
  throw new Error("the lab cannot build the tests");
}
const { kubernetesVersion } = JSON.parse(await lab("versions"));
await using admin = await installCluster(undefined, externalLoadBalancer);
const start = performance.now();
const succeeded = await runTests(admin.directory);
const seconds = (performance.now() - start) / 1000;
const result = readReport(await Deno.readTextFile(`${admin.directory}/report.json`), names);
if (!succeeded && result.failed.length === 0) {
  throw new Error("the test program failed before or after the tests: see the output above");
}
// The report says why a first attempt has failed, and the logs say what the cluster did meanwhile.
const troubled = [...result.repeated, ...result.failed];
if (troubled.length > 0) await print([evidence.keep(["conformance:", ...troubled].join("\n"))]);
await print([
  ...result.repeated.map((name) => `passed only when it was repeated: ${name}`),
  ...result.failed.map((name) => `FAILED: ${name}`),
  // The same format as `deno test`.
  `\n${result.failed.length === 0 ? "ok" : "FAILED"} | ${result.passed.length} passed | ` +
  `${result.failed.length} failed (${seconds.toFixed(0)}s)`,
]);
if (Deno.args.includes("--write")) {
  const section = conformanceSection(result, kubernetesVersion, seconds);
  await writeSection(resultsPage, "conformance", section);
}
if (result.failed.length > 0) Deno.exitCode = 1;

/** Runs the tests in the lab's network. A test that fails is repeated once. */
async function runTests(directory: string): Promise<boolean> {
  const focus = names?.map((name) => RegExp.escape(name)).join("|") ?? String.raw`\[Conformance\]`;
  return await run(
    "nsenter",
    `--net=/run/netns/${networkNamespace}`,
    `${cache}/bin/ginkgo`,
    "--procs=4",
    "--flake-attempts=2",
    `--focus=${focus}`,
    "--timeout=3h",
    "--no-color",
    "--silence-skips",
    "--keep-going",
    `--output-dir=${directory}`,
    "--json-report=report.json",
    `${cache}/bin/e2e.test`,
    "--",
    "--provider=skeleton",
    `--kubeconfig=${directory}/kubeconfig`,
    `--kubectl-path=${cache}/bin/kubectl`,
    "--disable-log-dump",
  );
}

/** Runs a program, and shows its output. @returns whether it succeeded */
async function run(program: string, ...args: readonly string[]): Promise<boolean> {
  const process = new Deno.Command(program, { args: [...args], stdin: "null" }).spawn();
  return (await process.status).success;
}

async function print(lines: readonly string[]): Promise<void> {
  await Deno.stdout.write(new TextEncoder().encode(lines.map((line) => `${line}\n`).join("")));
}
