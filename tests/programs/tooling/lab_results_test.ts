import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { hakubeVersion } from "../../../src/version.ts";
import { codeChecksum } from "../../lab/runner/code_checksum.ts";
import { readResults, writeResults } from "../../lab/runner/lab_results.ts";
import { publishedResults, resultsOfRelease } from "../../lab/runner/release_results.ts";
import { commandsOf, notPassed, suites } from "../../lab/runner/suites.ts";
import { runProgram } from "../../support/run_program.ts";
import { temporaryDirectory } from "../../support/temporary_directory.ts";

const run = {
  version: hakubeVersion,
  code: await codeChecksum(),
  endedAt: "2030-01-01T00:00:00.000Z",
  ok: true,
  seconds: 1,
  metrics: {},
};
const passes = suites.flatMap(({ name, tests }) =>
  tests.map(({ id }) => ({ ...run, suite: name, id }))
);
const soak = { ...run, suite: "soak", id: "all" };
const others = passes.filter(({ suite }) => suite !== "soak");

const lab = (results: string, ...words: string[]) =>
  runProgram([Deno.execPath(), "task", "--quiet", "lab", ...words], {
    env: { HAKUBE_LAB_RESULTS: results },
  });

Deno.test("each test in the lab has its own name", () => {
  assert.equal(new Set(commandsOf(suites)).size, passes.length);
});

Deno.test("a run in the lab continues on another computer", async () => {
  await using directory = await temporaryDirectory();
  const at = (name: string) => `${directory.path}/${name}`;
  writeResults(at("first"), others);
  // These failures are newer than the committed results, which `resume` also reads.
  const failures = passes.map((one) => ({
    ...one,
    ok: false,
    endedAt: "2029-01-01T00:00:00.000Z",
  }));
  writeResults(at("second"), [
    ...failures,
    { ...soak, code: "before a fix" },
    ...others.slice(0, 3),
  ]);
  await lab(at("first"), "export", at("file"));
  await lab(at("second"), "import", at("file"));
  assert.equal((await lab(at("second"), "prove", "--list")).stdout, "soak all\n");
  assert.deepEqual(await lab(at("second"), "resume", "--list"), {
    code: 0,
    stdout: "",
    stderr: "",
  });

  await Deno.writeTextFile(at("file"), "something else\n");
  assert.match((await lab(at("second"), "import", at("file"))).stderr, /^error: line 1 of /);
  assert.equal(readResults(at("second")).length, failures.length + passes.length);
});

Deno.test("a fresh clone resumes after the committed results", async () => {
  await using directory = await temporaryDirectory();
  const own = `${directory.path}/results`;
  const listed = async () =>
    (await lab(own, "resume", "--list")).stdout.split("\n").filter(Boolean);
  assert.deepEqual(
    await listed(),
    commandsOf(notPassed(resultsOfRelease(publishedResults), run.code)),
  );

  writeResults(own, [{ ...soak, ok: false }]);
  assert.ok((await listed()).includes("soak all"));
});

Deno.test("a result that two files have counts once", async () => {
  await using directory = await temporaryDirectory();
  const [first, second] = [`${directory.path}/first`, `${directory.path}/second`];
  const earlier = { ...soak, ok: false, endedAt: "2029-01-01T00:00:00.000Z" };
  writeResults(first, [soak]);
  writeResults(second, [earlier, soak]);
  assert.deepEqual(resultsOfRelease(first, second), [earlier, soak]);
});

Deno.test("a release needs a last run of each test that has passed with its version", async () => {
  await using directory = await temporaryDirectory();
  const file = `${directory.path}/results`;
  const failure = { ...soak, ok: false, endedAt: "2030-01-02T00:00:00.000Z" };
  for (
    const [more, code] of [[[soak], 0], [[failure, soak], 1], [
      [{ ...soak, version: "0.0.1" }],
      1,
    ]] as const
  ) {
    writeResults(file, [...others, ...more]);
    assert.equal((await lab(file, "check", file)).code, code);
  }
});

Deno.test("only the three masters on cgroup v2 have to pass again after a fix", () => {
  assert.deepEqual(commandsOf(notPassed(passes, "after a fix")), ["virtual-machines debian-13"]);
});

Deno.test("the links of the generated tables lead to files", () => {
  const page = new URL("../../../docs/development/lab-results.md", import.meta.url);
  const tables = suites.map(({ section }) => section([])).join("\n");
  const links = [...tables.matchAll(/\]\((\.\.\/[^)#]+)/g)].map(([, target]) => target ?? "");
  assert.ok(links.length > 0);
  assert.deepEqual(links.filter((target) => !existsSync(new URL(target, page))), []);
});
