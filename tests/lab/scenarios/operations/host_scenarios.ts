import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { labDefinition, labManifest, onMachine } from "../../cluster/lab.ts";
import { carryPack, offlineMachines } from "../../cluster/offline_site.ts";
import { OutsideNetwork } from "../../cluster/outside_network.ts";
import { recipe } from "./recipes.ts";
import { applyDefinition, measureSeconds, onEach, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests the key `host`, with the recipes of its page. */
export const hostScenarios: readonly Scenario[] = [{
  id: "host",
  title: "Packages, services, kernel settings and files",
  what:
    "One master and two workers get them from a pack, with the recipes for storage, a GPU and a second disk. Each is " +
    "broken by hand and repaired. A kernel setting and a hook that cut off the first worker are undone there. Then the entries are removed",
  run: changeMachines,
}];

const names = ["m0", "w0", "w1"];
const setting = "net.ipv4.tcp_keepalive_time";

/** With all ports reserved, a node can open no connection. Without ARP, others soon cannot reach it either. */
const cutOff = {
  "net.ipv4.ip_local_reserved_ports": "1024-65535",
  "net.ipv4.conf.all.arp_ignore": 8,
};
const isNotCutOff =
  '[ -z "$(sysctl --values net.ipv4.ip_local_reserved_ports)" ] && ! grep -r reserved /etc/sysctl.d';

type Definition = { host: { sysctl: object }; masters: object[]; workers: object[] };

async function changeMachines(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.make();
  const definition = await installFromPack(admin);
  const step = async (
    name: string,
    work: (admin: Administrator, definition: Definition) => Promise<void>,
  ) => addMetric(name, await measureSeconds(() => work(admin, definition)));
  await assertRecipesWork(admin);
  await step("repaired", breakAndRepair);
  await step("secret file sent and replaced", sendSecretFile);
  await step("harmful kernel setting undone", tryHarmfulSetting);
  await step("harmful hook undone", tryHarmfulHook);
  await step("entries removed", removeEntries);
  await admin.succeed("reset", "--all", "--confirm", "lab", "--yes");
  await onEach(names, "! find /etc/systemd/system /etc/sysctl.d | grep -E 'hakube|var-lib-etcd'");
  await onEach(["m0"], "! findmnt --types=tmpfs /var/lib/etcd");
}

async function installFromPack(admin: Administrator): Promise<Definition> {
  // The lab's kernel has no iSCSI, and its machines have no disks.
  const storage = await recipe(admin, "host.md", "Nodes for Longhorn", {
    iscsi_tcp: "vxlan",
    iscsid: "rpcbind",
  });
  const disk = await recipe(admin, "host.md", "A second disk", {
    "/dev/disk/by-label/etcd": "tmpfs",
    ext4: "tmpfs",
  });
  const { workers: [gpu], addons } = await recipe(admin, "host.md", "Workers with a GPU");
  await Deno.writeTextFile(
    `${admin.directory}/runtime.sh`,
    '#!/bin/sh\ncase "$*" in *" create "*) touch /run/gpu-was-used ;; esac\nexec runc "$@"\n',
  );
  await Deno.writeTextFile(
    `${admin.directory}/hook.sh`,
    "echo >/proc/sys/net/ipv4/ip_local_reserved_ports\n",
  );
  gpu.host.files["/usr/bin/nvidia-container-runtime"] = { source: "./runtime.sh", mode: "0755" };
  const plain = await labDefinition(admin.key, names) as Definition;
  await using outside = await OutsideNetwork.start();
  for await (const { name, isFile } of Deno.readDir(admin.directory)) {
    if (isFile) await Deno.copyFile(`${admin.directory}/${name}`, `${outside.directory}/${name}`);
  }
  const definition = await carryPack(outside, admin, {
    ...plain,
    host: { ...storage.host, sysctl: { [setting]: 600 } },
    masters: [{ ...plain.masters[0], host: disk.masters[0].host }],
    workers: [plain.workers[0], { ...gpu, ...plain.workers[1] }],
    hooks: { postinstall: "./hook.sh" },
    addons,
  });
  await offlineMachines(admin, names, outside);
  await onEach(["w1"], "echo original >/etc/multipath.conf");
  await admin.succeed("render");
  await admin.succeed("install", "--accept-new-host-keys");
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  return definition as Definition;
}

async function assertHasSettings(): Promise<void> {
  await onEach(
    names,
    `set -e; type iscsiadm mount.nfs; systemctl is-active rpcbind; systemctl is-enabled rpcbind
    grep blacklist /etc/multipath.conf; [ $(sysctl --values ${setting}) = 600 ]`,
  );
}

async function assertRecipesWork(admin: Administrator): Promise<void> {
  await assertHasSettings();
  await onEach(["m0"], "findmnt --target /var/lib/etcd/member | grep '^/var/lib/etcd  *tmpfs'");
  await onEach(["m0"], "systemctl show --property=Requires etcd | grep var-lib-etcd.mount");
  await onEach(["w1"], "[ ! -e /run/gpu-was-used ]");
  const web = await labManifest(new URL("pack_addon.yaml", import.meta.url));
  await admin.apply(
    web.replace("docker.io", "registry.k8s.io").replace(
      "      containers:",
      "      runtimeClassName: nvidia\n$&",
    ).replace("DaemonSet", "Deployment"),
  );
  await expectSuccess(admin.kubectl("rollout", "status", "deployment/web", "--timeout=90s"));
  await onEach(["w1"], "[ -e /run/gpu-was-used ]");
  const output = "--output=jsonpath={.status.capacity.pods} {.spec.taints[*].key}";
  assert.equal(
    await expectSuccess(admin.kubectl("get", "node", "w1", output)),
    "30 nvidia.com/gpu",
  );
  await expectSuccess(admin.kubectl("delete", "deployment/web"));
  await untilHealthyStatus(admin, 60);
}

async function breakAndRepair(admin: Administrator): Promise<void> {
  await onEach(
    ["w0"],
    `set -e; dpkg --remove open-iscsi; systemctl disable --now rpcbind.socket rpcbind
    sysctl --write ${setting}=5; echo edited >/etc/multipath.conf`,
  );
  const { stdout, stderr } = await admin.fail(7, "status");
  for (
    const words of [
      "package open-iscsi is not installed",
      "service rpcbind is inactive",
      `${setting} is 5`,
      "multipath.conf was changed",
    ]
  ) {
    assert.ok((stdout + stderr).includes(words), `${words}\n${stdout}${stderr}`);
  }
  await admin.succeed("apply", "--yes");
  await assertHasSettings();
  assert.match((await admin.hakube("apply", "--dry-run")).stderr, /already matches/);
}

async function sendSecretFile(admin: Administrator, definition: Definition): Promise<void> {
  const [first, ...others] = definition.workers;
  const host = { files: { "/etc/app/key": { secretFile: "./app.key" } } };
  for (const secret of ["MARKER-first", "MARKER-second"]) {
    await Deno.writeTextFile(`${admin.directory}/app.key`, secret, { mode: 0o600 });
    await expectSuccess(
      applyDefinition(admin, { ...definition, workers: [{ ...first, host }, ...others] }),
    );
    await onEach(
      ["w0"],
      `[ "$(stat --format=%a /etc/app/key) $(cat /etc/app/key)" = '600 ${secret}' ]`,
    );
  }
  await expectSuccess(applyDefinition(admin, definition));
  await onEach(names, "[ ! -e /etc/app/key ] && ! grep -r MARKER- /var/lib/hakube /var/log/hakube");
}

/** Applies a definition that fails on w0, and asserts that no other node has started. */
async function assertStopsAtFirstNode(
  admin: Administrator,
  definition: object,
  words: RegExp,
): Promise<void> {
  const journals = () =>
    Promise.all(
      ["m0", "w1"].map((name) =>
        expectSuccess(onMachine(name, "cat", "/var/lib/hakube/journal.jsonl"))
      ),
    );
  const before = await journals();
  const { code, stdout, stderr } = await applyDefinition(admin, definition);
  assert.equal(code, 6, stderr);
  assert.match(stdout + stderr, words);
  assert.deepEqual(await journals(), before);
  await onEach(names, isNotCutOff);
  await expectSuccess(admin.kubectl("wait", "--for=condition=Ready", "node/w0", "--timeout=90s"));
}

async function tryHarmfulSetting(admin: Administrator, definition: Definition): Promise<void> {
  const { host } = definition;
  const wrong = await applyDefinition(admin, {
    ...definition,
    host: { packages: ["open-iscsy"], modules: ["iscsy"] },
  });
  assert.equal(wrong.code, 7, wrong.stderr);
  assert.match(wrong.stdout + wrong.stderr, /sources have open-iscsy/);
  assert.match(wrong.stdout + wrong.stderr, /no such module: iscsy/);
  const harmful = { ...definition, host: { ...host, sysctl: { ...host.sysctl, ...cutOff } } };
  await assertStopsAtFirstNode(admin, harmful, /did not work with the new settings of host/);
  await assertHasSettings();
}

async function tryHarmfulHook(admin: Administrator, definition: Definition): Promise<void> {
  await Deno.writeTextFile(
    `${admin.directory}/harmful.sh`,
    "sysctl --write net.ipv4.ip_local_reserved_ports=1024-65535\n",
  );
  await assertStopsAtFirstNode(
    admin,
    { ...definition, hooks: { postinstall: "./harmful.sh" } },
    /the old one has run again/,
  );
}

/** The workers lose the whole key, and the master all but its disk. */
async function removeEntries(admin: Administrator, definition: Definition): Promise<void> {
  const without = <Owner extends object>(owner: Owner): Owner => ({ ...owner, host: undefined });
  const rest = { ...without(definition), workers: definition.workers.map(without) };
  const refused = await applyDefinition(admin, { ...rest, masters: rest.masters.map(without) });
  assert.match(refused.stderr, /the package nfs-common is no longer listed, but stays installed/);
  assert.match(refused.stdout + refused.stderr, /etcd would be empty after the next boot/);
  await expectSuccess(applyDefinition(admin, rest));
  await onEach(names, `type mount.nfs && [ $(sysctl --values ${setting}) = 7200 ]`);
  await onEach(
    ["m0", "w0"],
    "[ ! -e /etc/multipath.conf ] && [ ! -e /etc/sysctl.d/zz-hakube-host.conf ]",
  );
  await onEach(
    ["w1"],
    "grep original /etc/multipath.conf && ! containerd config dump | grep nvidia",
  );
  await untilHealthyStatus(admin, 90);
}
