// needs: node namespaces
import assert from "node:assert/strict";
import { printMember, ScriptedNode } from "../../support/node/scripted_node.ts";

/** Simulates a learner that can be promoted at the second attempt. It is a voter once `/run/voter` exists. */
const etcdctl = (url: string) =>
  `${printMember}
case "$*" in
  *127.0.0.1*get*) [ -e /run/voter ] || { echo 'rpc not supported for learner' >&2; exit 1; } ;;
  *'member list'*) print_member m0 ${url} $([ -e /run/voter ] && echo false || echo true) ;;
  *'member promote 1f')
    if [ ! -e /run/asked ]; then
      : >/run/asked
      echo 'can only promote a learner member which is in sync with leader' >&2
      exit 1
    fi
    : >/run/voter
    ;;
  *) exit 1 ;;
esac
`;

async function learner(): Promise<ScriptedNode> {
  const master = await ScriptedNode.make();
  await master.addProgram("etcdctl", etcdctl(`https://${master.spec.node.privateIP}:2380`));
  // Do not wait for further attempts.
  await master.change("wait_for_quorum", "wait_for 530", "wait_for 0");
  return master;
}

Deno.test("wait_for_quorum promotes a learner whose replacement was interrupted", async () => {
  await using master = await learner();
  await master.writeDecisions({ etcd: "existing", quorumSeen: "yes" });
  await master.change("wait_for_quorum", "wait_for 60", "wait_for 5");
  const { code, stderr } = await master.call("wait_for_quorum");
  assert.equal(code, 0, stderr);
});

Deno.test("has_quorum does not promote a member of a new cluster", async () => {
  await using master = await learner();
  await master.writeDecisions({ etcd: "new", quorumSeen: "no" });
  const { code, stderr } = await master.call("has_quorum");
  assert.equal(code, 1);
  assert.match(stderr, /rpc not supported for learner/);
  assert.equal((await master.node.shell("ls /run/asked")).code === 0, false);
});

Deno.test("promote_this_member fails for a member that the others do not know", async () => {
  await using master = await learner();
  await master.addProgram(
    "etcdctl",
    `${printMember}case "$*" in *'member list'*) print_member m1 https://192.0.2.1:2380 false ;; *) exit 1 ;; esac`,
  );
  const { code, stderr } = await master.call("promote_this_member");
  assert.equal(code, 1);
  assert.match(stderr, /^the other masters have no etcd member at https:/m);
});
