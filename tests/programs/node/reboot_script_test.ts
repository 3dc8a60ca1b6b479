// needs: node namespaces
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("each reboot runs its command, even if an earlier one ran in the same boot", async () => {
  await using worker = await ScriptedNode.make("reboot_node", "worker");
  const decide = (request: string, text: string) =>
    worker.writeDecisions({
      boot: "b00",
      request,
      command: Buffer.from(`echo ${text} >>/run/done`).toString("base64"),
    });
  await worker.addProgram("dpkg", "");
  for (
    const [request, text] of [["aa.1", "first"], ["bb.1", "other"], ["aa.2", "first"]] as const
  ) {
    await decide(request, text);
    const before = await worker.call("command_has_run");
    assert.match(before.stderr, /the command has not finished/);
    const { code, stderr } = await worker.call("run_command");
    assert.equal(code, 0, stderr);
    assert.equal((await worker.call("command_has_run")).code, 0);
    assert.match((await worker.call("node_has_rebooted")).stderr, /has not rebooted/);
  }
  assert.equal((await worker.node.shell("cat /run/done")).stdout, "first\nother\nfirst\n");
});
