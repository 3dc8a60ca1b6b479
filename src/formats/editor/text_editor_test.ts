import { deepEqual } from "node:assert/strict";
import { parseDocument, stringify } from "yaml";
import { type TextEdit, TextEditor, type ValueStyle } from "./text_editor.ts";
import { writtenJson, writtenYaml } from "./written_value.ts";

const style: ValueStyle = {
  yaml: (value) => stringify(value),
  json: (value) => JSON.stringify(value),
};

/** Edits JSON if the text starts with a brace, else YAML. */
function edited(text: string, edit: (editor: TextEditor) => TextEdit[]): string {
  const root = text.startsWith("{")
    ? writtenJson(text)
    : writtenYaml(text, parseDocument(text).contents);
  const editor = new TextEditor(text, root, style);
  return editor.apply(edit(editor));
}

const removals: readonly (readonly [string, string])[] = [
  ['{"x": 1}', "{}"],
  ['{"x": 1, "b": 2}', '{"b": 2}'],
  ['{"a": 1, "x": 2}', '{"a": 1}'],
  ['{"a": 1, "x": 2, "b": 3}', '{"a": 1, "b": 3}'],
  ['{\n  "a": 1,\n  "x": 2,\n  "b": 3\n}', '{\n  "a": 1,\n  "b": 3\n}'],
  ['{\n  "a": 1,\n  "x": 2\n}', '{\n  "a": 1\n}'],
  ['{\n  "a": 1,\n  "x": 2,\n}', '{\n  "a": 1,\n}'],
  ['{\r\n  "a": 1,\r\n  "x": 2\r\n}', '{\r\n  "a": 1\r\n}'],
  // Only the comments of the property are removed.
  [
    '{\n  "a": 1, // a\n  // x\n  /* x, too */\n  "x": 2, // x\n  // b\n  "b": 3\n}',
    '{\n  "a": 1, // a\n  // b\n  "b": 3\n}',
  ],
  ['{\n  // all\n\n  // x\n  "x": 2,\n  "b": 3\n}', '{\n  // all\n\n  "b": 3\n}'],
  ['{\n  /* a\n  // b */\n  "x": 2,\n  "b": 3\n}', '{\n  "b": 3\n}'],
  ['{\n  "a": 1, // , a\n  "x": 2 // x\n}', '{\n  "a": 1 // , a\n}'],
  ['{ "a": 1, "x": 2,\n  "b": 3 }', '{ "a": 1,\n  "b": 3 }'],
  ['{\n  "x": 1, /* b */ "b": 2\n}', '{\n  /* b */ "b": 2\n}'],
  ['{ // all\n  "x": 1\n}', "{ // all\n}"],
];

Deno.test("TextEditor.remove() removes a key with its comments, and nothing else", () => {
  for (const [text, expected] of removals) {
    deepEqual(edited(text, (editor) => editor.remove(["x"])), expected, text);
  }
});

Deno.test("TextEditor.insert() keeps the layout, and each comment in its line", () => {
  const cases = [
    ['{"x": 1, "b": 2}', '{"x": 2, "y": 3, "b": 2}'],
    ['{\n\t"x" : 1 // x\n}', '{\n\t"x" : 2, // x\n\t"y": 3\n}'],
    ['{\n "x": 1, // x\n "b": 2\n}', '{\n "x": 2, // x\n "y": 3,\n "b": 2\n}'],
    ['{\r\n  "x": 1\r\n}', '{\r\n  "x": 2,\r\n  "y": 3\r\n}'],
    ["&a x: 1 # x\n# b\nb: 2\n", "&a x: 2 # x\ny: 3\n# b\nb: 2\n"],
  ] as const;
  const add = (editor: TextEditor) => [...editor.set(["x"], 2), ...editor.insert([], { y: 3 }, 1)];
  for (const [text, expected] of cases) deepEqual(edited(text, add), expected);
});

Deno.test("TextEditor.set() does not follow or replace an alias on its way", () => {
  const text = "a: &a { x: 1 }\nb: *a\n";
  for (const key of ["x", "y"]) {
    deepEqual(edited(text, (editor) => editor.set(["b", key], 2)), text);
  }
});
