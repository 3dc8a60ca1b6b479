import assert from "node:assert/strict";
import { parseDemoOptions } from "./demo_options.ts";

Deno.test("parseDemoOptions() applies defaults, and accepts every option", () => {
  const defaults = {
    masters: 3,
    workers: 2,
    fromSource: false,
    prebuilt: false,
    onlyPublic: false,
    yes: false,
  };
  assert.deepEqual(parseDemoOptions([], false), defaults);
  assert.deepEqual(
    parseDemoOptions(["--masters", "1", "--workers=0", "--from-source", "-y"], false),
    { masters: 1, workers: 0, fromSource: true, prebuilt: false, onlyPublic: false, yes: true },
  );
});

Deno.test("parseDemoOptions() assumes --yes in CI", () => {
  assert.equal(parseDemoOptions([], true).yes, true);
});

Deno.test("parseDemoOptions() rejects invalid options", () => {
  assert.throws(() => parseDemoOptions(["--masters", "2"], false), /use 1 or 3/);
  assert.throws(() => parseDemoOptions(["--masters", "x"], false), /from 1 to 9, not "x"/);
  assert.throws(() => parseDemoOptions(["--workers", "-1"], false));
  assert.throws(() => parseDemoOptions(["--fast"], false), /--fast/);
});

Deno.test("parseDemoOptions() accepts only one source of packages", () => {
  assert.equal(parseDemoOptions(["--public"], false).onlyPublic, true);
  assert.throws(
    () => parseDemoOptions(["--prebuilt", "--from-source"], false),
    /either --prebuilt or/,
  );
  assert.throws(() => parseDemoOptions(["--public", "--from-source"], false), /either --public or/);
});
