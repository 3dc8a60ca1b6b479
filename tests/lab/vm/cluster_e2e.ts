import { Administrator } from "../cluster/administrator.ts";
import { lab, labDefinition, startLoadBalancer } from "../cluster/lab.ts";
import { Timeline } from "../cluster/timeline.ts";
import { until } from "../../support/until.ts";
import { documentsIn } from "../../support/json_documents.ts";
import { describeSystem, installVisibly, print, slowSettings } from "./slow_machine.ts";
import { VirtualMachine } from "./virtual_machine.ts";

/** Installs a master and a worker on virtual machines, and reboots them. */

for (const [system, suite] of [["Debian 13", "trixie"], ["Debian 12", "bookworm"]] as const) {
  Deno.test(`a cluster on ${system} works, also after reboots`, async (t) => {
    const timeline = new Timeline();
    await using admin = await Administrator.make();
    await lab("down");
    await lab("serve");
    await startLoadBalancer(["m0"]);
    await admin.define({ ...await labDefinition(admin.key, ["m0", "w0"]), ...slowSettings });

    const settings = { suite, key: admin.key };
    await using master = await VirtualMachine.start({
      ...settings,
      name: "m0",
      memory: "4G",
    });
    await using worker = await VirtualMachine.start({
      ...settings,
      name: "w0",
      memory: "2G",
    });
    const machines = [master, worker];
    await timeline.stage("boot", () => Promise.all(machines.map((m) => m.waitForBoot())));
    for (const machine of machines) {
      print(`${machine.name}: ${await machine.output(describeSystem)}`);
    }

    const check = async () =>
      void await until(1800, "the cluster to work", () => findProblem(admin));
    await timeline.steps(t, [
      ["render", async () => void await admin.succeed("render")],
      ["install", () => installVisibly(admin.directory, "--accept-new-host-keys")],
      ["verify", check],
      ["reboot both, with swap", () => rebootWithSwap(machines)],
      ["verify after both reboots", check],
      ["reboot the worker without a kernel module", () => loseModule(worker)],
      ["verify with the module", check],
      ["the worker's clock is a year behind", () => loseTime(worker)],
      ["verify with the right time", check],
      ["reboot the master", () => master.reboot()],
      ["verify after the master's reboot", check],
    ]);
  });
}

/** A kernel update can remove a module. The kubelet has to start all the same, and its log has to name the module. */
async function loseModule(machine: VirtualMachine): Promise<void> {
  const rule = "/etc/modprobe.d/missing.conf";
  await machine.output(`echo 'install br_netfilter /bin/false' | sudo tee ${rule}`);
  await machine.reboot();
  await until(300, "the kubelet to start without the module", async () => {
    const log = await machine.output("sudo journalctl --boot --unit=kubelet --no-pager");
    const state = await machine.output("systemctl is-active kubelet || true");
    return state === "active" && log.includes("br_netfilter") ? undefined : `${state}\n${log}`;
  });
  await machine.output(`sudo rm ${rule} && sudo systemctl restart kubelet`);
}

/** Some machines start with a wrong clock, which is right only when they reach a time server. */
async function loseTime(machine: VirtualMachine): Promise<void> {
  await machine.output("sudo date --set='1 year ago' && sudo systemctl restart kubelet");
  await until(300, "the kubelet to reject the certificates", async () => {
    const log = await machine.output("sudo journalctl --unit=kubelet --lines=200 --no-pager");
    return log.includes("not yet valid") ? undefined : log;
  });
  await machine.output(`sudo date --set=@${Math.round(Date.now() / 1000)}`);
}

/** Like zram-tools, a service turns swap on at each boot. */
async function rebootWithSwap(machines: readonly VirtualMachine[]): Promise<void> {
  await Promise.all(machines.map(async (machine) => {
    await machine.output(addSwap);
    await machine.reboot();
  }));
  for (const machine of machines) {
    await until(600, `the kubelet on ${machine.name} to turn swap off`, async () => {
      const state = await machine.output(
        "systemctl is-active swap-file kubelet; tail -n +2 /proc/swaps",
      );
      return state === "active\nactive" ? undefined : state;
    });
  }
}

const addSwap = `set -e
sudo fallocate --length=64M /swap
sudo chmod 600 /swap
sudo mkswap /swap
sudo tee /etc/systemd/system/swap-file.service <<'end'
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/swapon /swap
[Install]
WantedBy=multi-user.target
end
sudo systemctl enable swap-file.service`;

/** Runs `hakube verify`. Its exit code is 7, because one master is not highly available. */
async function findProblem(admin: Administrator): Promise<string | undefined> {
  const { stdout, stderr } = await admin.hakube("verify", "--json");
  const report = documentsIn(stdout).at(-1);
  return report?.["passed"] === true ? undefined : `${stderr}${JSON.stringify(report)}`;
}
