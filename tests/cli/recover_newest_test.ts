import assert from "node:assert/strict";
import { exitCodes } from "../../src/errors.ts";
import { changingCommands, prepareCommand } from "../support/in_process/changing_commands.ts";

Deno.test("etcd recover discards the newer data of another master only with consent", async () => {
  const command = changingCommands.find(({ line }) => line === "etcd recover m0") ?? assert.fail();
  const { run, cluster } = await prepareCommand(command, new Map());
  cluster.etcdRevisions.set("m1", 9).set("m2", 10);
  for (const words of [["--dry-run"], ["--confirm", cluster.plan.definition.clusterName]]) {
    const { code, stderr } = await run(words);
    assert.deepEqual([code, cluster.runs], [exitCodes.usage, []], stderr);
    assert.match(stderr, /"m0" lacks changes that these masters have: m1, m2\n.*recover .*m2/);
  }
  assert.equal((await run(["--dry-run", "--discard-newer-data"])).code, 0);
  cluster.etcdRevisions.set("m0", 10);
  assert.equal((await run(["--dry-run"])).code, 0);
});
