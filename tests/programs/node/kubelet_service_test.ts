// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Restarts the kubelet while runc works with these arguments. @returns whether runc had ended by then */
async function restartBeside(worker: ScriptedNode, words: string, seconds: number) {
  await worker.addProgram("runc", `touch /run/working; sleep ${seconds}; rm /run/working`);
  await worker.addProgram("systemctl", 'echo "$*"; [ -e /run/working ] || echo ended');
  const { code, stdout, stderr } = await worker.call(
    "eval",
    `runc ${words} >/dev/null 2>&1 & wait_for 10 runc test -e /run/working; kubelet_service restart`,
  );
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^restart kubelet\n/);
  return stdout.includes("ended");
}

/** The arguments of containerd's shim. */
const create =
  "--root /run/containerd/runc/k8s.io --log /run/a/log.json --log-format json --systemd-cgroup " +
  "create --bundle /run/a --pid-file /run/a/init.pid a";

Deno.test("the kubelet restarts after runc has created its container", async () => {
  await using worker = await ScriptedNode.make(undefined, "worker");
  assert.equal(await restartBeside(worker, create, 1), true);
});

Deno.test("a runc that hangs does not keep the kubelet from restarting", async () => {
  await using worker = await ScriptedNode.make(undefined, "worker");
  await worker.change("kubelet_service", "in_seconds 10", "in_seconds 1");
  assert.equal(await restartBeside(worker, create, 600), false);
});

Deno.test("the kubelet does not wait for the containers of other programs", async () => {
  await using worker = await ScriptedNode.make(undefined, "worker");
  assert.equal(await restartBeside(worker, create.replace("k8s.io", "moby"), 8), false);
});
