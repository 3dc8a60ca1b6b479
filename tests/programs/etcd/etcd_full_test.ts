// needs: node namespaces, ip, etcd, etcdctl, etcdutl
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { computeQuorum } from "../../../src/cluster/quorum.ts";
import { SnapshotSession } from "../../../src/snapshots/snapshot_session.ts";
import { pickSnapshotSource } from "../../../src/snapshots/snapshot_source.ts";
import {
  type EtcdMember,
  isFull,
  parseEtcdMembers,
} from "../../../src/cluster/facts/etcd_members.ts";
import { openStateSession } from "../../../src/cluster/facts/state_protocol.ts";
import { runRenderer } from "../../support/node/local_scripts.ts";
import { EtcdSite } from "../../support/kubernetes/etcd_site.ts";

/** Fills the database of a real etcd until it refuses changes. */

const etcdctl = `export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=/etc/etcd/pki/ca.crt
export ETCDCTL_CERT=/etc/etcd/pki/server.crt ETCDCTL_KEY=/etc/etcd/pki/server.key\n`;

async function members(site: EtcdSite): Promise<readonly EtcdMember[]> {
  const program = await builtInPrograms(denoFiles).program("state");
  await using session = await openStateSession(site.member.connection(), program, "m0");
  const found = parseEtcdMembers(await session.ask("etcd"));
  assert.ok(found);
  return found;
}

/** Starts etcd with a small limit, and writes to the same key until that is reached. */
async function fullSite(): Promise<EtcdSite> {
  const site = await EtcdSite.start();
  await site.member.shell("echo ETCD_QUOTA_BACKEND_BYTES=4194304 >>/etc/etcd/etcd.env");
  await site.member.kill();
  await site.member.start();
  const fill = "value=$(head --bytes=700000 /dev/urandom | base64 --wrap=0)\n" +
    'for _ in {1..10}; do etcdctl put big <<<"$value" || exit 0; done; exit 1';
  const { code, stderr } = await site.member.run("/bin/bash", "-c", etcdctl + fill);
  assert.equal(code, 0);
  assert.match(stderr, /database space exceeded/);
  // The last value may have left room for a small one.
  await site.member.shell("echo ETCD_QUOTA_BACKEND_BYTES=2097152 >>/etc/etcd/etcd.env");
  await site.member.kill();
  await site.member.start();
  return site;
}

async function emptyEtcd({ spec, member }: EtcdSite): Promise<void> {
  const [node] = spec.nodes;
  assert.ok(node);
  const script = runRenderer(spec, await readTemplates(denoFiles))("defrag_etcd", node);
  await member.addFile("/run/defrag.sh", new TextEncoder().encode(script));
  const call = (name: string) => member.run("/bin/bash", "/run/defrag.sh", name);
  assert.match((await call("disarm_etcd")).stderr, /^etcd is still full/m);
  // An interrupted command compacts twice. At the end, etcd is not full, so the script takes the lock.
  for (
    const name of ["compact_etcd", "compact_etcd", "defrag_etcd", "disarm_etcd", "defrag_etcd"]
  ) {
    const { code, stderr } = await call(name);
    assert.equal(code, 0, `${name}: ${stderr}`);
  }
}

Deno.test("a full etcd has quorum, gives snapshots, refuses changes with a reason, and can be emptied", async (t) => {
  await using site = await fullSite();
  const run = (commands: string) => site.member.run("/bin/bash", "-c", etcdctl + commands);
  await t.step("hakube sees that it is full, and not that it has no quorum", async () => {
    const full = await members(site);
    assert.ok(isFull(full));
    assert.equal(computeQuorum(full).tolerated, 0);
    assert.equal(pickSnapshotSource(full, () => true)?.name, full[0]?.name);
  });
  await t.step("it gives a snapshot", async () => {
    const program = await builtInPrograms(denoFiles).program("snapshot");
    await using session = await SnapshotSession.open(site.member.connection(), program, "m0");
    assert.ok((await session.take(() => {})).taken.size > 1_000_000);
  });
  await t.step("changes to the masters name the reason", async () => {
    const [node] = site.spec.nodes;
    assert.ok(node);
    const script = runRenderer(site.spec, await readTemplates(denoFiles))(
      "remove_member",
      node,
    );
    await site.member.addFile("/run/script.sh", new TextEncoder().encode(script));
    const call = (...words: string[]) =>
      site.member.run("/bin/bash", "/run/script.sh", ...words, "https://127.0.0.1:2379");
    const { code, stderr } = await call("with_etcd_lock");
    assert.equal(code, 1);
    assert.match(
      stderr,
      /^etcd is full and refuses all changes; to free space: hakube etcd defrag/m,
    );
    const healthy = await call("members_are_healthy");
    assert.equal(healthy.code, 0, healthy.stderr);
  });
  await t.step("hakube etcd defrag frees space", async () => {
    await emptyEtcd(site);
    const { code, stderr } = await run("etcdctl put a b");
    assert.equal(code, 0, stderr);
    const emptied = await members(site);
    assert.ok(!isFull(emptied) && computeQuorum(emptied).healthy === 1);
  });
});
