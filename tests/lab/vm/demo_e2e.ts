import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { cleanEnvironment } from "../../../scripts/hakube_command.ts";
import { Administrator, expectSuccess } from "../cluster/administrator.ts";
import { cache, lab, run } from "../cluster/lab.ts";
import { Timeline } from "../cluster/timeline.ts";
import { cloneRepository } from "../../support/clone_repository.ts";
import { describeSystem, print } from "./slow_machine.ts";
import { VirtualMachine } from "./virtual_machine.ts";

/** Runs the demo on a computer like a user's: with systemd, swap and only cgroup v2, and without the demo's packages. */

Deno.test("the demo creates a cluster on a host with cgroup v2, and starts no service there", async (t) => {
  await using admin = await Administrator.make();
  const program = fileURLToPath(new URL("demo_packages", import.meta.url));
  const packages = (await expectSuccess(run(program, [], { seconds: 1200 }))).trim();
  const clone = `${admin.directory}/clone`;
  await cloneRepository(clone);
  await lab("down");
  await lab("serve");
  const settings = { name: "m0", suite: "bookworm", key: admin.key, memory: "6G" };
  await using host = await VirtualMachine.start(settings);
  const asRoot = (commands: string) => host.output(`sudo bash -e <<'END'\n${commands}\nEND`, 3600);
  const task = `cd ~/clone && /host${Deno.execPath()} task --quiet`;
  const services = () => asRoot("systemctl list-unit-files --state=enabled --no-legend");
  let before = "";
  await new Timeline().steps(t, [
    ["boot", async () => {
      await host.waitForBoot();
      print(await host.output(describeSystem));
      assert.equal(await host.output("stat -fc %T /sys/fs/cgroup"), "cgroup2fs");
    }],
    ["prepare the host", async () => {
      await asRoot(prepareHost(clone, packages));
      before = await services();
    }],
    // The machine has one processor, which is too little for five nodes.
    [
      "demo",
      async () =>
        print(await asRoot(`${task} demo --from-source --masters 1 --workers 1 2>&1 </dev/null`)),
    ],
    ["the nodes are Ready", async () => {
      const nodes = await asRoot("~/clone/demo/kubectl get nodes --no-headers");
      assert.equal(nodes.match(/ Ready /g)?.length, 2, nodes);
    }],
    ["the host keeps its swap, and has no new service", async () => {
      assert.match(await asRoot("cat /proc/swaps"), /^\/swap /m);
      assert.equal(await services(), before);
      const states = await asRoot("systemctl is-active haproxy docker-registry || true");
      assert.equal(states, "inactive\ninactive");
    }],
    ["demo:down", async () => void await asRoot(`${task} demo:down`)],
  ]);
});

/** The machine has no internet access, so it reads what the demo would download or build from this host. */
function prepareHost(clone: string, packages: string): string {
  return `mkdir -p /host ~/.cache/hakube-lab
mount -t hostfs -o ro none /host
echo 'deb [trusted=yes] file:/host${packages} ./' >/etc/apt/sources.list
echo 'APT::Sandbox::User "root";' >/etc/apt/apt.conf.d/root
cp -R /host${clone} ~/clone
mkdir ~/.cache/deno && cp -R /host${cleanEnvironment("")["DENO_DIR"]}/npm ~/.cache/deno/
cd ~/.cache/hakube-lab
cp --archive /host${cache}/base /host${cache}/base.recipe .
ln --symbolic /host${cache}/bin /host${cache}/mirror .
head --bytes=64M /dev/zero >/swap && chmod 600 /swap && mkswap /swap && swapon /swap`;
}
