import assert from "node:assert/strict";
import { parseLabelSelector } from "./label_selector.ts";

const nodes = { a: { zone: "a", cores: "8" }, b: { "zone": "b", "example.com/gpu": "" }, c: {} };

Deno.test("parseLabelSelector() selects as kubectl does", () => {
  const expected = {
    "zone=a": "a",
    "zone == a": "a",
    "zone!=a": "bc",
    "zone in (a, b)": "ab",
    "zone notin (a),zone": "b",
    "!zone": "c",
    "example.com/gpu=": "b",
    "cores>4": "a",
    "cores<8": "",
    "constructor": "",
    "zone in (a,b),!example.com/gpu": "a",
  };
  for (const [text, names] of Object.entries(expected)) {
    const selected = Object.entries(nodes).filter(([, labels]) => parseLabelSelector(text)(labels));
    assert.equal(selected.map(([name]) => name).join(""), names, text);
  }
});

Deno.test("parseLabelSelector() refuses other texts, also that of an empty variable", () => {
  for (
    const text of [
      "",
      " ",
      "zone=a,",
      "zone in a",
      "zone in (a",
      "!zone=a",
      "zone=a b",
      "cores>x",
      "zone:a",
      "=a",
    ]
  ) {
    assert.throws(() => parseLabelSelector(text), /is not a selector/, text);
  }
});
