import assert from "node:assert/strict";
import { valueAt } from "../json_path.ts";
import { parseDefinition } from "../parse_definition.ts";
import { presetEntries, presetNames } from "../presets/presets.ts";
import { insertAddons, setValues } from "./edit_definition.ts";

const path = ["a", "sha256"];

Deno.test("setValues() keeps comments, quotes and line ends", () => {
  const cases = [
    ["a:\n  v: 1 # one\n  # later\nb: 2", "a:\n  v: 1 # one\n  sha256: ab\n  # later\nb: 2"],
    ["\ufeffa:\r\n    v: 1", "\ufeffa:\r\n    v: 1\r\n    sha256: ab"],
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

const entries = presetEntries(presetNames, ["10.0.0.8-10.0.0.9"]);
const own = { name: "own", manifest: "./own.yaml" };
const ownJson = JSON.stringify(own);

/** Each has a comment, and the key `last` after everything else. */
const texts = {
  yaml: [
    "# note\nlast:   1",
    "\ufefflast: 1\r\n# note\r\n",
    "---\n  last: 1 # note\n...\n",
    "addons:\n- name: own\n  manifest: ./own.yaml # note\nlast: 1\n",
    `addons:\n    - ${ownJson}\n\n# note\nlast: 1\n`,
    `  addons:\n    - name: own\n      manifest: ./own.yaml\n  # note\n  last: 1\n`,
    `last: 1 # note\naddons:\n  - ${ownJson}`,
    `addons: [${ownJson}] # note\nlast: 1\n`,
    "# note\naddons:\nlast: 1\n",
    "# note\n{ last: 1 }\n",
    "{ addons: [], last: 1 } # note",
    "addons: # note\n  # - name: old\n#   chart: ./old\nlast: 1\n",
    "last: 1\naddons: [] # note",
    "last: 1\r\naddons: null # note\r\n",
    "last: 1 # note\naddons:",
  ],
  json: [
    '\ufeff{ "last": 1 // note\n}',
    '{ "last": 1, /* note */ }',
    '{ "addons": [ /* note */ ], "last": 1 }',
    '{ "addons": null, "last": 1 } // note',
    `{\r\n"addons": [${ownJson}, // note\r\n], "last": 1 }`,
  ],
};

Deno.test("insertAddons() keeps the entries, the other keys and the comments in any layout", () => {
  for (const format of ["yaml", "json"] as const) {
    for (const text of texts[format]) {
      const old = text.includes("own") ? [own] : [];
      for (const position of new Set([0, old.length])) {
        const result = insertAddons(text, `a.${format}`, entries, position) ?? "";
        const { value, problems } = parseDefinition(result, "cluster", format);
        assert.deepEqual(problems, [], text);
        const expected = position === 0 ? [...entries, ...old] : [...old, ...entries];
        assert.equal(JSON.stringify(valueAt(value, ["addons"])), JSON.stringify(expected), text);
        assert.equal(valueAt(value, ["last"]), 1, text);
        assert.deepEqual(result.match(/note|#.*old/g), text.match(/note|#.*old/g), text);
        if (text.includes("\r")) assert.doesNotMatch(result, /[^\r]\n/);
      }
    }
  }
  assert.match(
    insertAddons("last:   'a'\n", "a.yaml", entries, 0) ?? "",
    /^last: {3}'a'\naddons:\n/,
  );
});

Deno.test("insertAddons() does not replace entries that are behind an alias", () => {
  for (const text of ["x-a: &a [OWN]\naddons: *a\n", "x-a: &a { addons: [OWN] }\n<<: *a\n"]) {
    assert.equal(insertAddons(text.replace("OWN", ownJson), "a.yaml", entries, 0), undefined);
  }
});
