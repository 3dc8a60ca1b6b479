import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parseKeyText } from "../../../src/adapters/ssh2/key_file.ts";
import { createEd25519KeyFile } from "../../../src/assets/openssh_key.ts";
import { RunOutputParser } from "../../../src/runs/follow_run.ts";
import { SecretMask } from "../../../src/runs/secret_mask.ts";
import { LoginPasswords, PasswordStore } from "../../../src/ssh/login_passwords.ts";

const secret = "correct-horse-battery-staple";
const seed = Buffer.alloc(32, "seed of an SSH key");

/** All objects that keep secrets while hakube runs. */
function holders(): Record<string, unknown> {
  const prompter = {
    interactive: true,
    confirm: () => Promise.resolve(false),
    text: () => Promise.resolve(secret),
    secret: () => Promise.resolve(secret),
    choose: () => Promise.reject(new Error("unexpected question")),
  };
  const passwords = new PasswordStore({ given: secret, ask: undefined, name: "sudo password" });
  const mask = new SecretMask([secret], [secret]);
  return {
    passwords,
    attempts: passwords.attempts("ann", "m0", secret),
    login: new LoginPasswords({ prompter, login: secret, sudo: secret }),
    mask,
    parser: new RunOutputParser(mask),
    key: parseKeyText(createEd25519KeyFile(seed, "hakube"), "login"),
  };
}

Deno.test("objects with secrets do not show them when they are printed", async () => {
  const { attempts } = holders() as { readonly attempts: { next(): Promise<unknown> } };
  assert.equal(await attempts.next(), secret);
  for (const [name, holder] of Object.entries({ ...holders(), attempts })) {
    const shown = [
      Deno.inspect(holder, { depth: 20, showHidden: true, getters: true }),
      JSON.stringify(holder) ?? "",
      String(holder),
    ].join("\n");
    const isShown = [secret, seed.toString("base64"), seed.toString("hex")].filter((text) =>
      shown.includes(text)
    );
    assert.deepEqual(isShown, [], name);
  }
});
