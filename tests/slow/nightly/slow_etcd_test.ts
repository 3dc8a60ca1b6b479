// needs: node namespaces, ip, curl, openssl, strace, etcd, etcdctl, etcdutl
import assert from "node:assert/strict";
import { checkCluster } from "../../../src/cluster/status.ts";
import type { ClusterStatus } from "../../../src/cluster/cluster_status.ts";
import { client, type Master, Masters } from "../../support/kubernetes/etcd_masters.ts";
import { observeMembers } from "../../support/kubernetes/observe_members.ts";

/** Slows a real etcd cluster down. It must never be taken for one that has lost quorum. */

/** Delays each write to a disk, like a slow disk does. */
async function slowDisk({ member }: Master, milliseconds: number): Promise<void> {
  const delay = `fdatasync:delay_enter=${milliseconds}000`;
  const { code, stderr } = await member.run(
    "/bin/bash",
    "-c",
    `setsid strace -qq --follow-forks --trace=fdatasync --inject=${delay} --output=/dev/null \\
      --attach=$(</run/etcd.pid) </dev/null >/run/strace.log 2>&1 &`,
  );
  assert.equal(code, 0, stderr);
}

/** Writes all the time, like Kubernetes. */
async function keepWriting({ member }: Master): Promise<void> {
  const put = `/usr/local/bin/etcdctl ${client.join(" ")} put /busy x`;
  await member.run(
    "/bin/bash",
    "-c",
    `for _ in {1..5}; do
      setsid bash -c 'while true; do ${put}; done' </dev/null >/dev/null 2>&1 &
    done`,
  );
}

async function status({ all, spec }: Masters): Promise<ClusterStatus> {
  const seen = await observeMembers(spec, all.map(({ member }) => member.connection()));
  return checkCluster(seen, { spec, now: new Date() });
}

Deno.test("hakube does not give up on an etcd that is slow or hangs", async (t) => {
  await using masters = await Masters.start();
  const [m0, m1, m2] = masters.all;

  await t.step("recover refuses while most members hang, because they can continue", async () => {
    const signal = (name: string) =>
      Promise.all([m1, m2].map(({ member }) => member.shell(`kill -${name} $(</run/etcd.pid)`)));
    await signal("STOP");
    const { code, stderr } = await m0.call("recover_check", "check_quorum");
    const { etcd } = await status(masters);
    await signal("CONT");
    assert.equal(etcd?.state, "no leader");
    assert.match(stderr, /^3 of 3 etcd members run\netcd is slow or .*, so nothing was stopped/m);
    assert.equal(code, 1);
    await masters.assertOneCluster();
  });

  await masters.each((master) => slowDisk(master, 2500));
  await masters.each(keepWriting);

  await t.step("status says that etcd is slow, and names the disks", async () => {
    const { findings, etcd } = await status(masters);
    const found = findings.filter(({ rule }) => rule.startsWith("etcd"))
      .map(({ node, message }) => `${node}: ${message}`).join("\n");
    assert.equal(etcd?.state, "slow", found);
    assert.match(found, /^undefined: etcd is slow: [23] of 3 members did not answer a read/);
    for (const { name } of masters.all) {
      assert.match(
        found,
        new RegExp(`^${name}: its disk is too slow .* takes 2[5-9]\\d\\d ms`, "m"),
      );
    }
  });

  await t.step("recover refuses", async () => {
    const { code, stderr } = await m0.call("recover_check", "check_quorum");
    assert.match(stderr, /^etcd (has quorum|is slow) .*so nothing was stopped/m);
    assert.equal(code, 1);
  });
});
