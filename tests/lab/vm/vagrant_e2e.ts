import { fileURLToPath } from "node:url";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { expectSuccess } from "../cluster/administrator.ts";
import { inNetwork, lab, networkNamespace, run } from "../cluster/lab.ts";
import { Timeline } from "../cluster/timeline.ts";
import { until } from "../../support/until.ts";
import { requirePrograms } from "../infra/vagrant/required_programs.ts";
import { makeVagrantSite, type VagrantSite } from "../infra/vagrant/vagrant_site.ts";
import { describeSystem, installVisibly, longTimeouts, print } from "./slow_machine.ts";

/**
 * Creates a master with Vagrant and libvirt, and installs hakube on it. The machine is emulated, so no KVM is necessary.
 * All addresses are in the lab's network, and the packages come from its mirror.
 */

const emulation = [
  "libvirtd",
  "virt-qemu-run",
  "qemu-system-x86_64",
  "qemu-img",
  "dnsmasq",
  "iptables",
] as const;
await requirePrograms("vagrant", "haproxy", "ruby", ...emulation);

/** An emulated processor needs seconds for a request. CoreDNS would never be ready, and leaders would lose their leases. */
const patience = { timeoutSeconds: 60 };
const coreDNS = { name: "coredns", readinessProbe: patience, livenessProbe: patience };
const patch = JSON.stringify({ spec: { template: { spec: { containers: [coreDNS] } } } });
const patches = "/var/tmp/patches";
const writePatches = `mkdir ${patches} && echo '${patch}' >${patches}/corednsdeployment.json`;
const withoutElection = { extraArgs: [{ name: "leader-elect", value: "false" }] };

Deno.test("vagrant up creates a machine with libvirt, and hakube installs a master on it", async (t) => {
  await using site = await makeVagrantSite();
  await using _lab = { [Symbol.asyncDispose]: async () => void await lab("down") };
  await lab("down");
  await lab("serve");
  await writeSettings(site);
  await using _servers = await startServers(site);
  const vagrant = (...args: string[]) => inSite(site, "vagrant", ...args);
  const hakube = (command: string) => {
    const settings = { cwd: site.directory, seconds: 600 };
    return expectSuccess(inNetwork([...hakubeCommand(), command, "cluster.json"], settings));
  };
  await new Timeline().steps(t, [
    ["vagrant up", async () => void await vagrant("up", "master0")],
    ["vagrant ssh", async () => print(await vagrant("ssh", "master0", "-c", describeSystem))],
    ["patches", async () => void await vagrant("ssh", "master0", "-c", writePatches)],
    ["render", async () => void await hakube("render")],
    ["preflight", async () => void await hakube("preflight")],
    ["install", () => installVisibly(site.directory)],
    ["vagrant destroy", async () => void await vagrant("destroy", "--force")],
  ]);
});

/** Adds the box, and the settings that only this test needs. */
async function writeSettings(site: VagrantSite): Promise<void> {
  const program = fileURLToPath(new URL("vagrant_box", import.meta.url));
  const directory = (await expectSuccess(run(program, [], { seconds: 1200 }))).trim();
  await Deno.writeTextFile(
    `${site.vagrantHome}/Vagrantfile`,
    `Vagrant.configure("2") do |config|
  config.vm.boot_timeout = 1800
  config.vm.provider "libvirt" do |libvirt|
    libvirt.uri = "qemu:///system?socket=${socketOf(site)}"
    libvirt.driver = "qemu"
    libvirt.kernel = "${directory}/kernel"
    libvirt.initrd = "${directory}/initrd"
    libvirt.cmd_line = "root=/dev/vda console=ttyS0 net.ifnames=0 ${fast}"
  end
end
`,
  );
  const definition = {
    mirrors: JSON.parse(await lab("mirrors")),
    kubeadm: {
      initConfiguration: { timeouts: longTimeouts, patches: { directory: patches } },
      clusterConfiguration: { controllerManager: withoutElection, scheduler: withoutElection },
    },
  };
  const settings = { masters: 1, workers: 0, masterMemory: 3072, box: "debian-12", definition };
  await Deno.writeTextFile(`${site.directory}/settings.yaml`, JSON.stringify(settings));
  await inSite(site, "vagrant", "box", "add", "--name", settings.box, `${directory}/debian.box`);
}

/** Settings that make an emulated kernel faster. */
const fast = "mitigations=off audit=0 clocksource=tsc tsc=reliable no_timer_check";

/**
 * Starts libvirt with its own directories, and HAProxy instead of the machine `lb`, which would be a second emulated
 * machine. All their processes stop with them.
 */
async function startServers(site: VagrantSite): Promise<AsyncDisposable> {
  const start = `set -e
ip address add 10.2.0.100/32 dev lo
ruby show.rb haproxy >haproxy.cfg
haproxy -db -f haproxy.cfg >haproxy.log 2>&1 &
for directory in etc run var/lib var/cache var/log; do
  mkdir -p "$0/$directory" "/$directory/libvirt"
  mount --bind "$0/$directory" "/$directory/libvirt"
done
# Debian's libvirt needs this user, and the package that creates it would start libvirt on the host.
{ cat /etc/passwd; echo libvirt-qemu:x:0:0::/:/bin/false; } >"$0/passwd"
{ cat /etc/group; echo libvirt-qemu:x:0:; } >"$0/group"
for file in passwd group; do mount --bind "$0/$file" "/etc/$file"; done
echo 'auth_unix_rw = "none"
unix_sock_group = "root"' >/etc/libvirt/libvirtd.conf
echo 'security_driver = "none"
stdio_handler = "file"
cgroup_controllers = []
namespaces = []' >/etc/libvirt/qemu.conf
# The shell stays the first process of the namespace, because libvirt does not wait for programs that it leaves behind.
libvirtd --pid-file=/run/libvirt/libvirtd.pid 2>libvirtd.log
exit`;
  const process = new Deno.Command("nsenter", {
    args: [
      ...[`--net=/run/netns/${networkNamespace}`, "setpriv", "--pdeathsig=KILL", "unshare"],
      ...["--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", start],
      libvirtDirectory(site),
    ],
    cwd: site.directory,
    stdin: "null",
  }).spawn();
  await until(
    60,
    "libvirt to start",
    () => Deno.stat(socketOf(site)).then(() => undefined, (error) => `${error}`),
  );
  return {
    async [Symbol.asyncDispose]() {
      process.kill("SIGKILL");
      await process.status;
    },
  };
}

const libvirtDirectory = (site: VagrantSite) => `${site.home}/libvirt`;
const socketOf = (site: VagrantSite) => `${libvirtDirectory(site)}/run/libvirt-sock`;

/** Runs a program in the lab's network, with the site's own home directory. @returns its output */
async function inSite(site: VagrantSite, ...words: readonly string[]): Promise<string> {
  const env = Object.entries(site.env).map(([name, value]) => `${name}=${value}`);
  const settings = { cwd: site.directory, seconds: 2400 };
  return await expectSuccess(inNetwork(["env", ...env, ...words], settings));
}
