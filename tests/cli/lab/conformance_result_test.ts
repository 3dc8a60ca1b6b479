import assert from "node:assert/strict";
import { readReport } from "../../lab/scenarios/conformance/conformance_result.ts";

function spec(name: string, State: string, NumAttempts = 1) {
  return { ContainerHierarchyTexts: ["[sig-x] Pods"], LeafNodeText: name, State, NumAttempts };
}

const report = JSON.stringify([{
  SpecReports: [
    { ContainerHierarchyTexts: null, LeafNodeText: "", State: "passed", NumAttempts: 1 },
    spec("run [Conformance]", "passed"),
    spec("wait [Conformance]", "passed", 2),
    spec("exec [Conformance]", "skipped", 0),
    spec("other", "failed"),
  ],
}]);

Deno.test("readReport() counts each test that did not pass as failed", () => {
  const [run, wait, exec] = ["run", "wait", "exec"].map((name) =>
    `[sig-x] Pods ${name} [Conformance]`
  );
  assert.deepEqual(readReport(report), { passed: [run, wait], repeated: [wait], failed: [exec] });
  const names = [run ?? "", "a test with a new name"];
  assert.deepEqual(readReport(report, names), {
    passed: [run],
    repeated: [],
    failed: ["a test with a new name"],
  });
});

Deno.test("readReport() refuses a report without tests", () => {
  assert.throws(() => readReport('[{"SpecReports":null}]'), /no conformance test has run/);
});
