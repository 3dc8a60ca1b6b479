import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { exitCodes } from "../../../src/errors.ts";
import { catalogueDirectory, provokeAll } from "./catalogue.ts";

const remedy = "If this change is intended, run `deno task generate errors` and review the diff.";

const { files, provoked } = await provokeAll();

Deno.test("every error message and exit code matches the catalogue", async (t) => {
  assert.deepEqual(await denoFiles.list(catalogueDirectory), [...files.keys()].sort(), remedy);
  for (const [name, text] of files) {
    await t.step(name, async () => {
      const written = await Deno.readTextFile(`${catalogueDirectory}/${name}`);
      assert.deepEqual(text.split("\n"), written.split("\n"), remedy);
    });
  }
});

Deno.test("the catalogue contains every kind of error that is thrown before a script runs", () => {
  const kinds = new Set(provoked.map(({ kind }) => kind));
  // These are results of a command, not errors.
  const results = ["script", "unfinished", "different"];
  assert.deepEqual(
    [...kinds].sort(),
    Object.keys(exitCodes).filter((it) => !results.includes(it)).sort(),
  );
});

Deno.test("error messages start in lower case, and do not end with a period", () => {
  // commander uses two sentences for invalid options.
  const lines = provoked.flatMap(({ text }) => text.match(/^error: (?!.*\boption ').*/gm) ?? []);
  const proper = /^error: (Kubernetes|Git|Helm|Ansible|Terraform)\b/;
  assert.deepEqual(
    lines.filter((line) => /^error: \p{Lu}[\p{Ll}\s]|\.$/u.test(line) && !proper.test(line)),
    [],
  );
});

Deno.test("every error has a hint, except for interruptions", () => {
  // commander's messages, and most problems in a definition, do not need a hint.
  const withoutHint = provoked.filter(({ text, kind }) =>
    !["interrupted", "definition"].includes(kind) && !text.includes("\n  hint: ") &&
    !/^error: (option '|unknown |missing )/.test(text)
  );
  assert.deepEqual(withoutHint.map(({ text }) => text), []);
});

Deno.test("every error message is one sentence on one line", () => {
  for (const { text, kind, code } of provoked) {
    if (kind === "definition") continue;
    assert.notEqual(kind, "bug", text);
    assert.equal(code, exitCodes[kind as keyof typeof exitCodes], text);
    assert.match(text, /(^|\n)error: [^\n]+\n/, text);
    assert.doesNotMatch(text, /\n +at |undefined|\[object|NaN/, text);
    const [message = ""] = /error: ([^\n]+)/.exec(text) ?? [];
    // commander uses two sentences for invalid options.
    if (!/\boption '/.test(message)) assert.doesNotMatch(message, /\.$/, text);
  }
});
