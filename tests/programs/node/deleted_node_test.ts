// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("a master whose Node object was deleted restarts its kubelet to create it, then marks it", async () => {
  await using master = await ScriptedNode.make();
  const { nodeName } = master.spec.node;
  await master.write("/etc/kubernetes/kubelet.conf", "");
  // The API server answers, but it knows the node only after the kubelet has restarted.
  await master.addProgram(
    "kubectl",
    `
case "$*" in
  *--ignore-not-found*) ;;
  *'get node ${nodeName}') [ -e /run/done ] ;;
esac
`,
  );
  await master.addProgram("systemctl", 'echo "systemctl $*" >>/run/done');
  await master.addProgram("kubeadm", 'echo "kubeadm $3" >>/run/done');
  const { code, stderr } = await master.call("join_control_plane");
  assert.equal(code, 0, stderr);
  assert.equal(
    (await master.node.shell("cat /run/done")).stdout,
    "systemctl restart kubelet\nkubeadm mark-control-plane\n",
  );
});
