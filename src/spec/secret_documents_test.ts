import assert from "node:assert/strict";
import { parse } from "yaml";
import { encryptionConfig } from "./secret_documents.ts";

Deno.test("encryptionConfig() encrypts Secrets with secretbox and reads unencrypted ones", () => {
  const keys = [{ name: "key1", secret: "a2V5" }];
  const [{ resources, providers }] = parse(encryptionConfig(keys, true)).resources;
  assert.deepEqual(resources, ["secrets"]);
  // The API server writes with the first provider.
  assert.deepEqual(providers, [
    { secretbox: { keys: [{ name: "key1", secret: "a2V5" }] } },
    { identity: {} },
  ]);
  const [{ providers: readOnly }] = parse(encryptionConfig(keys, false)).resources;
  assert.deepEqual(readOnly, providers.toReversed());
});
