import assert from "node:assert/strict";
import { cache, evidence, externalLoadBalancer, lab, networkNamespace } from "../../cluster/lab.ts";
import { metricsSection } from "../../runner/format_metric.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { print } from "../../runner/print.ts";
import type { RunnableTest, Suite } from "../../runner/suite.ts";
import { installCluster } from "../operations/running_cluster.ts";
import { readReport } from "./conformance_result.ts";

/** These are the tests that would notice a mistake of hakube. */
const standardTests = Deno.readTextFileSync(new URL("standard_tests.txt", import.meta.url)).trim()
  .split("\n");

/** Runs the conformance tests of Kubernetes. */
export const conformanceSuite: Suite = {
  name: "conformance",
  tests: [conformanceTest()],
  choose: (names, { all }) => {
    if (all || names.includes("all")) return conformanceTest();
    return conformanceTest(names.length > 0 ? names : standardTests);
  },
  section: metricsSection,
};

/** @param names undefined for all tests, which a release needs */
function conformanceTest(names?: readonly string[]): RunnableTest {
  return {
    id: names === undefined ? "all" : "some",
    what: `${names?.length ?? "all"} conformance tests`,
    build: ["--conformance"],
    attempt: (addMetric) => testConformance(names, addMetric),
  };
}

async function testConformance(
  names: readonly string[] | undefined,
  addMetric: AddMetric,
): Promise<void> {
  addMetric("Kubernetes", JSON.parse(await lab("versions")).kubernetesVersion);
  await using admin = await installCluster(undefined, externalLoadBalancer);
  const start = performance.now();
  const succeeded = await runTests(admin.directory, names);
  addMetric("duration", `${Math.ceil((performance.now() - start) / 60_000)} min`);
  const { passed, repeated, failed } = readReport(
    await Deno.readTextFile(`${admin.directory}/report.json`),
    names,
  );
  addMetric("failed tests", { failed: failed.length, of: passed.length + failed.length });
  addMetric("passed only after a retry", repeated.join("; ") || "none");
  // The report says why a first attempt has failed, and the logs say what the cluster did meanwhile.
  if (repeated.length > 0) await print(evidence.keep(["conformance:", ...repeated].join("\n")));
  assert.ok(failed.length === 0, `these tests failed:\n${failed.join("\n")}`);
  assert.ok(succeeded, "the test program failed before or after the tests: see the output above");
}

/** Runs the tests in the lab's network. A test that fails is repeated once. */
async function runTests(directory: string, names?: readonly string[]): Promise<boolean> {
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
