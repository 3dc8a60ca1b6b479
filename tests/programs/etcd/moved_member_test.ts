// needs: node namespaces
import assert from "node:assert/strict";
import { printMember, ScriptedNode } from "../../support/node/scripted_node.ts";

/** A master with etcd data from a member at this address. */
async function masterWithData(address: string): Promise<ScriptedNode> {
  const master = await ScriptedNode.make();
  const url = `https://${address}:2380`;
  await master.write("/etc/etcd/etcd.env", `ETCD_INITIAL_ADVERTISE_PEER_URLS=${url}\n`);
  await master.write("/var/lib/etcd/member/wal", "");
  return master;
}

Deno.test("start_etcd refuses etcd data from another address, says how to reset the master, and changes nothing", async () => {
  await using master = await masterWithData("192.0.2.250");
  const { nodeName } = master.spec.node;
  await master.writeDecisions({ quorumSeen: "yes" });
  const { code, stderr } = await master.call("start_etcd");
  assert.equal(code, 1);
  assert.match(
    stderr,
    new RegExp(
      `member at https://192.0.2.250:2380, .*hakube reset --rejoin ${nodeName}, then hakube apply`,
    ),
  );
  assert.match((await master.node.shell("cat /etc/etcd/etcd.env")).stdout, /192\.0\.2\.250/);
});

Deno.test("assert_same_address suggests to reset the whole cluster if it never had quorum", async () => {
  await using master = await masterWithData("192.0.2.250");
  await master.writeDecisions({ quorumSeen: "no" });
  const { stderr } = await master.call("assert_same_address");
  assert.match(stderr, /hakube reset --all --confirm \S+, then install it again/);
});

Deno.test("assert_same_address accepts etcd data from the master's own address", async () => {
  await using master = await masterWithData("0.0.0.0");
  await master.write(
    "/etc/etcd/etcd.env",
    `ETCD_INITIAL_ADVERTISE_PEER_URLS=https://${master.spec.node.privateIP}:2380\n`,
  );
  const { code, stderr } = await master.call("assert_same_address");
  assert.equal(code, 0, stderr);
});

Deno.test("assert_known_member fails only if the others report that they do not know the member", async (t) => {
  await using master = await ScriptedNode.make();
  const own = `https://${master.spec.node.privateIP}:2380`;
  await master.writeDecisions({ quorumSeen: "yes" });
  const table: readonly (readonly [string, string, boolean])[] = [
    ["they know it", `${printMember}print_member me ${own} false`, true],
    ["they do not answer", "exit 1", true],
    ["they do not know it", `${printMember}print_member m1 https://192.0.2.1:2380 false`, false],
  ];
  for (const [name, etcdctl, passes] of table) {
    await t.step(name, async () => {
      await master.addProgram("etcdctl", etcdctl);
      const { code, stderr } = await master.call("assert_known_member");
      assert.equal(code === 0, passes, stderr);
      if (!passes) {
        assert.match(stderr, /have no member at .*: run hakube reset --rejoin master0/);
      }
    });
  }
});
