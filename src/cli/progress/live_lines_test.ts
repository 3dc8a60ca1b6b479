import assert from "node:assert/strict";
import { fewNodes, manyNodes } from "../../../tests/support/samples/example_nodes.ts";
import { fc } from "../../../tests/support/property/fast_check.ts";
import { asciiMarks, liveLines, unicodeMarks } from "./live_lines.ts";
import { initialNode, type LiveNode } from "./live_node.ts";
import { lineWidth } from "./live_screen.ts";

/** Returns the lines in a window of this size, as text. */
function screen(nodes: readonly LiveNode[], now: number, columns: number, rows: number): string[] {
  const lines = liveLines(nodes, { columns, rows, now, startedAt: 0, marks: unicodeMarks });
  return lines.map((line) => line.map(({ text }) => text).join(""));
}

Deno.test("liveLines() fits every window", async () => {
  const examples = [fewNodes(), manyNodes(), { nodes: [], now: 0 }];
  const size = fc.tuple(fc.integer({ min: 1, max: 220 }), fc.integer({ min: 1, max: 60 }));
  await fc.assert(
    fc.property(fc.constantFrom(...examples), size, ({ nodes, now }, [columns, rows]) => {
      const lines = liveLines(nodes, { columns, rows, now, startedAt: 0, marks: unicodeMarks });
      assert.ok(lines.length < rows || rows === 1 && lines.length === 0);
      for (const line of lines) assert.ok(lineWidth(line) < Math.max(2, columns));
    }),
  );
});

Deno.test("liveLines() shows one line per node if there are enough rows", () => {
  const { nodes, now } = fewNodes();
  const lines = screen(nodes, now, 80, 7);
  assert.equal(lines.length, 6);
  assert.match(
    lines[1] ?? "",
    /^• master1 {2}\[ 7\/15\] quorum +0:01 {2}waiting for etcd to have quorum/,
  );
  assert.match(lines[5] ?? "", /^2:34 {3}✗ 1 failed {3}! 1 reconnecting {3}• 3 running$/);
});

Deno.test("liveLines() shows failed nodes first if there are too many nodes", () => {
  const { nodes, now } = manyNodes();
  const lines = screen(nodes, now, 80, 24);
  const marks = lines.map((line) => line[0]);
  assert.deepEqual(marks.slice(0, 6), ["✗", "✗", "✗", "✗", "✗", "!"]);
  assert.match(lines[6] ?? "", /^ {2}and 2 more with problems$/);
  const inPackages = nodes.filter(({ state, step }) =>
    state === "running" && step?.name === "packages"
  );
  const packagesLine = lines.find((line) => line.includes("━"));
  assert.match(
    packagesLine ?? "",
    new RegExp(`^ {2}${inPackages.length} nodes +\\[2/9\\] +packages +━+$`),
  );
});

Deno.test("liveLines() shows all steps in one line if there are few rows", () => {
  const { nodes, now } = manyNodes();
  const [failed = "", steps = "", running = "", total = ""] = screen(nodes, now, 200, 5);
  assert.match(failed, /^✗ worker006 .* failed in step packages/);
  assert.match(steps, /^\d+ in packages, \d+ in containerd, \d+ in images, \d+ in join, \d+ in re/);
  assert.match(running, /^• worker/);
  assert.match(total, /✗ 5 failed .*✓ 102 ok$/);
});

Deno.test("liveLines() shows the nodes that are longest in their step", () => {
  const running = (name: string, since: number): LiveNode => ({
    ...initialNode(name),
    state: "running",
    startedAt: 0,
    since,
    step: { name: "join", number: 5, of: 7 },
  });
  const nodes = Array.from({ length: 50 }, (_, index) => running(`w${index}`, 50 - index));
  const lines = screen(nodes, 60, 80, 8).filter((line) => line.startsWith("•"));
  assert.deepEqual(lines.map((line) => line.split(" ")[1]), ["w49", "w48", "w47", "w46"]);
});

Deno.test("liveLines() shortens long names in the middle", () => {
  const names = ["01", "02"].map((end) => `node-of-a-cluster-with-a-long-name-${end}`);
  const lines = screen(names.map(initialNode), 0, 40, 10);
  assert.match(lines[0] ?? "", /^· node-o…ame-01 {2}not connected/);
});

Deno.test("liveLines() can use only ASCII characters", () => {
  const { nodes, now } = manyNodes();
  const lines = liveLines(nodes, { columns: 300, rows: 40, now, startedAt: 0, marks: asciiMarks });
  const text = lines.flat().map(({ text }) => text).join("");
  assert.match(text, /^[ -~]*$/);
});
