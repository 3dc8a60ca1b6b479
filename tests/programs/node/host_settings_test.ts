// needs: node namespaces, iptables, nft
import assert from "node:assert/strict";
import { completeHost } from "../../../src/definition/host_settings.ts";
import type { HostInput } from "../../../src/definition/keys/host_keys.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Runs the step with real files and kernel settings. systemd and the watch are stand-ins; the scenario `host` has both. */

const text = "$(touch /run/ran) `id` \\n\nEND_OF_FILE\n";
const setting = "/proc/sys/net/ipv4/tcp_rmem";

async function workerWith(host: HostInput): Promise<ScriptedNode> {
  const worker = await ScriptedNode.make(undefined, "worker", (definition) => ({
    ...definition,
    workers: definition.workers.map((node) => ({
      ...node,
      ...completeHost({
        fileText: (name) => name === "disk" ? "What=/dev/sdb\nWhere=/var/lib/etcd" : text,
      }, host),
    })),
  }));
  await worker.writeDecisions({});
  await worker.addProgram("systemctl", 'echo "$@" >>/run/systemctl; [ $1 != show ] || date');
  await worker.addProgram("kubectl", "");
  await worker.addProgram("curl", "");
  await worker.write("/etc/kubernetes/kubelet.conf", "");
  await worker.write("/etc/old", "original\n");
  return worker;
}

/** In a network of its own, so that no setting of this machine changes. `call` runs code in the boot script. */
async function run(
  { node }: ScriptedNode,
  commands: string,
): Promise<{ stdout: string; stderr: string }> {
  await Deno.writeTextFile(
    `${node.directory}/run/test.sh`,
    `call() { bash /run/script.sh eval "$1"; }\necho 4096 8192 16384 >${setting}\n${commands}`,
  );
  return await node.shell("unshare --net bash /run/test.sh");
}

const host: HostInput = {
  sysctl: { "net.ipv4.tcp_rmem": "4096 9000 20000" },
  files: {
    "/etc/old": { source: "a", restart: "reader" },
    "/etc/new/file": { source: "a", mode: "0755" },
  },
};

const show = `cat /etc/old ${setting}; find /etc/new /etc/sysctl.d /etc/hakube -type f`;
const asBefore = "original\n4096\t8192\t16384\n";

Deno.test("host writes files and settings as they are, and puts the originals back without the key", async () => {
  await using worker = await workerWith(host);
  const { stdout, stderr } = await run(
    worker,
    `
    call 'watch_machine() { :; }; apply_host_settings; host_has_settings; host_state' && cat /etc/new/file
    sed -i 's/^host_settings_files/unused/' /run/script.sh
    call 'runs_pods() { false; }; apply_host_settings'
    ${show}; ls /run/ran; grep --count 'restart reader' /run/systemctl`,
  );
  const state =
    "file /etc/new/file \nfile /etc/old reader\nsysctl net.ipv4.tcp_rmem 4096 9000 20000\n";
  assert.equal(stdout, `${state}${text}${asBefore}2\n`, stderr);
});

Deno.test("a node undoes a change of host that fails, or after which it does not work", async () => {
  const cases = [[host, /did not work with/], [{
    ...host,
    sysctl: { ...host.sysctl, "net.ipv4.tcp_wmem": "many" },
  }, /does not accept many/]] as const;
  for (const [wanted, words] of cases) {
    await using worker = await workerWith(wanted);
    const { stdout, stderr } = await run(
      worker,
      `call 'watch_machine() { false; }; apply_host_settings' || { ${show}; call 'saved_paths $originals'; }`,
    );
    assert.equal(stdout, asBefore, stderr);
    assert.match(stderr, words);
  }
});

Deno.test("a node that has joined refuses a disk that would hide its data", async () => {
  for (const path of ["/var/lib/containerd", "/var/lib/my volumes-é.%d"]) {
    await using worker = await workerWith({ mounts: [{ device: "/dev/sdb", path }] });
    const { stdout, stderr } = await run(
      worker,
      `mkdir -p '${path}/db'; touch '${path}/db/a'; call apply_host_settings; find /etc -name '*.mount'`,
    );
    assert.equal(stdout, "");
    assert.ok(stderr.includes(`would hide the data in ${path};`), stderr);
  }
});

Deno.test("containerd stops for its disk, and files for that disk come after the mount", async () => {
  const path = "/var/lib/containerd";
  await using worker = await workerWith({
    mounts: [{ device: "tmpfs", path }],
    files: { [`${path}/file`]: { source: "a", mode: "0040" } },
  });
  await worker.addProgram(
    "systemctl",
    `echo "$@" >>/run/systemctl
    case $* in
      is-enabled*) echo enabled ;;
      is-active*.mount) echo active ;;
      start*.mount) mountpoint -q ${path} || { mkdir ${path}; mount -t tmpfs tmpfs ${path}; } ;;
    esac`,
  );
  const { stdout, stderr } = await run(
    worker,
    `rm /etc/kubernetes/*; mkdir ${path}; touch ${path}/meta.db; call 'apply_host_settings; host_has_settings' && ls ${path}; grep -m 3 ^st /run/systemctl`,
  );
  assert.equal(
    stdout,
    "file\nstop containerd\nstart var-lib-containerd.mount\nstart containerd\n",
    stderr,
  );
});

Deno.test("a disk that brings data of etcd ends the run, and the next one continues", async () => {
  const path = "/var/lib/etcd";
  await using worker = await workerWith({ mounts: [{ device: "tmpfs", path }] });
  await worker.addProgram(
    "systemctl",
    `case $* in
      is-enabled*) echo enabled ;;
      is-active*.mount) echo active ;;
      start*.mount) mountpoint -q ${path} || { mkdir -p ${path}; mount -t tmpfs tmpfs ${path}; mkdir ${path}/member; } ;;
    esac`,
  );
  const { stdout, stderr } = await run(
    worker,
    `rm /etc/kubernetes/*; for _ in 1 2; do call apply_host_settings; echo $?; done; ls ${path}`,
  );
  assert.equal(stdout, "1\n0\nmember\n", stderr);
  assert.match(stderr, /its data is untouched; run the same command again/);
});

Deno.test("a node keeps a change only if a new login confirms it, also before it has joined", async () => {
  await using worker = await workerWith(host);
  await worker.writeDecisions({ loginSeconds: "0" });
  const refused = await run(worker, `rm /etc/kubernetes/*; call apply_host_settings >&2; ${show}`);
  assert.equal(refused.stdout, asBefore, refused.stderr);
  assert.match(refused.stderr, /no new login has confirmed/);
  await worker.writeDecisions({ loginSeconds: "30" });
  const confirmed = await run(
    worker,
    "call apply_host_settings | while read -r _; do rm /run/hakube/bundle/login-*; done; cat /etc/old",
  );
  assert.equal(confirmed.stdout, text, confirmed.stderr);
});

Deno.test("the next run tries an interrupted change again, and can still undo it", async () => {
  await using worker = await workerWith(host);
  const { stdout, stderr } = await run(
    worker,
    `call 'watch_machine() { exit; }; apply_host_settings'; call host_has_settings
    call 'watch_machine() { false; }; apply_host_settings'; ${show}`,
  );
  assert.equal(stdout, asBefore, stderr);
  assert.match(stderr, /an earlier change did not finish/);
});

Deno.test("a service that stops during the watch gets its old file back", async () => {
  await using worker = await workerWith(host);
  await worker.addProgram(
    "systemctl",
    '[ "$1 $3" != "is-active reader" ] || [ ! -e /run/stopped ]',
  );
  const { stdout, stderr } = await run(
    worker,
    `call 'watch_machine() { touch /run/stopped; }; apply_host_settings'; ${show}`,
  );
  assert.equal(stdout, asBefore, stderr);
  assert.match(stderr, /reader has stopped/);
});

Deno.test("a reset unmounts and disables a disk, also after a run that did not finish", async () => {
  await using worker = await workerWith({
    files: { "/etc/systemd/system/var-lib-etcd.mount": "disk" },
  });
  const { stdout, stderr } = await run(
    worker,
    "rm /etc/kubernetes/*; call 'change_host; remove_host_settings'; grep mount /run/systemctl",
  );
  assert.equal(stdout, "stop var-lib-etcd.mount\ndisable --quiet var-lib-etcd.mount\n", stderr);
});

Deno.test("no disk is mounted over data, or in place of another disk", async () => {
  const cases: [HostInput, string, RegExp][] = [
    [{ services: ["var-lib-etcd.mount"] }, "touch /var/lib/etcd/db;", /would hide the data/],
    [
      { files: { "/etc/systemd/system/var-lib-etcd.mount": "disk" } },
      "mount -t tmpfs other /var/lib/etcd;",
      /another disk than .dev.sdb/,
    ],
  ];
  for (const [wanted, prepare, words] of cases) {
    await using worker = await workerWith(wanted);
    assert.match(
      (await run(worker, `mkdir /var/lib/etcd; ${prepare} call apply_host_settings`)).stderr,
      words,
    );
  }
});

Deno.test("a machine that joins by itself gets the same files, settings and services", async () => {
  await using worker = await workerWith({ ...host, services: ["reader"] });
  const once =
    new URL("../../../templates/lib/steps/host_settings_once.sh", import.meta.url).pathname;
  const { stdout, stderr } = await run(
    worker,
    `call '. ${once}; set_up_host' && cat /etc/old ${setting} && tail -n 1 /run/systemctl`,
  );
  assert.equal(stdout, `${text}4096\t9000\t20000\nenable --quiet --now reader\n`, stderr);
});

Deno.test("an undo removes new rules of the firewall, and keeps those that the site had", async () => {
  await using worker = await workerWith(host);
  const table = (name: string) =>
    `nft 'table ${name} { chain input { type filter hook input priority 0; policy drop; }; }'`;
  const { stdout, stderr } = await run(
    worker,
    `${table("ip filter")}; ${table("inet site")}; call save_way_in
    ${
      table("inet kubernetes_fw")
    }; nft delete table inet site; nft add rule ip filter input tcp dport 22 drop
    call restore_firewall; nft list ruleset | grep -oE 'table inet [a-z_]+|drop' | sort`,
  );
  assert.equal(stdout, "drop\ndrop\ntable inet site\n", stderr);
});

const bundled = "/run/hakube/bundle/secrets/etc/new/key";
const withSecret: HostInput = { files: { "/etc/new/key": { secretFile: "a", restart: "reader" } } };

/** Prints the files in which another user could read a secret. */
const readable =
  "find /etc /var -type d ! -perm -o=x -prune -o -type f -perm /044 -print0 | xargs -0 grep -l MARKER";

Deno.test("a secret file arrives byte for byte, follows a change, and only root can ever read it", async () => {
  await using worker = await workerWith(withSecret);
  await worker.write(bundled, "MARKER-1\0\r\n.");
  // `chmod` comes after the content.
  await worker.addProgram("chmod", `${readable} >&2; exec /bin/chmod "$@"`);
  const { stdout, stderr } = await run(
    worker,
    `apply() { call "watch_machine() { ${readable}; $1; }; apply_host_settings; host_has_settings"; }
    apply true && cmp ${bundled} /etc/new/key && stat --format=%a /etc/new /etc/new/key
    echo MARKER-2 >${bundled}
    call host_has_settings || echo differs
    apply false || head -c 8 /etc/new/key
    apply true && cat /etc/new/key
    grep -rl MARKER /etc /var /run/script.sh; grep --count 'restart reader' /run/systemctl`,
  );
  assert.equal(stdout, "755\n600\ndiffers\nMARKER-1MARKER-2\n/etc/new/key\n4\n", stderr);
  assert.doesNotMatch(stderr, /MARKER|key\.hakube-new/);
});

Deno.test("a secret file stays if a restore lacks it, and goes with its entry or with a reset", async () => {
  const removals = [
    "sed -i 's/^host_settings_/unused_/' /run/script.sh; call 'runs_pods() { false; }; apply_host_settings'",
    "call remove_host_settings",
  ];
  for (const removal of removals) {
    await using worker = await workerWith(withSecret);
    await worker.write(bundled, "MARKER\n");
    const { stdout, stderr } = await run(
      worker,
      `apply() { call 'watch_machine() { :; }; apply_host_settings; host_has_settings'; }
      apply; rm ${bundled}; apply && cat /etc/new/key
      ${removal}; grep -rl MARKER /etc /var`,
    );
    assert.equal(stdout, "MARKER\n", stderr);
  }
});
