// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";
import { startEtcd } from "../../support/kubernetes/etcd_member.ts";
import { client, type Master, Masters } from "../../support/kubernetes/etcd_masters.ts";
import { observeMembers } from "../../support/kubernetes/observe_members.ts";
import { until } from "../../support/until.ts";

/** What `lib/shared/exits.sh` reads from real programs, and what a dead member of etcd costs. */

const encoder = new TextEncoder();

/** Starts etcd again and again, as its unit does, and leaves what systemctl and journalctl would print. */
const restartEtcd = `for restarts in $(seq 0 20); do
  printf 'NRestarts=%s\\nSubState=start\\n' $restarts >/run/unit
  (${startEtcd}) >>/run/journal 2>&1
  echo 'etcd.service: Main process exited, code=exited' >>/run/journal
  printf 'NRestarts=%s\\nSubState=auto-restart\\n' $restarts >/run/unit
  sleep 5
done`;

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1000;
}

/** The leader must not change, because only the old one remembers how far this member was. */
async function returnToOldDisk(broken: Master, other: Master): Promise<void> {
  const stop = (): Promise<unknown> => broken.systemctl("disable", "--quiet", "--now", "etcd");
  const write = (master: Master): Promise<number> =>
    until(60, "a write", async () => {
      const { code, stderr } = await master.member.etcdctl(...client, "put", "key", "value");
      return code === 0 ? undefined : stderr;
    });
  await stop();
  await broken.member.shell("cp -a /var/lib/etcd/member /run/old");
  await write(other);
  await broken.systemctl("start", "--no-block", "etcd");
  await write(broken);
  await stop();
  await broken.member.shell("rm -r /var/lib/etcd/member; cp -a /run/old /var/lib/etcd/member");
}

Deno.test("a master with an old disk", async (test) => {
  await using masters = await Masters.start();
  const [m0, , m2] = masters.all;
  await returnToOldDisk(m2, m0);

  await test.step("costs the others no time-out when hakube reads etcd", async () => {
    const program = await builtInPrograms(denoFiles).program("state");
    for (const { member } of [m0, m2]) {
      await member.addFile("/run/state.sh", encoder.encode(program));
      const read = (): Promise<unknown> =>
        member.run("bash", "-c", "echo etcd | bash /run/state.sh");
      assert.ok(await secondsOf(read) < 3);
    }
    const connections = masters.all.map(({ member }) => member.connection());
    const { etcd } = await observeMembers(masters.spec, connections);
    assert.ok(etcd.kind === "known");
    assert.deepEqual(
      etcd.value.filter(({ isHealthy }) => !isHealthy).map(({ name }) => name),
      [m2.name],
    );
  });

  await test.step("does not wait for quorum, and names the error and the way out", async () => {
    const programs = { systemctl: "cat /run/unit", journalctl: "cat /run/journal", restartEtcd };
    for (const [name, text] of Object.entries(programs)) {
      await m2.member.addFile(
        `/usr/local/bin/${name}`,
        encoder.encode(`#!/bin/bash\n${text}`),
        0o755,
      );
    }
    await m2.member.run("bash", "-c", "setsid /usr/local/bin/restartEtcd </dev/null &>/dev/null &");
    const seconds = await secondsOf(async () => {
      const inputs = { etcd: "existing", quorumSeen: "yes" };
      const { code, stderr } = await m2.call("restore_start", "wait_for_quorum", inputs);
      assert.equal(code, 1);
      assert.match(
        stderr,
        /last error:\npanic: tocommit.*\n.* run hakube reset --rejoin m2, then/,
      );
    });
    assert.ok(seconds < 45);
  });

  await test.step("is removed without a time-out", async () => {
    const leavingPeerUrl = `https://${m2.spec.node.privateIP}:2380`;
    const remove = (): Promise<void> =>
      m0.expectCall("remove_member", "remove_member", { leavingPeerUrl });
    assert.ok(await secondsOf(remove) < 9);
    await m0.expectCall("remove_member", "member_is_gone", { leavingPeerUrl });
  });
});

const container = (name: string, restartCount: number, state: object, lastState = {}) => (
  { name, restartCount, state, lastState, ready: false, image: "none", imageID: "" }
);
const terminated = { terminated: { exitCode: 1 } };
const waiting = { waiting: { reason: "any" } };

/** The status of a pod, and what `list_containers` prints for it. */
const pods: Readonly<Record<string, readonly [object, string]>> = {
  again: [{ containerStatuses: [container("main", 2, { running: {} }, terminated)] }, "main 2 up"],
  crash: [{ containerStatuses: [container("main", 3, waiting, terminated)] }, "main 3 down"],
  init: [{
    initContainerStatuses: [container("first", 0, terminated)],
    containerStatuses: [container("main", 0, waiting)],
  }, "first 0 down"],
  pending: [{}, " 0 new"],
  pulling: [{ containerStatuses: [container("main", 0, waiting)] }, "main 0 new"],
  ready: [{ containerStatuses: [{ ...container("main", 5, { running: {} }), ready: true }] }, ""],
};

Deno.test("list_containers reads the states of pods from an API server", async () => {
  await using api = await ApiSite.start();
  await api.shell("kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml");
  const kubectl = (words: string): Promise<number> =>
    until(60, words, async () => {
      const { code, stdout } = await api.call("master", `kubectl_admin ${words}`);
      return code === 0 ? undefined : stdout;
    });
  const initContainers = JSON.stringify({
    spec: { initContainers: [{ name: "first", image: "none" }] },
  });
  for (const [name, [status]] of Object.entries(pods)) {
    await kubectl(`run ${name} --image=none --labels=a=b --overrides='${initContainers}'`);
    await kubectl(`patch pod ${name} --subresource=status --patch='${JSON.stringify({ status })}'`);
  }
  const { stdout } = await api.call("master", "list_containers kubectl_admin default");
  const lines = Object.entries(pods).flatMap(([name, [, line]]) =>
    line ? [`default/${name}/${line}\n`] : []
  );
  assert.equal(stdout, lines.join(""));
  assert.equal((await api.call("master", "pod_exits default:a=b")).stdout, "");
  await kubectl("delete pod pending pulling --force");
  assert.equal(
    (await api.call("master", "pod_exits default:a=b")).stdout,
    "pod default/again/main 2\npod default/crash/main 4\npod default/init/first 1\n",
  );
});
