import assert from "node:assert/strict";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../../../tests/support/samples/resolved_definition.ts";
import { clusterPicture, type Picture } from "./cluster_picture.ts";

function picture(masters: number, workers: number, width: number): Picture {
  const several = (role: "master" | "worker", count: number) =>
    Array.from(
      { length: count },
      (_, index) => resolvedNode(role, `${role}${index}.example.internal`, `10.88.${index}.255`),
    );
  const definition = resolvedDefinition({
    masters: several("master", masters),
    workers: several("worker", workers),
  });
  return clusterPicture(definition, width);
}

Deno.test("clusterPicture() keeps all boxes inside the drawing and apart from each other", () => {
  for (const width of [400, 1000]) {
    for (const [masters, workers] of [[1, 0], [1, 1], [3, 2], [5, 24], [7, 5000]] as const) {
      const { rects, height } = picture(masters, workers, width);
      for (const { x, y, ...size } of rects) {
        assert.ok(x >= 0 && y >= 0, `${width} ${masters} ${workers}`);
        assert.ok(x + size.width <= width && y + size.height <= height);
      }
      const nodes = rects.filter(({ look }) => look === "node" || look === "more");
      assert.equal(nodes.length, masters + Math.min(workers, 24));
      for (const [index, one] of nodes.entries()) {
        for (const other of nodes.slice(index + 1)) {
          const isApart = one.x + one.width <= other.x || other.x + other.width <= one.x ||
            one.y + one.height <= other.y || other.y + other.height <= one.y;
          assert.ok(isApart, `${JSON.stringify(one)} ${JSON.stringify(other)}`);
        }
      }
    }
  }
});

Deno.test("clusterPicture() shows the number of workers that are not drawn", () => {
  const texts = (workers: number) => picture(3, workers, 1000).texts.map(({ text }) => text);
  assert.ok(texts(5000).includes("+ 4977") && texts(5000).includes("5000 workers"));
  assert.ok(!texts(24).some((text) => text.startsWith("+")));
});

Deno.test("clusterPicture() shortens long host names, but not addresses", () => {
  const texts = picture(3, 2, 400).texts.map(({ text }) => text);
  assert.ok(texts.includes("master2"), texts.join());
  assert.ok(texts.includes("10.88.2.255"), texts.join());
});

Deno.test("clusterPicture() draws a local load balancer on each node, and no central one", () => {
  const definition = resolvedDefinition({ loadBalancer: { type: "local" } });
  const { rects, texts } = clusterPicture(definition, 1000);
  const { masters, workers } = definition;
  assert.equal(
    texts.filter(({ text }) => text === "haproxy").length,
    masters.length + workers.length,
  );
  assert.deepEqual(rects.filter(({ look }) => look === "api"), []);
});
