// needs: node namespaces
import assert from "node:assert/strict";
import { keepingTemplates } from "../../support/node/node_namespace.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** A master of an earlier version of hakube, with kubeconfigs for ubuntu and ann. */
async function masterWithOldCredentials(): Promise<ScriptedNode> {
  const master = await ScriptedNode.make("renew");
  for (
    const name of ["admin.conf", "super-admin.conf", "users/ann/config", "users/ubuntu/config"]
  ) {
    await master.write(`/etc/kubernetes/${name}`, "");
  }
  const { code, stderr } = await master.node.shell(`
    ${keepingTemplates("mount -t tmpfs tmpfs /root")}
    echo ubuntu:x:1000:1000::/run/ubuntu:/bin/bash >>/etc/passwd
    mkdir -p /run/ubuntu/.kube
    ln -s /etc/kubernetes/users/ubuntu/config /run/ubuntu/.kube/config`);
  assert.equal(code, 0, stderr);
  return master;
}

Deno.test("super-admin.conf is removed, and the kubeconfigs of login users stay", async () => {
  await using master = await masterWithOldCredentials();
  assert.equal((await master.call("root_is_administrator")).code, 1);
  const { code, stderr } = await master.call("make_root_administrator");
  assert.equal(code, 0, stderr);
  const after = await master.call("root_is_administrator");
  assert.equal(after.code, 0, after.stderr);
  const files = "ls /etc/kubernetes; readlink -e /run/ubuntu/.kube/config ~root/.kube/config";
  assert.equal(
    (await master.node.shell(files)).stdout,
    "admin.conf\nusers\n/etc/kubernetes/users/ubuntu/config\n/etc/kubernetes/admin.conf\n",
  );
});

Deno.test("root gets admin.conf instead of a login user's kubeconfig, which expires", async () => {
  await using master = await masterWithOldCredentials();
  await master.node.shell(`rm /etc/kubernetes/super-admin.conf
    mkdir ~root/.kube && ln -s /etc/kubernetes/users/ann/config ~root/.kube/config`);
  assert.equal((await master.call("root_is_administrator")).code, 1);
  assert.equal((await master.call("make_root_administrator")).code, 0);
  const { stdout } = await master.node.shell("readlink ~root/.kube/config");
  assert.equal(stdout, "/etc/kubernetes/admin.conf\n");
});

Deno.test("a kubeconfig that root created stays", async () => {
  await using master = await masterWithOldCredentials();
  await master.node.shell("cd /root && mkdir .kube && echo mine >.kube/config");
  assert.equal((await master.call("make_root_administrator")).code, 0);
  assert.equal((await master.node.shell("cd /root && cat .kube/config")).stdout, "mine\n");
});
