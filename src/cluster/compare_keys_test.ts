import assert from "node:assert/strict";
import { compareMasters, compareWithAssets, keyMismatchError } from "./compare_keys.ts";

/** Each letter is a key: o is the old one, n the new one. The first one is in use. */
function reported(masters: readonly string[], kind = "service-account") {
  return new Map(
    masters.map((keys, index) => [`m${index}`, [...keys].map((key) => `${kind}:${key} `).join("")]),
  );
}

function verdict(assets: string, masters: readonly string[], kind = "service-account") {
  const hasSwitched = assets.endsWith("*");
  const keys = { kind, digests: [...assets.replace("*", "")], hasSwitched };
  return keyMismatchError(compareWithAssets([keys], reported(masters, kind)))?.message;
}

Deno.test("compareWithAssets() accepts every moment of a rotation, and empty masters", () => {
  const moments: [string, string[]][] = [
    ["o", ["o", "o", ""]],
    ["on", ["o", "o", "o"]],
    ["on", ["on", "o", "o"]],
    ["no*", ["on", "on", "on"]],
    ["no*", ["no", "on", "on"]],
    ["n*", ["n", "no", "no"]],
    ["n", ["n", "n", "n"]],
  ];
  for (const [assets, masters] of moments) {
    assert.equal(verdict(assets, masters), undefined, `${assets} ${masters}`);
    assert.deepEqual(compareMasters(reported(masters)), []);
  }
});

Deno.test("compareWithAssets() refuses a copy from any earlier state", () => {
  const copies: [string, string[]][] = [
    ["o", ["n", "n", ""]],
    ["o", ["no", "on", "on"]],
    ["on", ["no", "no", "no"]],
    ["on", ["n", "n", "n"]],
    ["no*", ["n", "no", "no"]],
    ["o", ["n", "n", "o"]],
    ["o", ["n", "o"]],
  ];
  for (const [assets, masters] of copies) {
    assert.match(`${verdict(assets, masters)}`, /are an old copy/, `${assets} ${masters}`);
  }
});

Deno.test("compareWithAssets() lets a restore add an old encryption key", () => {
  assert.equal(verdict("no", ["n", "n", "n"], "encryption"), undefined);
  assert.equal(verdict("no*", ["n", "n", "n"], "encryption"), undefined);
});

Deno.test("one master with an old key is blamed, not the current assets", () => {
  assert.match(`${verdict("n", ["n", "n", "o"])}`, /the keys on "m2" are not those of the assets/);
  const key = "service account key";
  assert.deepEqual(compareMasters(reported(["n", "n", "o"])), [{ key, masters: ["m2"] }]);
  assert.deepEqual(compareMasters(reported(["n", "o"])), [{ key, masters: ["m0", "m1"] }]);
});
