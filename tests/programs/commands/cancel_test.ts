// needs: node namespaces, sshd, ssh, script
import assert from "node:assert/strict";
import { documentIn } from "../../support/json_documents.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

const install = ["install", "--yes", "--accept-new-host-keys", "--verbose", "cluster.json"];

async function states(site: InstallSite, ...words: string[]): Promise<string[]> {
  const { stdout } = await site.hakube("cancel", "--json", ...words);
  assert.equal(documentIn(stdout).kind, "Cancellation");
  const { nodes }: { nodes: Record<string, string>[] } = JSON.parse(stdout);
  return nodes.map(({ node, state, message }) => `${node} ${state}: ${message}`);
}

sshTest("cancel leaves a safe wait, finishes any other step, and install continues", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  const [master, worker] = [site.node("m0"), site.node("w0")];
  await master.shell(`echo "wait_for 300 dpkg test -e /run/go" >/run/behavior-first`);
  await worker.shell(`echo "may_stop=yes wait_for 300 masters test -e /run/go" >/run/behavior`);
  await using installer = site.atTerminal(install);
  await installer.until("waiting for masters");

  const [first, second] = await states(site, "--dry-run");
  assert.match(`${first}`, /^m0 running: runs node, step first; started by \S+ at 2/);
  assert.match(`${second}`, /^w0 running: runs node, step second;/);
  await using declined = site.atTerminal(["cancel"]);
  await declined.until("Stop 2 scripts?");
  await declined.type("n\r");
  assert.equal((await declined.end()).code, 130);
  assert.deepEqual(await states(site, "--node", "w0", "--yes"), [
    "w0 stopped: stopped before step second",
  ]);
  assert.equal((await master.shell("test -e /run/hakube/stop")).code, 1, "m0 was not asked");

  const canceled = site.hakube("cancel", "--yes");
  await master.shell("timeout 60 bash -c 'until [ -e /run/hakube/stop ]; do sleep 0.1; done'");
  // The wait sees the request in its next round, and has to continue.
  await master.shell("sleep 1.5; touch /run/go");
  const { code, stderr } = await canceled;
  assert.equal(code, 0, stderr);
  assert.match(stderr, /^m0: stopped before step second$/m);
  const followed = await installer.end();
  assert.equal(followed.code, 130, followed.output);
  assert.match(followed.output, /m0, w0: stopped before step second; run the same command again/);
  for (const node of [master, worker]) {
    const { stdout } = await node.shell(
      "tail -n 2 /var/lib/hakube/journal.jsonl; ls -A /run/hakube/bundle",
    );
    assert.match(stdout, /^.*"event":"stopped","before":"second"}\n{"event":"end",.*\n$/);
  }

  // A request that arrives after the end of a run must not stop the next one.
  await worker.shell("touch /run/go /run/hakube/stop");
  await site.succeed(...install);
  await Deno.writeTextFile(`${site.directory}/enter/${site.nodes[1]?.address}`, "exit 1\n");
  const unreachable = await site.fail(5, "cancel");
  assert.match(unreachable.stderr, /^w0: .*\n$/);
});

Deno.test("a run stops in a step that only waits, and in the wait of a worker for the masters", async () => {
  await using worker = await ScriptedNode.make(undefined, "worker");
  await worker.addProgram("kubectl", "touch /run/hakube/stop; exit 1");
  await worker.addProgram("kubeadm", 'echo "kubeadm $1"');
  await worker.writeDecisions({});
  await worker.write("/run/hakube/bundle/secrets/discovery.conf", "a certificate for joining");
  const steps = ["wait_step ready 60 wait_for_node", "step join 60 node_has_joined join_cluster"];
  for (const step of steps) {
    const { code, stdout, stderr } = await worker.node.shell(`bash -c '
      rm -f /run/hakube/stop
      . /run/script.sh >/dev/null
      record() { echo "$1"; }
      steps=1 number=0
      ${step}'`);
    assert.equal(code, 75, stderr);
    assert.match(stdout, /\n"event":"stopped","before":"(ready|join)"\n$/);
    assert.doesNotMatch(stdout, /"done"|kubeadm join/);
    assert.match(stderr, /^waiting for the (node \S+ to be Ready|masters to accept .*)\n$/m);
  }
});

Deno.test("a worker without a certificate for joining does not wait for the masters", async () => {
  await using worker = await ScriptedNode.make(undefined, "worker");
  await worker.addProgram("kubeadm", "");
  await worker.write("/run/hakube/bundle/secrets/discovery.conf", "");
  const { code, stderr } = await worker.call("join_cluster");
  assert.equal(code, 1);
  assert.match(stderr, /^\S+ has to join again; run the same command again/);
});

Deno.test("may_fail marks all output except waits, and keeps the exit code", async () => {
  await using node = await ScriptedNode.make();
  await node.addProgram(
    "probe",
    "echo out; echo err >&2; bash /run/script.sh wait_for 1 etcd true; exit 3",
  );
  const { code, stdout, stderr } = await node.call("may_fail", "probe");
  const lines = "found: out\nfound: err\nwaiting for etcd\nfinished waiting for etcd\n";
  assert.deepEqual([code, stdout, stderr], [3, "", lines]);
});
