import assert from "node:assert/strict";
import { verifyChecks, VerifyFindings } from "./verify_report.ts";

const names = Object.keys(verifyChecks);
const cluster = { clusterName: "lab", masters: 3, node: "m0" };

function allPassed(): VerifyFindings {
  const findings = new VerifyFindings();
  for (const name of names) findings.add(name, "ok");
  return findings;
}

Deno.test("VerifyFindings reports high availability if all checks passed", () => {
  const report = allPassed().report(cluster);
  assert.deepEqual([report.passed, report.highlyAvailable], [true, true]);
});

Deno.test("VerifyFindings does not report high availability with one or two masters", () => {
  for (const masters of [1, 2]) {
    const report = allPassed().report({ ...cluster, masters });
    assert.deepEqual([report.passed, report.highlyAvailable], [true, false]);
  }
});

Deno.test("VerifyFindings does not pass if a check is missing", () => {
  for (const missing of names) {
    const findings = new VerifyFindings();
    for (const name of names.filter((name) => name !== missing)) findings.add(name, "ok");
    const report = findings.report(cluster);
    assert.equal(report.passed, false, missing);
    assert.equal(report.checks.find(({ check }) => check === missing)?.result, "skipped");
  }
  assert.equal(allPassed().report(cluster).checks.length, names.length);
});

Deno.test("VerifyFindings fails a check with problems, even if the node reports ok", () => {
  const findings = allPassed();
  findings.add("pods problem", "w1 runs no pod");
  findings.add("pods problem", "w1 runs no pod");
  findings.add("pods detail", "4 of 5 nodes run one");
  const report = findings.report(cluster);
  assert.equal(report.highlyAvailable, false);
  assert.deepEqual(report.checks.find(({ check }) => check === "pods"), {
    check: "pods",
    result: "failed",
    problems: ["w1 runs no pod"],
    details: ["4 of 5 nodes run one"],
  });
});
