import assert from "node:assert/strict";
import { findSecretProblem } from "./secret_problem.ts";

const secret = "apiVersion: v1\nkind: Secret\nmetadata: { name: db }\nstringData: { a: MARKER }\n";

Deno.test("findSecretProblem() names the cause, and never the content", () => {
  const cases = [
    ["chart", "", /does not contain keys and values/],
    ["chart", "MARKER", /does not contain keys and values/],
    ["chart", "a: 1\n---\n- MARKER", /does not contain keys and values/],
    ["chart", "# login\na:\n  password: @MARKER", /line 3: text that starts with this character/],
    ["chart", "a: !MARKER", /line 1: put text that starts with "!" in quotes/],
    ["chart", "a: MARKER\ufffd", /is not UTF-8/],
    ["chart", "a: ENC[MARKER]\nsops: { version: 3 }", /still encrypted with SOPS/],
    ["manifest", `${secret}sops: { mac: x }`, /still encrypted with SOPS/],
    ["chart", "$ANSIBLE_VAULT;1.1;AES256\nMARKER", /still encrypted/],
    ["chart", "-----BEGIN AGE ENCRYPTED FILE-----\nMARKER", /still encrypted/],
    ["chart", secret, /has a Kubernetes object, but a chart needs values/],
    [
      "manifest",
      "password: MARKER",
      /line 1 that is not a Kubernetes object: it has no apiVersion/,
    ],
    ["manifest", secret + secret, /line 5: the object has this key twice/],
  ] as const;
  for (const [kind, text, expected] of cases) {
    const found = findSecretProblem({ kind, secretFile: "./s.yaml" }, text);
    assert.match(found?.message ?? "", expected, text);
    assert.doesNotMatch(JSON.stringify(found), /MARKER/);
  }
});

Deno.test("findSecretProblem() accepts what only looks encrypted, or like an object", () => {
  const cases = [
    ["chart", "sops: { enabled: true }"],
    ["chart", "sops: true"],
    ["chart", "kind: Deployment\napiVersion: apps/v1"],
    ["manifest", `${secret.replace("Secret", "SopsSecret")}sops: { mac: x }`],
    ["manifest", `---\n${secret}---\n`],
  ] as const;
  for (const [kind, text] of cases) {
    assert.equal(findSecretProblem({ kind, secretFile: "./s.yaml" }, text), undefined, text);
  }
});
