import { deepEqual } from "node:assert/strict";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

const recipient = "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g";
const s3 = { url: "https://s3.example.com/backups", credentialsFile: "./s3.login" };

Deno.test("checkSnapshots() accepts intervals of at least one hour", () => {
  const rules = (every: string) => brokenRules({ snapshots: { every, recipient, s3 } });
  deepEqual(rules("1h"), []);
  deepEqual(rules("59m"), ["duration-range /snapshots/every"]);
});

Deno.test("checkSnapshots() accepts the recipients of age, and refuses a typo in any place", async () => {
  const rules = (recipient: string) => brokenRules({ snapshots: { recipient, s3 } });
  for (let at = "age1".length; at < recipient.length; at++) {
    const valid = await identityToRecipient(await generateX25519Identity());
    deepEqual(rules(valid), [], valid);
    const typo = valid.slice(0, at) + (valid[at] === "q" ? "p" : "q") + valid.slice(at + 1);
    deepEqual(rules(typo), ["age-checksum /snapshots/recipient"], typo);
  }
});

Deno.test("checkSnapshots() checks the CA of S3", () => {
  const snapshots = { recipient, s3: { ...s3, ca: "./ca.pem" } };
  deepEqual(brokenRules({ snapshots }), ["ca-file /snapshots/s3/ca"]);
});

Deno.test("the definition must not contain the secret key of the recipient", () => {
  const secret = `AGE-SECRET-KEY-1${"Q".repeat(58)}`;
  deepEqual(brokenRules({ snapshots: { recipient: secret, s3 } }), [
    "age-recipient /snapshots/recipient",
  ]);
});
