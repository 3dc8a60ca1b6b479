import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { sha256 } from "../../src/assets/digest.ts";
import { PackedCluster } from "../support/fakes/packed_cluster.ts";

Deno.test("a large part of a pack is named if it is damaged", async () => {
  const layer = Buffer.alloc(5 * 2 ** 20, "large layer");
  const packed = await PackedCluster.install({ layer });
  await packed.pack();
  packed.answerWith();
  const bytes = Buffer.from(await packed.bytes());
  await packed.write(bytes.with(bytes.indexOf("large layer"), 0));
  const { stderr } = await packed.cluster.fail(7, "apply", "--yes");
  assert.match(stderr, new RegExp(`is damaged: \\S+${sha256(layer)} is missing or wrong`));
});
