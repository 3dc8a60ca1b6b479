// needs: gpg
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readSigningKeys } from "../../../src/preflight/signing_key.ts";
import { makeExpiringKey } from "./expiring_key.ts";

const read = (text: string) => readSigningKeys(Buffer.from(text));
const binary = (text: string) =>
  Buffer.from(text.split("\n\n")[1]?.split("\n=")[0] ?? "", "base64");

for (const algorithm of ["rsa2048", "ed25519"]) {
  Deno.test(`readSigningKeys() reads what gpg writes for ${algorithm}`, async () => {
    const { fingerprint, expired, extended, other } = await makeExpiringKey("", algorithm);
    const old = [{ fingerprint, expires: new Date("2024-12-01T12:00:00Z"), isRevoked: false }];
    assert.deepEqual(read(expired), old);
    assert.deepEqual(read(`\uFEFF${expired.replaceAll("\n", "\r\n")}`), old);
    assert.deepEqual(read(expired.replace("\n\n", "\nVersion: GnuPG v2\n\n")), old);
    assert.deepEqual(readSigningKeys(binary(expired)), old);
    assert.ok((read(extended)[0]?.expires ?? 0) > new Date());
    // A subkey is not listed.
    assert.deepEqual(read(other).map(({ expires }) => expires), [undefined]);
    assert.equal(read(expired + other).length, 2);
  });
}

Deno.test("readSigningKeys() never throws for a damaged key", async () => {
  const key = binary((await makeExpiringKey()).expired);
  assert.deepEqual(read("<html>Please log in</html>"), []);
  assert.deepEqual(readSigningKeys(key.subarray(0, -1)), []);
  for (const index of key.keys()) {
    for (const value of [0, 0x80, 0xff]) {
      assert.ok(readSigningKeys(key.with(index, value)).length <= 1);
    }
  }
});
