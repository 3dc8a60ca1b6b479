// needs: node namespaces, openssl
import assert from "node:assert/strict";
import { join } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { nodeGreeting } from "../../support/samples/node_greeting.ts";
import { Rendering } from "../../support/in_process/rendering.ts";
import { LauncherProcess } from "../../support/node/launcher_process.ts";
import { makeNodeNamespace, type NodeNamespace } from "../../support/node/node_namespace.ts";

/** Tests which facts `lib/launcher/main.sh` reports, which requests it refuses, and that it leaves no files. */

const noSuchHash = "0".repeat(64);

/** Checks that no run was started, and that no part of a bundle exists. */
async function assertNothingLeft(node: NodeNamespace): Promise<void> {
  const remains = await node.shell(
    "mountpoint -q /run/hakube/bundle && echo mounted; ls /run/hakube/bundle /var/log/hakube; " +
      "ls /run/hakube/current.json /run/hakube/after-run.sh",
  );
  assert.equal(remains.stdout.replaceAll(/^(\/.*:)?\n/gm, ""), "");
  await using launcher = await LauncherProcess.open(node);
  assert.equal(launcher.greeting.run, null);
}

/** Adds a program to the node. It takes precedence over the machine's own. */
async function addProgram(node: NodeNamespace, name: string, commands: string): Promise<void> {
  const path = `${node.directory}/usr/local/bin/${name}`;
  await Deno.writeTextFile(path, `#!/bin/bash\n${commands}\n`, { mode: 0o755 });
}

Deno.test("the launcher reports that a new machine is empty", async () => {
  await using node = await makeNodeNamespace();
  await using launcher = await LauncherProcess.open(node);
  const { clock } = launcher.greeting;
  assert.ok(Math.abs(clock - Date.now() / 1000) < 60, `${clock}`);
  assert.deepEqual(launcher.greeting, nodeGreeting({ clock }));
});

Deno.test("the launcher reports a master's state, and whether etcd knows the cluster", async () => {
  await using node = await makeNodeNamespace();
  await node.shell(`
    mkdir -p /var/lib/etcd/member /var/lib/hakube /etc/kubernetes/manifests /etc/kubernetes/pki /etc/etcd/pki
    touch /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/kubelet.conf /etc/etcd/pki/server.key
    printf ca >/etc/kubernetes/pki/ca.crt
    echo ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.88.0.10:2380 >/etc/etcd/etcd.env
    echo '{"event":"fact","name":"etcdClusterId","value":"7"}' >/var/lib/hakube/journal.jsonl`);
  await addProgram(node, "etcd", "echo 'etcd Version: 3.6.14'; echo 'Git SHA: 1'");
  await addProgram(node, "systemctl", "true");
  await addProgram(
    node,
    "dpkg-query",
    "echo 'kubeadm installed 1.37.2-1.1'; echo 'kubelet installed 1.37.1-1.1'; " +
      "echo 'containerd.io config-files 2.3.7-1~debian.13~trixie'; exit 1",
  );
  const keys: unknown[] = [];
  const all = "printf '%s\\n\\n' /hakube/initialised /hakube/removed/w1 /hakube/removed/w2.lan";
  for (const commands of [all, "echo /hakube/upgrading", "exit 1"]) {
    await addProgram(node, "etcdctl", commands);
    await using launcher = await LauncherProcess.open(node);
    keys.push([launcher.greeting.initialised, launcher.greeting.removedNodes]);
  }
  assert.deepEqual(keys, [["yes", ["w1", "w2.lan"]], ["no", []], ["unknown", []]]);
  await using launcher = await LauncherProcess.open(node);
  const { run: _run, initialised: _initialised, clock: _clock, ...greeting } = launcher.greeting;
  assert.deepEqual(greeting, {
    hakube: "ready",
    protocol: 1,
    lastRun: null,
    lastChange: null,
    runs: [],
    etcdData: true,
    etcdHadQuorum: true,
    etcdPeerUrl: "https://10.88.0.10:2380",
    etcdClusterId: "",
    changes: "",
    claim: undefined,
    etcdVersion: "3.6.14",
    removedNodes: [],
    controlPlane: true,
    joined: true,
    kubeletHasCertificate: false,
    caSha256: "6959097001d10501ac7d54c0bdb8db61420f658f2922cc26e46d536119a31126",
    endedCertificates: [],
    kubeadmVersion: "1.37.2",
    kubeletVersion: "1.37.1",
    // The package was removed, but its configuration files still exist.
    containerdVersion: "",
    scriptSha256: "",
    hakubeVersion: "",
    sharedKeys: "",
    secretHistory: "",
    unfinished: false,
  });
});

Deno.test("the launcher lists expired certificates, but not damaged or foreign ones", async () => {
  await using node = await makeNodeNamespace();
  const assets = await Deno.makeTempDir({ prefix: "hakube-ended-" });
  try {
    const clock = new FixedClock("2020-01-01T00:00:00Z");
    await Object.assign(new Rendering(denoFiles, assets), { clock }).render();
    await Deno.mkdir(`${node.directory}/etc/etcd/pki`, { recursive: true });
    await Deno.mkdir(`${node.directory}/etc/kubernetes/pki`, { recursive: true });
    const copy = (from: string, to: string) =>
      Deno.copyFile(join(assets, "pki", from), `${node.directory}${to}`);
    await copy("etcd/etcd-m0-server.pem", "/etc/etcd/pki/server.crt");
    await copy("etcd/etcd-m0-server.pem", "/etc/kubernetes/pki/added-by-an-administrator.crt");
    await copy("kubernetes/front-proxy-ca.crt", "/etc/kubernetes/pki/front-proxy-client.crt");
    await Deno.writeTextFile(`${node.directory}/etc/etcd/pki/peer.crt`, "nothing");
    await using launcher = await LauncherProcess.open(node);
    assert.deepEqual(launcher.greeting.endedCertificates, ["/etc/etcd/pki/server.crt"]);
  } finally {
    await Deno.remove(assets, { recursive: true });
  }
});

Deno.test("the launcher describes services, files and the key host, and then starts a run", async () => {
  await using node = await makeNodeNamespace();
  await addProgram(node, "systemctl", "echo Id=containerd.service; echo ActiveState=active");
  await node.shell(`mkdir -p /etc/hakube /var/lib/hakube; touch /etc/hakube/host.list
    printf a | tee /etc/a.conf '/etc/"\xe4.conf'; chmod 640 /etc/a.conf; touch --date=@7 /etc/a.conf
    echo 'echo "sysctl kernel.core_pattern |/bin/%p"' >/var/lib/hakube/script.sh`);
  await using launcher = await LauncherProcess.open(node);
  const { text } = JSON.parse(await launcher.describe("/etc/*.conf", "/etc/missing"));
  assert.match(text, /^Id=containerd.service\nActiveState=active\n\n/);
  assert.ok(text.includes(`\n${sha256("a")}  /etc/a.conf\n`), text);
  assert.match(text, /^0640 root 7 {2}\/etc\/a.conf$/m);
  assert.match(text, /\nsysctl kernel.core_pattern \|\/bin\/%p$/);
  assert.deepEqual(await launcher.start("run-1", "echo ran"), { hakube: "started" });
  assert.match(await launcher.rest(), /^ran\n/);
});

Deno.test("the launcher refuses a script that differs from the announced one", async () => {
  await using node = await makeNodeNamespace();
  await using launcher = await LauncherProcess.open(node);
  const options = { scriptSha256: noSuchHash, secrets: { key: "k" } };
  assert.deepEqual(await launcher.start("run-1", "echo ran >/var/log/ran", options), {
    hakube: "refused",
    reason: "the bundle contains a different script than announced",
  });
  await launcher.rest();
  await assertNothingLeft(node);
  assert.equal((await node.shell("cat /var/log/ran")).stdout, "");
});

Deno.test("the launcher refuses an incomplete or damaged bundle, and leaves no files", async () => {
  await using node = await makeNodeNamespace();
  for (const damage of [{ bundleLength: 600 }, { bundleSha256: noSuchHash }]) {
    await using launcher = await LauncherProcess.open(node);
    const answer = await launcher.start("run-1", "echo ran", { ...damage, secrets: { key: "k" } });
    assert.deepEqual(answer, { hakube: "refused", reason: "the bundle arrived incomplete" });
    await launcher.rest();
    await assertNothingLeft(node);
  }
});

Deno.test("a launcher that loses the connection during the upload leaves no files", async () => {
  await using node = await makeNodeNamespace();
  await using launcher = await LauncherProcess.open(node);
  const answer = launcher.request(`start run-1 ${noSuchHash} 1000 ${noSuchHash} ann\nfirst bytes`);
  await launcher.hangUp();
  assert.deepEqual(await answer, { hakube: "refused", reason: "the bundle arrived incomplete" });
  await launcher.rest();
  await assertNothingLeft(node);
});

const hash = "a".repeat(64);
const hostileRequests = [
  "",
  "start",
  "attach",
  "rm -rf /var/log",
  `start ../../etc/x ${hash} 1 ${hash} ann`,
  `start $(touch${" "}/var/log/owned) ${hash} 1 ${hash} ann`,
  `start run ${hash} 1;touch ${hash} ann`,
  `start run ${hash} -1 ${hash} ann`,
  `start run ${hash} 1 ${hash} ann";touch\t/var/log/owned`,
  `start run ${hash} 1 ${hash} ann extra`,
  `start run ${hash} 99999999999999999999 ${hash} ann`,
  `start run ${hash.toUpperCase()} 1 ${hash} ann`,
  "attach ../../../etc/passwd 0",
  "attach /etc/passwd 0",
  "attach run a[$(touch${IFS}/var/log/owned)]",
  "attach run 010",
  "attach run 9223372036854775807",
  "attach run 0 quit",
  "\u0000quit now",
  "x".repeat(100_000),
];

Deno.test("the launcher refuses unknown requests, and does nothing", async () => {
  await using node = await makeNodeNamespace();
  await Promise.all(hostileRequests.map(async (request) => {
    await using launcher = await LauncherProcess.open(node);
    assert.deepEqual(await launcher.request(`${request}\n`), {
      hakube: "refused",
      reason: "unknown request",
    }, request.slice(0, 100));
    assert.equal(await launcher.rest(), "");
  }));
  await assertNothingLeft(node);
  assert.equal((await node.shell("ls /var/log")).stdout, "");
});

Deno.test("attach refuses an unknown run", async () => {
  await using node = await makeNodeNamespace();
  await using launcher = await LauncherProcess.open(node);
  assert.deepEqual(await launcher.request("attach run-9 0\n"), {
    hakube: "refused",
    reason: "there is no log of run run-9 on this node",
  });
});

Deno.test("the launcher exits without an answer when the client sends no request", async () => {
  await using node = await makeNodeNamespace();
  for (const leave of ["quit\n", ""]) {
    await using launcher = await LauncherProcess.open(node);
    await assert.rejects(async () => {
      const answer = launcher.request(leave);
      await launcher.hangUp();
      await answer;
    }, /not a launcher's answer: $/);
  }
  await assertNothingLeft(node);
});

Deno.test("the launcher refuses the setsid runner on a machine with systemd, and leaves no files", async () => {
  await using node = await makeNodeNamespace();
  await node.shell("mkdir -p /run/systemd/system");
  await using launcher = await LauncherProcess.open(node);
  assert.deepEqual(await launcher.start("run-1", "echo ran", { secrets: { key: "k" } }), {
    hakube: "refused",
    reason: "the setsid runner cannot be used on machines with systemd",
  });
  await launcher.rest();
  await assertNothingLeft(node);
});
