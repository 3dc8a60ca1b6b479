import assert from "node:assert/strict";
import { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { Rendering } from "../../support/in_process/rendering.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import type { RenderOptions } from "../../../src/assets/render_assets.ts";

/** Small, because the tests render it once for each of its files. */
const small = {
  masters: resolvedDefinition().masters.slice(0, 1),
  workers: resolvedDefinition().workers.slice(0, 1),
};

async function interruptEverywhere(
  prepare: (rendering: Rendering<MemoryFiles>) => Promise<void>,
  options: Partial<RenderOptions>,
): Promise<number> {
  for (let n = 0;; n++) {
    const rendering = new Rendering(new MemoryFiles());
    await prepare(rendering);
    const killed = await rendering.files.killAfter(n, () => rendering.render(small, options));
    if (!killed) return n;
    await rendering.render(small);
    assert.deepEqual((await rendering.render(small)).written, [], `after ${n} changes`);
    await rendering.check(small);
  }
}

Deno.test("renderAssets() completes a render that was interrupted at any file", async () => {
  const changes = await interruptEverywhere(() => Promise.resolve(), {});
  assert.ok(changes > 20);
});

Deno.test("renderAssets() completes a render that was interrupted while it replaced secrets", async () => {
  const changes = await interruptEverywhere(
    async (rendering) => void await rendering.render(small),
    { overwriteSecrets: true },
  );
  assert.ok(changes > 40);
});

Deno.test("renderAssets() completes a render that was interrupted while it renewed certificates", async () => {
  const changes = await interruptEverywhere(async (rendering) => {
    await rendering.render(small);
    rendering.clock.advance({ days: 300 });
  }, {});
  assert.equal(changes, 2 * 4 + 1);
});
