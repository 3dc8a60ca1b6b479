import assert from "node:assert/strict";
import {
  verifyChecks,
  VerifyFindings,
  type VerifyReport,
} from "../../../operations/verify/verify_report.ts";
import { verifyText } from "./run_verify.ts";

/** All checks passed, and then these messages were reported. */
function createReport(
  masters: number,
  ...messages: readonly (readonly [string, string])[]
): VerifyReport {
  const findings = new VerifyFindings();
  for (const check of Object.keys(verifyChecks)) findings.add(check, "ok");
  for (const [name, value] of messages) findings.add(name, value);
  return findings.report({ clusterName: "lab", masters, node: "m0" });
}

Deno.test("verifyText() prints one line per check, and the result", () => {
  const text = String(verifyText(createReport(3, ["members detail", "3 members"])));
  const lines = text.trimEnd().split("\n");
  assert.equal(lines.length, Object.keys(verifyChecks).length + 1);
  assert.match(lines[1] ?? "", /^ok {2}the masters are the etcd members +3 members$/);
  assert.equal(lines.at(-1), "lab: passed, highly available");
});

Deno.test("verifyText() says that a cluster with one master is not highly available", () => {
  assert.match(String(verifyText(createReport(1))), /\nlab: passed, but not highly available\n$/);
});

Deno.test("verifyText() removes control characters from a node's messages", () => {
  const text = String(verifyText(createReport(3, ["pods problem", "w1 runs\u001b[2J no pod"])));
  assert.match(text, /\nproblem: w1 runs no pod \[pods\]\nlab: failed\n$/);
});
