import assert from "node:assert/strict";
import type { CopyUse } from "./copies.ts";
import { findSecret } from "./secret_patterns.ts";

const pod = (variable: string, metadata = "{ name: a }") =>
  `{ apiVersion: v1, kind: Pod, metadata: ${metadata}, spec: { containers: [{ env: [${variable}] }] } }`;

const secrets: [CopyUse, string][] = [
  ["script", "export API_TOKEN=Hunter77abcdef"],
  ["script", "DB_PASSWORD='Hunter77abcdef' ./setup"],
  ["script", "git clone https://bob:Hunter77@git.example/a"],
  ["host", "password = /k3J+9sd8fjKLs="],
  ["host", 'curl -H "Authorization: Bearer Hunter77abcdef" https://x.example'],
  ["values", 'password: "/k3J+9sd8fjKLs="'],
  ["values", 'password: "$ecret123"'],
  ["values", "secretKey: Hunter26xabcdef"],
  ["values", 'extraArgs: ["--password=Hunter24x"]'],
  ["manifest", pod("{ name: DB_PASSWORD, value: Hunter99x }")],
];

const harmless: [CopyUse, string][] = [
  ["script", 'TOKEN=$(cat /run/token); PASSWORD="$1"; API_KEY=/etc/app/api.key'],
  ["script", 'echo "password: changed"; kubeadm token list; token=prefix-of-$name'],
  ["host", 'curl -H "Authorization: Bearer $TOKEN" https://x.example'],
  ["host", "password = /etc/app/password"],
  ["values", "password: /run/secrets/db"],
  ["values", 'password: "${DB_PASSWORD}"'],
  ["values", 'clientSecret: "$oidc.auth0.clientSecret"'],
  ["values", 'adminPassword: "$2a$10$abcdefghijklmnopqrstuv"'],
  ["values", 'extraArgs: ["--password=$(DB_PASSWORD)", "--password-file=/run/db"]'],
  ["manifest", pod("{ name: DB_PASSWORD, valueFrom: { secretKeyRef: { name: db, key: a } } }")],
  [
    "manifest",
    pod(
      "{ name: DB_PASSWORD, value: example }",
      '{ name: a, annotations: { hakube.internal/not-secret: "true" } }',
    ),
  ],
];

const find = ([use, text]: [CopyUse, string]) => findSecret({ name: "a", path: [], use, text });

Deno.test("findSecret() finds passwords, and does not repeat them", () => {
  assert.deepEqual(secrets.filter((row) => find(row) === undefined), []);
  for (const row of secrets) assert.doesNotMatch(find(row)?.what ?? "", /Hunter|k3J|ecret123/);
});

Deno.test("findSecret() accepts what only says where a secret is", () => {
  assert.deepEqual(harmless.filter(find), []);
});
