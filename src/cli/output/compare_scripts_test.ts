import assert from "node:assert/strict";
import { applyPatch, formatPatch } from "diff";
import { fc } from "../../../tests/support/property/fast_check.ts";
import { ScriptComparer, type ScriptPatch } from "./compare_scripts.ts";
import { scriptDifference } from "./diff_view.ts";

function lines(count: number, line: (index: number) => string): string {
  return Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");
}

function changed({ hunks }: ScriptPatch): number {
  return hunks.flatMap((hunk) => hunk.lines).filter((line) => /^[+-]/.test(line)).length;
}

/** Every other line stays, but is not unique. */
const hook = (word: string) => lines(400, (index) => index % 2 ? "fi" : `${word} ${index}`);
const script = (node: string, word: string) =>
  `${node} ${word}\nstart\n${hook(word)}end\n${node}\n`;

Deno.test("ScriptComparer compares a hook once for all nodes", () => {
  const comparer = new ScriptComparer(1000);
  for (let node = 0; node < 20; node++) {
    const patch = comparer.compare("s", script(`n${node}`, "old"), script(`n${node}`, "new"));
    assert.deepEqual([patch.isRough, changed(patch)], [false, 402]);
  }
  const others = ["a", "b", "c", "d", "e", "f"].map((word) =>
    comparer.compare("s", hook("old"), hook(word))
  );
  assert.equal(others.at(-1)?.isRough, true);
});

Deno.test("ScriptComparer needs no search for a hook that is replaced completely", () => {
  const text = (word: string) => `start\n${lines(9000, (index) => `${word} ${index}`)}end\n`;
  const patch = new ScriptComparer(0).compare("s", text("old"), text("new"));
  assert.deepEqual([patch.isRough, changed(patch)], [false, 18_000]);
});

Deno.test("scriptDifference() says when it gives up", () => {
  const difference = scriptDifference(
    "s",
    script("n", "old"),
    script("n", "new"),
    new ScriptComparer(10),
  );
  assert.match(difference?.text ?? "", /, \+401 -401 \(gave up comparing/);
});

Deno.test("ScriptComparer writes large patches that turn the old script into the new one", async () => {
  const text = fc.array(fc.nat(30), { maxLength: 40, size: "max" }).map((list) => list.join("\n"));
  const large = lines(201, (index) => `added ${index}`);
  await fc.assert(
    fc.property(text, text, text, fc.constantFrom(0, 1e6), (old, start, end, budget) => {
      const before = `${start}\n${old}`;
      const after = `${start}\n${large}${end}`;
      const patch = new ScriptComparer(budget).compare("s", before, after);
      assert.equal(applyPatch(before, formatPatch(patch)), after);
    }),
  );
});
