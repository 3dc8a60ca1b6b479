/** Names of tests by result. */
export interface ConformanceResult {
  readonly passed: readonly string[];
  /** The tests that passed only when they were repeated. */
  readonly repeated: readonly string[];
  /** Includes tests that did not run. */
  readonly failed: readonly string[];
}

/** The fields of Ginkgo's report that we use. */
type Report = readonly {
  readonly SpecReports:
    | readonly {
      readonly ContainerHierarchyTexts: readonly string[] | null;
      readonly LeafNodeText: string;
      readonly State: string;
      readonly NumAttempts: number;
    }[]
    | null;
}[];

/**
 * Reads Ginkgo's JSON report.
 * @param names the tests that should have run; undefined: all conformance tests
 * @throws Error if the report has no conformance test, for example because the test program could not start
 */
export function readReport(text: string, names?: readonly string[]): ConformanceResult {
  const report: Report = JSON.parse(text);
  const tests = new Map(
    report.flatMap(({ SpecReports }) => SpecReports ?? []).map((test) => [
      [...test.ContainerHierarchyTexts ?? [], test.LeafNodeText].join(" "),
      test,
    ]),
  );
  const expected = names ?? [...tests.keys()].filter((name) => name.includes("[Conformance]"));
  if (expected.length === 0) throw new Error("no conformance test has run: see the output above");
  const passed = expected.filter((name) => tests.get(name)?.State === "passed");
  return {
    passed,
    repeated: passed.filter((name) => (tests.get(name)?.NumAttempts ?? 0) > 1),
    failed: expected.filter((name) => !passed.includes(name)),
  };
}
