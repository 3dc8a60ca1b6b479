// needs: node namespaces
import assert from "node:assert/strict";
import type { ProgramResult } from "../../support/run_program.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Simulates systemctl, and records changes in `/run/done`. */
const systemctl = `
case "$*" in
  'is-enabled '*) exit 0 ;;
  'is-active '*) exit 1 ;;
  *) echo "$*" >>/run/done ;;
esac
`;

/** The master whose data etcd will continue with. */
async function survivor(etcdctl: string): Promise<ScriptedNode> {
  const node = await ScriptedNode.make("recover_check");
  await node.addProgram("systemctl", systemctl);
  await node.addProgram("curl", "echo etcd_server_proposals_applied_total 1200");
  await node.addProgram("etcdctl", etcdctl);
  await node.write("/var/lib/etcd/member/wal", "");
  await node.write("/etc/systemd/system/etcd.service", "");
  await node.writeDecisions({ token: "lab-1" });
  return node;
}

/** Without a network, no other master answers. */
function checkQuorum({ node }: ScriptedNode): Promise<ProgramResult> {
  return node.shell("unshare --net bash /run/script.sh check_quorum");
}

Deno.test("recover stops nothing if etcd has quorum again", async () => {
  await using node = await survivor("echo /hakube/initialised");
  const { code, stderr } = await checkQuorum(node);
  assert.equal(code, 1);
  assert.match(
    stderr,
    /^etcd has quorum according to https:\/\/127.0.0.1:2379, so nothing.*hakube install instead$/m,
  );
  assert.equal((await node.node.shell("cat /run/done")).stdout, "start --no-block etcd\n");
});

Deno.test("recover stops nothing if the other masters have quorum", async () => {
  const refusing = "echo 'etcdserver: request timed out' >&2; exit 1";
  await using node = await survivor(
    `case "$*" in *=https://127.0.0.1:2379*) ${refusing} ;; *) echo /hakube/initialised ;; esac`,
  );
  const { code, stderr } = await checkQuorum(node);
  assert.equal(code, 1);
  assert.match(stderr, /^etcd has quorum according to https:\/\/10\.[0-9.]+:2379,/m);
});

Deno.test("recover continues if etcd has no quorum", async () => {
  await using node = await survivor("echo 'etcdserver: request timed out' >&2; exit 1");
  const { code, stderr } = await checkQuorum(node);
  assert.equal(code, 0, stderr);
});

Deno.test("recover never starts an etcd without data, which would be a new cluster", async () => {
  await using node = await survivor("exit 1");
  await node.node.shell("rm -r /var/lib/etcd/member");
  const { code, stderr } = await checkQuorum(node);
  assert.equal(code, 0, stderr);
  assert.equal((await node.node.shell("cat /run/done")).stdout, "");
});

Deno.test("restore_undo puts the old data back, and starts it only if there was some", async () => {
  await using node = await ScriptedNode.make("restore_undo");
  await node.addProgram(
    "systemctl",
    `case "$*" in is-*) exit 1 ;; *) echo "$*" >>/run/done ;; esac`,
  );
  await node.writeDecisions({ token: "lab-1" });
  const settings = "/etc/etcd/initial-cluster.env";
  const undo = async () => {
    await node.write("/var/lib/etcd/member/new", "");
    await node.write(settings, "ETCD_INITIAL_CLUSTER_TOKEN=lab-1\n");
    for (const name of ["put_old_data_back", "start_old_etcd"]) {
      const { code, stderr } = await node.call(name);
      assert.equal(code, 0, stderr);
    }
    return (await node.node.shell(`ls /var/lib/etcd/*; cat ${settings} /run/done`)).stdout;
  };
  assert.equal(await undo(), "");
  await node.write("/var/lib/etcd/before-lab-1/member/old", "");
  await node.write("/var/lib/etcd/before-lab-1/initial-cluster.env", "before\n");
  assert.equal(await undo(), "old\nbefore\nenable --quiet etcd\nstart --no-block etcd\n");
});

Deno.test("stop_control_plane disarms an interrupted drill, which would start etcd during the restore", async () => {
  await using node = await ScriptedNode.make("restore_data");
  await node.addProgram(
    "systemctl",
    `
case "$*" in
  'is-active '*timer) [ ! -e /run/disarmed ] ;;
  'is-active '*) exit 1 ;;
  'stop hakube-restore.timer') : >/run/disarmed ;;
esac
`,
  );
  const drill = "/run/systemd/system/etcd.service.d/hakube-drill.conf";
  await node.write(drill, "[Service]\nKillSignal=SIGKILL\n");
  const { stderr } = await node.call("control_plane_is_stopped");
  assert.match(stderr, /^an interrupted drill would start etcd/);
  const { code, stderr: stopErrors } = await node.call("stop_control_plane");
  assert.equal(code, 0, stopErrors);
  const { stdout } = await node.node.shell(`ls /run/disarmed ${drill} 2>&1`);
  assert.match(stdout, /^\/run\/disarmed$/m);
  assert.match(stdout, /No such file/);
});
