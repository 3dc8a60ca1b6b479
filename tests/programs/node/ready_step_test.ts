// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("the step ready frees flannel's early connection to the API, and only until flannel works", async () => {
  await using worker = await ScriptedNode.make(undefined, "worker");
  await worker.addProgram("kubectl", "");
  await worker.addProgram(
    "conntrack",
    'echo "$*" >>/run/deleted; mkdir /run/flannel; touch /run/flannel/subnet.env',
  );
  for (const _ of ["first run", "second run"]) {
    const { code, stderr } = await worker.call("wait_for_node_and_flannel");
    assert.equal(code, 0, stderr);
  }
  assert.equal(
    (await worker.node.shell("cat /run/deleted")).stdout,
    "--delete --proto tcp --orig-dst 10.96.0.1 --reply-src 10.96.0.1\n",
  );
});
