import assert from "node:assert/strict";
import { setValues } from "./set_values.ts";

const path = ["a", "sha256"];

Deno.test("setValues() keeps comments, quotes and line ends", () => {
  const cases = [
    ["a:\n  v: 1 # one\n  # later\nb: 2", "a:\n  v: 1 # one\n  sha256: ab\n  # later\nb: 2"],
    ["\ufeffa:\r\n    v: 1", "\ufeffa:\r\n    v: 1\r\n    sha256: ab\r\n"],
    ["a:\n  v: |\n    text\n\nb: 2", "a:\n  v: |\n    text\n  sha256: ab\n\nb: 2"],
    ["b: &b [1, 2]\na:\n  v: *b\nc: 3", "b: &b [1, 2]\na:\n  v: *b\n  sha256: ab\nc: 3"],
    ["a: { v: 1 } # one", 'a: { v: 1, sha256: "ab" } # one'],
    ["a:\n  sha256: # later\n", 'a:\n  sha256: "ab" # later\n'],
    ["a:\n  sha256: 'old' # one", "a:\n  sha256: 'ab' # one"],
    ["a:\n  sha256: >-\n    old\nb: 2", "a:\n  sha256: ab\nb: 2"],
    ['{"a": {\n\t"v": 1 // one\n}}', '{"a": {\n\t"v": 1, // one\n\t"sha256": "ab"\n}}'],
    ['\ufeff{"a": {"sha256": null}}', '\ufeff{"a": {"sha256": "ab"}}'],
  ] as const;
  for (const [before, after] of cases) {
    assert.equal(setValues(before, "-", [{ path, value: "ab" }]), after);
  }
});

Deno.test("setValues() quotes a checksum that looks like a number", () => {
  assert.equal(
    setValues("a: { sha256: x }", "-", [{ path, value: "12e3" }]),
    'a: { sha256: "12e3" }',
  );
});

Deno.test("setValues() refuses to change a value that an alias shares", () => {
  assert.equal(setValues("a: &a { sha256: x }\nb: *a", "-", [{ path, value: "ab" }]), undefined);
});
