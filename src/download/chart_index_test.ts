import assert from "node:assert/strict";
import { stringify } from "yaml";
import { readChartIndex } from "./chart_index.ts";

const entry = (version: string) => ({ version, urls: [`${version}.tgz`] });
const shop = [entry("2.0.0"), entry("1.0.0")];

Deno.test("readChartIndex() reads every layout, and skips versions that are not valid", () => {
  const index = {
    apiVersion: "v1",
    entries: { "a-shop": [entry("9.0.0")], shop: [...shop, { version: "0.1.0" }], z: [] },
    generated: "x",
  };
  const helm = stringify(index, { indentSeq: false });
  const texts = [
    helm,
    `---\n${helm}`.replaceAll("\n", "\r\n"),
    stringify(index),
    stringify(index, { indent: 4 }),
    JSON.stringify(index),
  ];
  for (const text of texts) {
    assert.deepEqual(readChartIndex(text, "shop"), {
      names: ["a-shop", "shop", "z"],
      entries: shop,
    });
    assert.deepEqual(readChartIndex(text, "other")?.entries, []);
  }
  assert.equal(readChartIndex("<html>", "shop"), undefined);
});

Deno.test("readChartIndex() reads an index that is too large for the parser", () => {
  const others = "  - urls: [a.tgz]\n    version: 1.0.0\n".repeat(100_000);
  const text = `${stringify({ entries: { shop } })}  other:\n${others}`;
  assert.deepEqual(readChartIndex(text, "shop")?.entries, shop);
});
