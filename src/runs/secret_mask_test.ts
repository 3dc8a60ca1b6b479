import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createSecretMask, SecretMask } from "./secret_mask.ts";

const keyLines = [
  "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg",
  "7sMey6LRJoRUilWzo/HAU5RNiMUZ",
];
const key = `-----BEGIN PRIVATE KEY-----\n${keyLines.join("\n")}\n-----END PRIVATE KEY-----\n`;
const password = "abcdef.0123456789abcdef";
const mask = new SecretMask([key, password]);

Deno.test("SecretMask.hide() hides every occurrence of a secret", () => {
  assert.equal(
    mask.hide(`--password ${password} (${password})`),
    "--password [secret] ([secret])",
  );
});

Deno.test("SecretMask.hide() hides each line of a key, but not its PEM header", () => {
  assert.equal(
    mask.hide(key),
    "-----BEGIN PRIVATE KEY-----\n[secret]\n[secret]\n-----END PRIVATE KEY-----\n",
  );
  assert.equal(mask.hide(JSON.stringify(keyLines.join("\n"))), '"[secret]\\n[secret]"');
  assert.equal(mask.hide(keyLines.join("")), "[secret][secret]");
});

Deno.test("SecretMask.hide() hides the base64 of a secret, whatever follows it", () => {
  for (const after of ["", "\n", "more"]) {
    const encoded = Buffer.from(`${password}${after}`).toString("base64");
    assert.match(mask.hide(`data: ${encoded}`), /^data: \[secret\].{0,10}$/);
  }
});

Deno.test("SecretMask.hide() hides base64 that is wrapped into lines", () => {
  const encoded = Buffer.from(key).toString("base64");
  const lines = encoded.match(/.{1,76}/g) ?? [];
  assert.ok(lines.length > 1);
  for (const line of lines.slice(0, -1)) assert.equal(mask.hide(line), "[secret]");
  assert.ok(!mask.hide(lines.at(-1) ?? "").includes(lines.at(-1)?.slice(0, -4) ?? ""));
});

Deno.test("SecretMask.hide() leaves other text unchanged", () => {
  const text = "abcdef.0123456789abcde [etcd] PRIVATE KEY abcdef";
  assert.equal(mask.hide(text), text);
});

Deno.test("SecretMask.hide() does not treat a secret as a regular expression", () => {
  const odd = new SecretMask(["a+b(c[d.e*f$g^h|i?j"]);
  assert.equal(odd.hide("x a+b(c[d.e*f$g^h|i?j x"), "x [secret] x");
  assert.equal(odd.hide("aab(c[d.e*f$g^h|i?j"), "aab(c[d.e*f$g^h|i?j");
});

Deno.test("SecretMask.hide() hides the longer of two secrets with the same start", () => {
  const both = new SecretMask(["0123456789abcdef", "0123456789abcdef-and-more"]);
  assert.equal(both.hide("0123456789abcdef-and-more"), "[secret]");
});

Deno.test("SecretMask.hide() ignores short secrets", () => {
  assert.equal(new SecretMask([]).hide("text"), "text");
  assert.equal(new SecretMask(["", "kind: Config\n"]).hide("kind: Config"), "kind: Config");
});

Deno.test("SecretMask.hide() hides a key in a document, but not the names in it", () => {
  const value = "k7sMey6LRJoRUilWzo/HAU5RNiMUZx0f1Hn4mJb2c9Q=";
  const text = `apiVersion: apiserver.config.k8s.io/v1\n  - secret: ${value}\n`;
  const document = new SecretMask([text]);
  assert.equal(document.hide(`key=${value};`), "key=[secret];");
  assert.equal(document.hide("apiserver.config.k8s.io/v1"), "apiserver.config.k8s.io/v1");
});

Deno.test("createSecretMask() hides a password in an HTTP basic authorization header", () => {
  const credentials = new Map([["login", { user: "mirror", password: "correct-horse" }]]);
  const both = createSecretMask(new Map(), { credentials });
  for (const user of ["m", "mi", "mir", "mirror"]) {
    const basic = Buffer.from(`${user}:correct-horse`).toString("base64");
    const hidden = both.hide(`> Authorization: Basic ${basic}`);
    const rest = /^> Authorization: Basic ([A-Za-z0-9+/]*)\[secret\]([A-Za-z0-9+/=]*)$/.exec(
      hidden,
    );
    assert.ok(rest !== null, hidden);
    assert.ok((rest[2] ?? "").length <= 3, hidden);
  }
});

Deno.test("SecretMask.hide() hides a secret that is one very long line", () => {
  const long = Array.from({ length: 3000 }, (_, index) => `${index}`).join("+");
  const hidden = new SecretMask([long]).hide(`<${long}>`);
  assert.match(hidden, /^<(\[secret\])+>$/);
});

Deno.test("SecretMask hides a password with the escapes of Go's JSON, also inside a quoted object", () => {
  const mask = new SecretMask([], ['this&"that']);
  assert.equal(
    mask.hide(String.raw`a this\u0026\"that b this\\u0026\\\"that`),
    "a [secret] b [secret]",
  );
});

Deno.test("createSecretMask() hides a cloud's password in one line of JSON, and before a comment", () => {
  for (
    const text of [
      '{"location":"westeurope","aadClientSecret":"horse-1234"}',
      "region: westeurope\nauth:\n  password: horse-1234 # old\n",
      '[Global]\nregion = westeurope\npassword = "horse-1234" ; old\n',
      "[Global]\npassword = horse-1234 # old\n",
    ]
  ) {
    const cloudConfig = Buffer.from(text);
    const ofFile = createSecretMask(new Map(), { credentials: new Map(), cloudConfig });
    assert.equal(ofFile.hide("westeurope: horse-1234"), "westeurope: [secret]", text);
  }
});

Deno.test("createSecretMask() hides the values of a secret file as Helm and kubectl read them", () => {
  for (
    const text of [
      'db:\n  users: [\n"ann"]\n  password: horse-1234\n',
      "user: ann\u0085password: horse-1234\n",
      `{ apiVersion: v1, kind: Secret, data: { a: ${btoa("horse-1234")} } }`,
    ]
  ) {
    const addonFiles = new Map([["web", Buffer.from(text)]]);
    const ofFile = createSecretMask(new Map(), { credentials: new Map(), addonFiles });
    assert.equal(ofFile.hide("bad horse-1234"), "bad [secret]", text);
  }
});
