// needs: node namespaces, apt-get, gcc, kubeadm
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { openPreflight } from "../../../src/preflight/preflight_protocol.ts";
import { outputOf } from "../../support/run_program.ts";
import { labProgram } from "../../support/lab_program.ts";
import { processConnection } from "../../support/node/process_connection.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Runs single functions of the boot script on machines that other people have used and configured before. */

Deno.test("turn_off_swap changes only the lines of fstab whose type is swap", async () => {
  await using node = await ScriptedNode.make();
  // The real program would turn off the swap of the machine that runs the test.
  await node.addProgram("swapoff", "");
  await node.addProgram("systemctl", "");
  const kept = [
    "UUID=1111 / ext4 errors=remount-ro 0 1",
    "UUID=3333 /var/lib/longhorn ext4 defaults 0 2 # the old swap disk",
    "UUID=4444 /srv/swap ext4 defaults 0 2",
    "# /dev/sdb none swap sw 0 0",
    "/swap /mnt none bind 0 0",
  ];
  const swap = [
    "UUID=2222 none  swap sw 0 0",
    "/swapfile\tnone\tswap",
    "  LABEL=s none swap sw 0 0",
  ];
  await node.write("/etc/fstab", [...kept, ...swap, ""].join("\n"));
  const { code, stderr } = await node.call("turn_off_swap");
  assert.equal(code, 0, stderr);
  assert.equal((await node.call("swap_in_fstab")).code, 1);
  assert.deepEqual(
    (await node.node.shell("cat /etc/fstab")).stdout.trimEnd().split("\n"),
    [...kept, ...swap.map((line) => `# hakube: ${line}`)],
  );
});

Deno.test("wait_for_cloud_init does not wait for a cloud-init that never runs", async () => {
  await using node = await ScriptedNode.make();
  const cloudInit = (state: string) =>
    `if [ "$2" = --wait ]; then touch /run/waited; exit 1; fi; echo 'status: ${state}'`;
  await node.addProgram("cloud-init", cloudInit("not started"));
  assert.equal((await node.call("wait_for_cloud_init")).code, 0);
  assert.equal((await node.node.shell("ls /run/waited")).stdout, "");
  await node.addProgram("cloud-init", cloudInit("running"));
  const { code, stderr } = await node.call("wait_for_cloud_init");
  assert.equal(code, 0, stderr);
  assert.match(stderr, /^warning: cloud-init has failed, or has not finished after 300 s$/m);
  assert.equal((await node.node.shell("ls /run/waited")).stdout, "/run/waited\n");
});

Deno.test("wait_for_clock continues on a site without time servers", async () => {
  await using node = await ScriptedNode.make();
  await node.addProgram(
    "timedatectl",
    "case $* in *NTPSynchronized*) echo no ;; *NTP*) echo yes ;; esac",
  );
  await node.change("wait_for_clock", "wait_for 60", "wait_for 0");
  const { code, stdout, stderr } = await node.call("wait_for_clock");
  assert.equal(code, 0, stderr);
  assert.match(stderr, /^(waiting for the clock to be synchronized\n)timed out \1$/);
  assert.match(stdout, /^warning: no time server answers/);
});

Deno.test("a wait does not end early when the clock jumps", async () => {
  await using node = await ScriptedNode.make();
  await node.write("/run/clock.c", jumpingClock);
  const { directory } = node.node;
  await outputOf([
    "gcc",
    "-shared",
    "-fPIC",
    "-o",
    `${directory}/run/clock.so`,
    `${directory}/run/clock.c`,
  ]);
  const secondTry = "bash -c '[ -e /run/jumped ] || { touch /run/jumped; exit 1; }'";
  const { code, stderr } = await node.node.shell(
    `LD_PRELOAD=/run/clock.so bash /run/script.sh wait_for 60 'the second try' ${secondTry}`,
  );
  assert.equal(code, 0, stderr);
});

/** Replaces a function of libc for bash. When the file appears, the clock is a day ahead. */
const jumpingClock = `
struct time { long seconds, rest; };
int clock_gettime(int, struct time *);
int access(const char *, int);
int gettimeofday(struct time *now, void *zone) {
  clock_gettime(0, now);
  now->rest /= 1000;
  if (access("/run/jumped", 0) == 0) now->seconds += 86400;
  return 0;
}
`;

Deno.test("kubeadm tells the kubelet the node's name, whatever the hostname is", async (t) => {
  await using node = await ScriptedNode.make();
  const { nodeName } = node.spec.node;
  await node.addProgram("systemctl", "");
  await node.addProgram("kubelet", "");
  await node.call("control_plane_files", "write");
  const start = `${await labProgram("kubeadm")} init phase kubelet-start` +
    " --config=/etc/hakube/kubeadm-init.yaml";
  for (const hostname of [nodeName, "ip-10-20-0-10"]) {
    await t.step(hostname, async () => {
      const { code, stderr } = await node.node.shell(
        `mkdir -p /var/lib/kubelet && unshare --uts sh -c 'hostname ${hostname} && ${start}'`,
      );
      assert.equal(code, 0, stderr);
      const { stdout } = await node.node.shell("cat /var/lib/kubelet/kubeadm-flags.env");
      assert.equal(stdout.split(`--hostname-override=${nodeName}`).length, 2, stdout);
    });
  }
});

const statusOf = (name: string, more = "") =>
  `Package: ${name}\nStatus: install ok installed\nMaintainer: x <x@example.com>\n` +
  `Architecture: all\nVersion: 1.1\n${more}Description: x\n\n`;

Deno.test("preflight finds what other people's software has left on a machine", async () => {
  await using node = await ScriptedNode.make();
  const source = (key: string) =>
    `deb [signed-by=/k/${key}] https://download.example.com/linux /\n`;
  await node.write("/etc/apt/sources.list.d/docker.list", source("docker.asc"));
  await node.write("/etc/apt/sources.list.d/other.list", source("other.gpg"));
  await node.write(
    "/var/lib/dpkg/status",
    statusOf("runc") + statusOf("crun-runc") + statusOf("moby", "Provides: containerd, docker\n"),
  );
  await node.write("/etc/resolv.conf", "search example.com\nnameserver 127.0.0.1\n");
  await node.node.shell("mount -t tmpfs -o noexec none /usr/local/bin");
  const connection = processConnection(node.node.enter);
  await using session = await openPreflight(
    connection,
    await builtInPrograms(denoFiles).program("preflight"),
    "m0",
  );
  const profile = await session.ask("facts");
  assert.deepEqual(profile.packages, ["moby 1.1", "runc 1.1"]);
  assert.deepEqual((await session.ask("absent", "moby", "mob", "runc")).packages, ["mob"]);
  assert.match(profile.aptError, /^Conflicting values set for option Signed-By regarding source/);
  assert.deepEqual(profile.nameServers, ["127.0.0.1"]);
  assert.deepEqual(profile.noexec, ["/usr/local/bin"]);
});
