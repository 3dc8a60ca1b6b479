import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { exitCodes } from "../../../src/errors.ts";
import { repositoryFiles, repositoryRoot } from "../../../scripts/repository_files.ts";
import { catalogueDirectory, provokeAll } from "./catalogue.ts";
import { errorClasses, errorPlaces } from "./error_places.ts";
import { unprovoked } from "./unprovoked.ts";

const remedy = "If this change is intended, run `deno task errors` and review the diff.";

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

const sources = (await repositoryFiles())
  .filter(({ path }) => /^src\/.*(?<!_test)\.ts$/.test(path));
const classes = errorClasses(sources);
const places = sources.flatMap((source) => errorPlaces(source, classes));

/** Returns a message, and its part after each colon, because some errors contain the message of another one. */
function endings(message: string): string[] {
  return [message, ...[...message.matchAll(/: /g)].map(({ index }) => message.slice(index + 2))];
}

Deno.test("the catalogue contains every error in the source code, except for the explained ones", () => {
  const messages = provoked.flatMap(({ text }) =>
    [...text.matchAll(/^error: (.*(?:\n {2}(?!hint: ).*)*)$/gm)].flatMap(([, message = ""]) =>
      endings(message)
    )
  );
  // The problems in a definition have their own tests.
  const missing = places.filter(({ name, messages: patterns }) =>
    name !== "DefinitionError" &&
    (patterns === undefined || !patterns.every((one) => messages.some((text) => one.test(text))))
  );
  const counts = [...Map.groupBy(missing, ({ path }) => path)].map(([path, found]) =>
    [path, found.length] as const
  );
  const excused = Object.entries(unprovoked).map(([path, [count]]) => [path, count] as const);
  const shown = missing.map(({ path, line }) => `${path}:${line}`).join("\n");
  assert.deepEqual(Object.fromEntries(counts), Object.fromEntries(excused), shown);
});

Deno.test("the tests for errors outside the catalogue exist", async () => {
  for (const [, reason] of Object.values(unprovoked)) {
    const [path] = /\b(src|tests)\/\S+\.ts$/.exec(reason) ?? [];
    if (path !== undefined) assert.ok(await denoFiles.stat(`${repositoryRoot}${path}`), path);
  }
});

Deno.test("every error class is used", () => {
  const made = new Set(places.map(({ name }) => name));
  assert.deepEqual([...made].sort(), classes.toSorted());
});

Deno.test("error messages start in lower case, and do not end with a period", () => {
  const beginnings = places.flatMap(({ path, line, beginnings }) =>
    beginnings.map((text) => ({ place: `${path}:${line}`, text }))
  );
  const wrong = beginnings.filter(({ text }) =>
    /^\p{Lu}[\p{Ll}\s]/u.test(text) || text.endsWith(".")
  );
  assert.deepEqual(wrong, []);
});

Deno.test("every error has a hint, except for interruptions", () => {
  // commander's messages, and most problems in a definition, do not need a hint.
  const withoutHint = provoked.filter(({ text, kind }) =>
    !["interrupted", "definition"].includes(kind) && !text.includes("\n  hint: ") &&
    !/^error: (option '|unknown |missing )/.test(text)
  );
  assert.deepEqual(withoutHint.map(({ text }) => text), []);
});

Deno.test("errorPlaces() finds messages in variables, conditions and concatenated strings", () => {
  const text = `
    class OwnError extends UsageError {}
    const message = \`the node \${name} is away\`;
    throw new OwnError(message);
    throw new ConnectionError("lost", away ? "it is away now" : "it is not " + "there now");
    throw new UsageError(problem);
    throw new RangeError("no error of hakube's");`;
  const [own, either, unknown, ...more] = errorPlaces(
    { path: "src/x.ts", text },
    errorClasses([{ path: "src/errors.ts", text: "class UsageError extends HakubeError {}" }, {
      path: "src/x.ts",
      text: `class ConnectionError extends HakubeError {}${text}`,
    }]),
  );
  assert.deepEqual(more, []);
  assert.deepEqual(own?.messages?.map((one) => one.test("the node w0 is away")), [true]);
  assert.deepEqual(either?.beginnings, ["it is away now", "it is not there now"]);
  assert.deepEqual([unknown?.name, unknown?.messages], ["UsageError", undefined]);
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
