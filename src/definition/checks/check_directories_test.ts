import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

Deno.test("checkDirectories() rejects overlapping directories", () => {
  const collision = (key: string) => [`colliding-directories /${key}`];
  deepEqual(brokenRules({ scriptsDir: "pki" }), collision("scriptsDir"));
  deepEqual(brokenRules({ scriptsDir: "pki/etcd" }), collision("scriptsDir"));
  deepEqual(brokenRules({ scriptsDir: "pki/etcd/scripts" }), collision("scriptsDir"));
  deepEqual(brokenRules({ scriptsDir: "PKI/Etcd/" }), collision("scriptsDir"));
  deepEqual(brokenRules({ scriptsDir: "pki/etcd2" }), []);
});

Deno.test("checkDirectories() rejects hakube's own paths", () => {
  const own = [
    "pki/kubernetes",
    "pki/kubernetes/x",
    "known_hosts/a",
    "./manifest.json",
  ];
  for (const etcdPKIDir of own) {
    deepEqual(brokenRules({ etcdPKIDir }), ["colliding-directories /etcdPKIDir"], etcdPKIDir);
  }
});

Deno.test("checkDirectories() reports the written key, not a default", () => {
  deepEqual(brokenRules({ sshKeysDir: undefined, etcdPKIDir: "pki/ssh" }), [
    "colliding-directories /etcdPKIDir",
  ]);
});
