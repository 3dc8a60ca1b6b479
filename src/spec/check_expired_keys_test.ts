import assert from "node:assert/strict";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { repositoryKeys } from "../catalog/repositories.ts";

Deno.test("checkExpiredKeys() warns about a fingerprint that no repository has", () => {
  const [own, typo] = ["A".repeat(40), "B".repeat(40)];
  const text = JSON.stringify({
    masters: ["10.20.0.10", "10.20.0.11", "10.20.0.12"],
    mirrors: { containerdPackages: { url: "https://mirror.example", keyFingerprint: own } },
    acceptExpiredKeys: [repositoryKeys.kubernetes.toLowerCase(), own, typo],
  });
  const found = textProblems(text).filter(({ rule }) => rule === "unknown-signing-key");
  assert.deepEqual(found.map(({ severity, path }) => [severity, path]), [
    ["warning", "/acceptExpiredKeys/2"],
  ]);
});
