// needs: node namespaces, ip, curl, openssl, etcd, etcdctl, etcdutl
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { PreconditionError } from "../../../src/errors.ts";
import { MasterClaims } from "../../../src/operations/etcd/master_claims.ts";
import { planRestore } from "../../../src/operations/etcd/restore_etcd.ts";
import { type Claim, LauncherSession, type NodeGreeting } from "../../../src/runs/launcher.ts";
import { client, type Master, Masters } from "../../support/kubernetes/etcd_masters.ts";

/** Recovers a real etcd cluster with hakube's scripts. There must never be two clusters. */

/** Plans the claims of `hakube etcd recover SOURCE`. @param claim what the masters have now */
async function planClaims(
  masters: Masters,
  source: string,
  claim?: Claim,
  takeOver = false,
): Promise<MasterClaims> {
  const claimable = masters.all.map(({ spec, member }) => ({
    node: spec.node,
    connection: member.connection(),
    greeting: { claim },
  }));
  return await MasterClaims.plan(claimable, {
    clusterName: "lab",
    operation: { command: "recover", source },
    startedBy: "ann@laptop",
    takeOver,
    recordedRevision: undefined,
    ports: { clock: denoClock, random: denoRandom },
    program: await builtInPrograms(denoFiles).program("snapshot"),
  });
}

Deno.test("etcd members with expired certificates are renewed, not recovered", async () => {
  await using masters = await Masters.start();
  const [m0] = masters.all;
  await masters.each((master) => master.installCertificates(masters.spec, masters.expired));
  await masters.each((master) => master.systemctl("restart", "--no-block", "etcd"));
  const own = await m0.call("recover_check", "check_quorum");
  assert.equal(own.code, 1);
  assert.match(
    own.stderr,
    /server\.crt has expired, so it is not known .*: run hakube certs renew/,
  );

  await m0.installCertificates(masters.spec, masters.assets);
  const others = await m0.call("recover_check", "check_quorum");
  assert.equal(others.code, 1);
  assert.match(
    others.stderr,
    /certificate of etcd at \S+:2380 has expired.*hakube certs renew/,
  );

  await masters.each((master) => master.installCertificates(masters.spec, masters.assets));
  const renewed = await masters.each((master) =>
    master.call("renew", "restart_renewed_etcd", { together: "yes", forceQuorumLoss: "no" })
  );
  assert.deepEqual(renewed.map(({ code }) => code), [0, 0, 0], renewed[0]?.stderr);
  await masters.assertOneCluster();
});

Deno.test("etcd members that return during a recovery do not continue the old cluster", async () => {
  await using masters = await Masters.start();
  const [m0, m1, m2] = masters.all;
  const claims = await planClaims(masters, "m0");
  await claims.take();
  const inputs = planRestore([m0.spec.node], claims.claim, "", false);
  const living = await m0.call("recover_check", "check_quorum", inputs);
  assert.match(living.stderr, /^etcd has quorum according to https/m);

  for (const { member } of [m1, m2]) {
    // The program fails, as with a full disk.
    await member.shell("kill -KILL $(</run/etcd.pid); chmod -x /usr/local/bin/etcd");
  }
  await m0.expectCall("recover_check", "check_quorum", inputs);
  await masters.each((master) => master.expectCall("recover_stop", "stop_etcd", inputs));
  await m0.member.run("/bin/bash", "-c", `mkdir -p /var/lib/hakube/snapshots`);
  await keepSnapshot(m0, claims);
  for (const name of ["create_new_data", "replace_data"]) {
    await m0.expectCall("restore_data", name, inputs);
  }
  await m0.expectCall("restore_start", "start_restored_etcd", inputs);
  // The members could work again, and their machines restart.
  for (const { member } of [m1, m2]) await member.shell("chmod +x /usr/local/bin/etcd");
  await masters.each((master) => master.systemctl("boot"));
  const end = Date.now() + 60_000;
  while (await m0.clusterId() === undefined) assert.ok(Date.now() < end, "no new cluster");
  assert.equal(await m1.clusterId(), undefined);
  assert.equal(await m2.clusterId(), undefined);
});

/** Saves the data of a stopped member on the master, like hakube does before it replaces the data. */
async function keepSnapshot({ member }: Master, { claim, program }: MasterClaims): Promise<void> {
  await member.addFile("/run/snapshot.sh", new TextEncoder().encode(program));
  const request = `printf 'keep ${claim.token}\\nquit\\n' | bash /run/snapshot.sh >/dev/null`;
  const { code, stderr } = await member.run("/bin/bash", "-c", request);
  assert.equal(code, 0, stderr);
}

/** What the launcher reports. */
async function greeting({ member, name }: Master): Promise<NodeGreeting> {
  const launcher = await builtInPrograms(denoFiles).program("launcher");
  const options = { launcher, runner: "setsid", nodeName: name } as const;
  const session = await LauncherSession.open(member.connection(), options);
  session.detach();
  return session.greeting;
}

Deno.test("MasterClaims lets only one operation change the masters", async () => {
  await using masters = await Masters.start();
  const [m0] = masters.all;
  for (let key = 0; key < 20; key++) await m0.member.etcdctl(...client, "put", "/a", `${key}`);
  const ann = await planClaims(masters, "m0");
  const bob = await planClaims(masters, "m1");
  assert.ok(Number(ann.claim.revisionFloor) >= 21, ann.claim.revisionFloor);
  await ann.take();
  const { etcdClusterId, claim: reported } = await greeting(m0);
  assert.equal(etcdClusterId, await m0.clusterId());
  const { startedAt, ...words } = reported ?? {};
  assert.deepEqual(words, ann.claim);
  await assert.rejects(
    bob.take(),
    /"m\d": claimed by hakube etcd recover, which ann@laptop started/,
  );
  const claim: Claim = { ...ann.claim, startedAt: startedAt ?? "" };
  await assert.rejects(planClaims(masters, "m1", claim), PreconditionError);
  const resumed = await planClaims(masters, "m0", claim);
  assert.equal(resumed.claim.token, ann.claim.token);
  await resumed.take();
  const taken = await planClaims(masters, "m1", claim, true);
  await taken.take();
  await ann.release(); // has no effect on the claim of the other operation
  assert.match((await m0.member.shell("cat /var/lib/hakube/claim")).stdout, /^recover m1 lab-/);
  await taken.release();
  assert.equal((await m0.member.shell("cat /var/lib/hakube/claim")).stdout, "");
  // The same operation later is a new one. With the old token, it would do nothing.
  assert.notEqual((await planClaims(masters, "m0")).claim.token, ann.claim.token);
});
