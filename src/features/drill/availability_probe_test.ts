import assert from "node:assert/strict";
import { parseProbeLine } from "./availability_probe.ts";

Deno.test("parseProbeLine() parses writes and the last message", () => {
  const write = { id: 1, at: 1764288000.5, seconds: 0.034, status: 201 };
  assert.deepEqual(parseProbeLine(JSON.stringify(write)), write);
  assert.deepEqual(parseProbeLine('{"end":true,"there":[1,2]}'), { end: true, there: [1, 2] });
  assert.deepEqual(parseProbeLine('{"end":true,"there":[]}'), { end: true, there: [] });
});

Deno.test("parseProbeLine() returns undefined for invalid lines", () => {
  const invalid = [
    "",
    "{",
    "null",
    "[]",
    '{"end":true}',
    '{"id":-1,"at":1,"seconds":0,"status":200}',
    '{"id":1,"at":"now","seconds":0,"status":200}',
    '{"id":1,"at":1e99,"seconds":0,"status":200}',
    '{"id":1,"at":1,"seconds":0,"status":99999}',
  ];
  for (const line of invalid) assert.equal(parseProbeLine(line), undefined, line);
});
