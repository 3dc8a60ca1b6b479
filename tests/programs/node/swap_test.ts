// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("turn_off_swap says that swap is still on, if swapoff fails without a word", async () => {
  await using node = await ScriptedNode.make();
  await node.addProgram("swapoff", "exit 32");
  await node.write("/run/swaps", "Filename Type Size Used Priority\n/swap.img file 4194300 0 -2\n");
  await node.node.shell("mount --bind /run/swaps /proc/swaps");
  const { code, stderr } = await node.call("turn_off_swap");
  assert.equal(code, 1);
  assert.match(stderr, /^swap is still on; .* set failSwapOn to false/);
});
