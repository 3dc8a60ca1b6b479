// needs: node namespaces, kubeadm
import assert from "node:assert/strict";
import { labProgram } from "../../support/lab_program.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const manifests = "/etc/kubernetes/manifests";

/** A master with the manifests that kubeadm writes for its definition. All programs have just started, and are ready. */
async function masterWithManifests(): Promise<ScriptedNode> {
  const master = await ScriptedNode.make("apply_settings");
  await master.writeDecisions({});
  await master.addProgram("kubeadm", `exec ${await labProgram("kubeadm")} "$@"`);
  await master.addProgram("kubectl", "");
  await master.addProgram("curl", "");
  await master.addProgram("pidof", `[ -e ${manifests}/$1.yaml ] && echo 1`);
  await master.addProgram("ps", "echo 0");
  const { stdout } = await master.call("eval", "echo $kubernetes_version");
  await master.write(
    `${manifests}/kube-apiserver.yaml`,
    `    image: registry.k8s.io/kube-apiserver:v${stdout.trim()}\n`,
  );
  const { code, stderr } = await master.call(
    "eval",
    "control_plane_files write && create_manifests && cp $bundle/manifests/* $manifests",
  );
  assert.equal(code, 0, stderr);
  return master;
}

Deno.test("control_plane_has_settings compares manifests with those that kubeadm would write", async () => {
  await using master = await masterWithManifests();
  const same = await master.call("control_plane_has_settings");
  assert.equal(same.code, 0, same.stderr);
  await master.node.shell(
    `sed --in-place 's/profiling=false/profiling=true/' ${manifests}/kube-scheduler.yaml`,
  );
  const other = await master.call("control_plane_has_settings");
  assert.equal(other.code, 1);
  assert.match(other.stderr, /kube-scheduler has other settings than the definition/);
});

Deno.test("control_plane_has_settings notices a program that still runs with its old settings", async () => {
  await using master = await masterWithManifests();
  await master.addProgram("ps", "echo 100");
  const { code, stderr } = await master.call("control_plane_has_settings");
  assert.equal(code, 1);
  assert.match(stderr, /kube-apiserver was started before its files last changed/);
});

Deno.test("control_plane_has_settings waits for a scheduler that has just lost its lease", async () => {
  await using master = await masterWithManifests();
  await master.addProgram(
    "pidof",
    "[ $1 != kube-scheduler ] || [ $(echo >>/run/asked; wc -l </run/asked) -gt 3 ] && echo 1",
  );
  const { code, stderr } = await master.call("control_plane_has_settings");
  assert.equal(code, 0, stderr);
  assert.match(stderr, /finished waiting for the kubelet to start kube-scheduler again/);
});

Deno.test("a scheduler that does not answer on the loopback address is ready if its pod is", async () => {
  await using master = await masterWithManifests();
  await master.addProgram("curl", "exit 7");
  for (const [ready, code] of [[false, 1], [true, 0]]) {
    await master.addProgram("kubectl", `echo ${ready} $(date --iso-8601=seconds)`);
    assert.equal((await master.call("program_is_ready", "kube-scheduler")).code, code);
  }
});

Deno.test("a program that keeps exiting gets its old settings back", async () => {
  await using master = await masterWithManifests();
  const old = "    - --event-ttl=3h\n";
  await master.write(`${manifests}/kube-apiserver.yaml`, old);
  await master.addProgram(
    "kubectl",
    `grep --quiet event-ttl=3h ${manifests}/kube-apiserver.yaml && echo true $(date --iso-8601=seconds)`,
  );
  await master.addProgram("pidof", `grep --quiet event-ttl=3h ${manifests}/$1.yaml && echo 1`);
  await master.addProgram("etcdctl", "");
  const logs = "/var/log/pods/kube-system_kube-apiserver-master0_1/kube-apiserver";
  // The kubelet writes them after hakube has changed the manifest.
  const failingStarts =
    `(mkdir -p ${logs}; for each in 0 2 4 6; do sleep 2; echo T stderr F unknown flag >${logs}/$each.log; done) &`;
  const { code, stdout, stderr } = await master.call(
    "eval",
    `${failingStarts} replace_manifests`,
  );
  assert.equal(code, 1);
  assert.match(stdout, /^- {4}- --event-ttl=3h$/m);
  assert.match(stderr, /unknown flag\n[^]*kube-apiserver did not start with its new settings/);
  assert.equal((await master.node.shell(`cat ${manifests}/kube-apiserver.yaml`)).stdout, old);
});

Deno.test("while the API server has no manifest, a boot or the end of the script gives it one", async () => {
  await using master = await masterWithManifests();
  const manifest = `${manifests}/kube-apiserver.yaml`;
  await master.write("/var/lib/hakube/manifests/kube-apiserver.yaml", "old\n");
  await master.write("/run/new", "new\n");
  const { stdout } = await master.call(
    "eval",
    `wait_for() { test ! -e ${manifest}; cat /etc/tmpfiles.d/hakube-*; kill $BASHPID; sleep 5; }
    stop_and_put_manifest /run/new kube-apiserver || cat ${manifest} /etc/tmpfiles.d/hakube-*`,
  );
  assert.equal(
    stdout,
    `C ${manifest} - - - - /var/lib/hakube/manifests/kube-apiserver.yaml\nnew\n`,
  );
});

Deno.test("a wrong setting is also undone after a power cut", async () => {
  await using master = await masterWithManifests();
  // The power failed after hakube had written the new manifest, with which the program does not start.
  const old = "    - --event-ttl=3h\n";
  await master.write("/var/lib/hakube/manifests/kube-apiserver.yaml", old);
  await master.addProgram("pidof", "exit 1");
  await master.addProgram("systemctl", "");
  const { code, stderr } = await master.call(
    "eval",
    'in_seconds() { echo "$1"; }; has_passed() { true; }; replace_manifests',
  );
  assert.equal(code, 1);
  assert.match(stderr, /kube-apiserver did not start with its new settings/);
  assert.equal((await master.node.shell(`cat ${manifests}/kube-apiserver.yaml`)).stdout, old);
});

Deno.test("the kubelet gets its old settings back if it does not keep running", async () => {
  await using worker = await ScriptedNode.make("apply_settings", "worker");
  await worker.writeDecisions({});
  const settings = "/var/lib/kubelet/config.yaml";
  await worker.write(settings, "maxPods: 110\n");
  await worker.addProgram("kubeadm", `echo maxPods: -1 >${settings}`);
  await worker.addProgram("systemctl", "touch /run/restarted; [ $1 = restart ]");
  for (const name of ["kubectl", "curl"]) await worker.addProgram(name, "");
  await worker.addProgram("journalctl", "echo invalid maxPods");
  await worker.addProgram("pidof", "echo 1");
  await worker.addProgram("ps", "[ -e /run/restarted ] && echo 0 || echo 100");
  // The test does not wait a minute.
  const { code, stderr } = await worker.call(
    "eval",
    'in_seconds() { echo "$1"; }; has_passed() { true; }; configure_kubelet',
  );
  assert.equal(code, 1);
  assert.match(stderr, /invalid maxPods\n[^]*did not work with the new settings of the kubelet/);
  assert.equal((await worker.node.shell(`cat ${settings}`)).stdout, "maxPods: 110\n");
});

Deno.test("kubeconfigs get the new address of the API, but a master's own address stays", async () => {
  await using master = await ScriptedNode.make("apply_settings");
  const server = (address: string) => `clusters:\n- cluster:\n    server: https://${address}\n`;
  const own = server(`${master.spec.node.privateIP}:6443`);
  await master.write("/etc/kubernetes/kubelet.conf", own);
  await master.write("/etc/kubernetes/admin.conf", server("[fd00::8]:6443"));
  await master.writeDecisions({ oldAddresses: "10.20.0.8:6443 [fd00::8]:6443" });
  await master.addProgram("kubectl", "");
  await master.addProgram("systemctl", "");
  assert.equal((await master.call("old_kubeconfigs")).stdout, "/etc/kubernetes/admin.conf\n");
  const { code, stderr } = await master.call("update_kubeconfigs");
  assert.equal(code, 0, stderr);
  const shown = await master.node.shell("cat /etc/kubernetes/{admin,kubelet}.conf");
  assert.equal(shown.stdout, server("10.20.0.9:6443") + own);
});

Deno.test("download_kubelet_settings uses the options of the installed kubeadm, not of the defined one", async () => {
  await using worker = await ScriptedNode.make("apply_settings", "worker");
  await worker.writeDecisions({});
  const argumentsFor = async (version: string) => {
    await worker.addProgram(
      "kubeadm",
      `if [ $1 = version ]; then echo ${version}; else echo "$*"; fi`,
    );
    const { code, stdout, stderr } = await worker.call("download_kubelet_settings");
    assert.equal(code, 0, stderr);
    return stdout;
  };
  assert.equal(await argumentsFor("v1.31.14"), "upgrade node phase kubelet-config\n");
  assert.match(await argumentsFor("v1.32.3"), /^upgrade node phase kubelet-config --config=/);
});

Deno.test("download_kubelet_settings restarts a master's kubelet only if the API server has no pod", async () => {
  await using master = await ScriptedNode.make("apply_settings");
  await master.writeDecisions({});
  await master.addProgram("systemctl", 'echo "$*" && touch /run/pod');
  await master.addProgram(
    "kubectl",
    'if [ -e /run/pod ]; then echo pod/kube-apiserver; else echo "$*" | grep --quiet ignore-not-found; fi',
  );
  await master.addProgram("kubeadm", '[ "$1" = version ] || test -e /run/pod');
  for (const expected of ["restart kubelet\n", ""]) {
    const { code, stdout, stderr } = await master.call("download_kubelet_settings");
    assert.deepEqual({ code, stdout }, { code: 0, stdout: expected }, stderr);
  }
});

Deno.test("download_kubelet_settings leaves a master's kubelet alone if the API server does not answer", async () => {
  await using master = await ScriptedNode.make("apply_settings");
  await master.writeDecisions({});
  for (const name of ["systemctl", "kubeadm"]) await master.addProgram(name, `echo ${name}`);
  await master.addProgram("kubectl", "echo connection refused >&2; exit 1");
  const { code, stdout, stderr } = await master.call(
    "eval",
    "has_passed() { true; }; download_kubelet_settings",
  );
  assert.deepEqual({ code, stdout }, { code: 1, stdout: "" });
  assert.match(stderr, /connection refused/);
});

Deno.test("kube_proxy_object finds each object, also if kubeadm has a directory with patches", async () => {
  await using master = await ScriptedNode.make("apply_settings");
  const [configMap, daemonSet] = [
    "apiVersion: v1\nkind: ConfigMap\n",
    "apiVersion: apps/v1\nkind: DaemonSet\n",
  ];
  for (const separator of ["---\n", "---"]) {
    await master.write("/run/printed", `---\n${configMap}${separator}${daemonSet}`);
    await master.addProgram("kubeadm", "cat /run/printed");
    for (const [kind, expected] of [["ConfigMap", configMap], ["DaemonSet", daemonSet]]) {
      const script = `stage_configuration() { :; }; kube_proxy_object ${kind}`;
      const { stdout, stderr } = await master.call("eval", script);
      assert.equal(stdout, expected, stderr);
    }
  }
});
