// needs: node namespaces
import assert from "node:assert/strict";
import { emptiedDirectories } from "../../../src/definition/host_mounts.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const journal = '{"event":"fact","name":"etcdClusterId","value":"7"}\n';

async function masterWithFiles(): Promise<ScriptedNode> {
  const node = await ScriptedNode.make("clean");
  await node.addProgram("systemctl", "case $1 in is-active) exit 3 ;; esac");
  await node.writeDecisions({ etcdMember: "lost", loginUser: "daemon", purgePackages: "no" });
  for (
    const path of [
      "/var/lib/etcd/member/wal",
      "/var/lib/etcd/before-lab-0123/member/wal",
      "/var/lib/etcd/upgrade-snapshots/0123.db",
      "/var/lib/etcd/lost+found/x",
      "/var/lib/hakube/script.sh",
      "/var/lib/hakube/snapshots/lab-0123.db",
      "/var/lib/hakube/etcd-3.7.3/etcd",
      "/var/log/hakube/run-1.log",
      "/etc/hakube/kubeadm-init.yaml",
      "/etc/hakube/mirrors/etcd",
      "/etc/tmpfiles.d/hakube-manifest.conf",
    ]
  ) await node.write(path, "");
  await node.write("/var/lib/hakube/journal.jsonl", journal);
  return node;
}

Deno.test("clean removes hakube's files about the cluster, and keeps its logs and journal", async () => {
  await using master = await masterWithFiles();
  for (
    const [probe, action] of [["files_are_gone", "remove_files"], ["etcd_is_gone", "remove_etcd"]]
  ) {
    assert.equal((await master.call(probe ?? "")).code, 1, probe);
    const result = await master.call(action ?? "");
    assert.equal(result.code, 0, result.stderr);
    const after = await master.call(probe ?? "");
    assert.equal(after.code, 0, after.stderr);
  }
  const { stdout } = await master.node.shell(
    "find /var/lib/etcd /var/lib/hakube /var/log/hakube /etc/hakube /etc/tmpfiles.d -type f | sort",
  );
  assert.deepEqual(stdout.trim().split("\n"), [
    "/etc/hakube/mirrors/etcd",
    "/var/lib/etcd/lost+found/x",
    "/var/lib/hakube/journal-before-reset.jsonl",
    "/var/log/hakube/run-1.log",
  ]);
});

Deno.test("clean removes the keys first, and empties directories at which a disk is mounted", async () => {
  await using master = await masterWithFiles();
  const mounts = [
    "/var/lib/hakube-mirror",
    "/var/lib/hakube/snapshots",
    "/etc/etcd",
    "/var/lib/etcd/member",
  ];
  const keys = [
    "/etc/kubernetes/pki/ca.key",
    "/etc/kubernetes/admin.conf",
    "/etc/kubernetes/encryption/config.yaml",
  ];
  for (const path of [...keys, "/etc/kubernetes/pki/ca.crt"]) await master.write(path, "");
  const { code, stdout, stderr } = await master.call(
    "eval",
    `for path in ${
      mounts.join(" ")
    }; do mkdir -p $path; mount -t tmpfs disk $path; mkdir $path/{data,lost+found}; done
    remove_private_keys; keys_are_gone; find /etc/kubernetes -type f
    remove_mirror; mirror_is_gone; remove_files; files_are_gone; remove_etcd; etcd_is_gone
    find ${mounts.join(" ")} -mindepth 1 ! -name lost+found`,
  );
  assert.equal(code, 0, stderr);
  assert.equal(stdout, "/etc/kubernetes/pki/ca.crt\n");
});

Deno.test("clean guards each directory that the plan calls emptied, and stops if it cannot tell", async () => {
  await using master = await masterWithFiles();
  for (const path of [...emptiedDirectories, "/var/lib/containerd"]) {
    const share = `mkdir -p ${path} /var/twin; mount --bind ${path} /var/twin`;
    const { code, stderr } = await master.call(
      "eval",
      `${share}; assert_disks_are_unshared ${path}`,
    );
    assert.equal(code, 1, path);
    assert.match(stderr, new RegExp(`emptying ${path} would also delete files in /var/twin;`));
  }
  await master.write("/var/lib/hakube-mirror/pack", "");
  await master.addProgram("awk", "exit 2");
  assert.match((await master.call("remove_mirror")).stderr, /cannot tell/);
  assert.equal((await master.call("mirror_is_gone")).code, 1);
});
