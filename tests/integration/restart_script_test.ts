import assert from "node:assert/strict";
import { ScriptedNode } from "./scripted_node.ts";

const manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml";

/** A program that has run for this long. The functions say when it is stopped, and when it has no manifest. */
function withProgram(seconds: number): string {
  return `
    process_age() { echo ${seconds}; }
    stop_static_pod() { echo stopped; }
    wait_for() { if [ ! -e ${manifest} ]; then echo "waited for $2"; fi; }`;
}

async function masterWithManifest(): Promise<ScriptedNode> {
  const master = await ScriptedNode.make("use_keys");
  await master.write(manifest, "the pod\n");
  await master.node.shell(`touch --date=@1000000 ${manifest}`);
  return master;
}

Deno.test("a program that has started in the last ten minutes gets a new pod, after its graceful stop", async () => {
  await using master = await masterWithManifest();
  const { code, stdout, stderr } = await master.call(
    "eval",
    `${withProgram(600)}; stop_for_restart kube-scheduler`,
  );
  assert.equal(code, 0, stderr);
  assert.deepEqual(stdout.trim().split("\n"), [
    "stopped",
    "waited for kube-scheduler to stop",
    "waited for the kubelet to remove its pod",
  ]);
  const after = await master.node.shell(
    `stat --format="%a %Y" ${manifest}; cat ${manifest}; ls /etc/tmpfiles.d`,
  );
  assert.equal(after.stdout, "600 1000000\nthe pod\n");
});

Deno.test("an older program keeps its pod, because the kubelet starts it again at once", async () => {
  await using master = await masterWithManifest();
  const { stdout } = await master.call(
    "eval",
    `${withProgram(601)}; stop_for_restart kube-scheduler`,
  );
  assert.equal(stdout, "stopped\n");
});

Deno.test("after a power cut while the pod is removed, systemd puts its manifest back", async () => {
  await using master = await masterWithManifest();
  await master.call("eval", "wait_for() { kill -s KILL $BASHPID; }; recreate_pod kube-scheduler");
  assert.equal((await master.node.shell(`test -e ${manifest}`)).code, 1);
  const boot = await master.node.shell(
    `systemd-tmpfiles --create /etc/tmpfiles.d/hakube-*.conf && cat ${manifest}`,
  );
  assert.equal(boot.stdout, "the pod\n", boot.stderr);
});
