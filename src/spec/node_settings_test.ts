import assert, { equal, match } from "node:assert/strict";
import { parse } from "yaml";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import type { JsonObject } from "../definition/cluster_definition.ts";
import { coreDNSPatch } from "./core_dns.ts";
import { auditPolicy, kernelSettings } from "./node_settings.ts";

function lines(path: string, kubeletConfiguration: JsonObject = {}): string[] {
  const { kubeadm } = resolvedDefinition();
  const definition = resolvedDefinition({ kubeadm: { ...kubeadm, kubeletConfiguration } });
  const file = kernelSettings(definition).find((candidate) => candidate.path === path);
  return (file?.content ?? "").split("\n").filter((line) => line !== "" && !line.startsWith("#"));
}

Deno.test("kernelSettings() loads the kernel modules", () => {
  assert.deepEqual(lines("/etc/modules-load.d/hakube.conf"), ["overlay", "br_netfilter"]);
});

Deno.test("kernelSettings() sets the values that networking and protectKernelDefaults need", () => {
  const settings = new Map(
    lines("/etc/sysctl.d/90-hakube.conf").map((line) => {
      const [key, value] = line.replace(/^-/, "").split(" = ");
      return [key, value];
    }),
  );
  assert.equal(settings.get("net.ipv4.ip_forward"), "1");
  assert.equal(settings.get("net.bridge.bridge-nf-call-iptables"), "1");
  // setupKernelTunables of the kubelet (pkg/kubelet/cm/container_manager_linux.go)
  assert.equal(settings.get("vm.overcommit_memory"), "1");
  assert.equal(settings.get("vm.panic_on_oom"), "0");
  assert.equal(settings.get("kernel.panic"), "10");
  assert.equal(settings.get("kernel.panic_on_oops"), "1");
  assert.equal(settings.get("kernel.keys.root_maxkeys"), "1000000");
  assert.equal(settings.get("kernel.keys.root_maxbytes"), "25000000");
});

const dropIn = "/etc/systemd/system/kubelet.service.d/20-hakube.conf";

Deno.test("kernelSettings() prepares the machine whenever the kubelet starts, and never stops the kubelet", () => {
  assert.deepEqual(lines(dropIn), [
    "[Unit]",
    "After=containerd.service",
    "[Service]",
    "ExecStartPre=-/usr/sbin/modprobe --all overlay br_netfilter",
    "ExecStartPre=-/usr/sbin/sysctl --quiet --load=/etc/sysctl.d/90-hakube.conf",
    // zram-tools and dphys-swapfile turn swap on from their own services.
    "ExecStartPre=-/usr/sbin/swapoff --all",
  ]);
});

Deno.test("kernelSettings() leaves swap on if the kubelet accepts it", () => {
  assert.ok(!lines(dropIn, { failSwapOn: false }).join().includes("swapoff"));
});

Deno.test("kernelSettings() raises limits in a file that other files override", () => {
  assert.deepEqual(lines("/etc/sysctl.d/10-hakube-limits.conf"), [
    "-fs.inotify.max_user_instances = 8192",
    "-net.ipv4.neigh.default.gc_thresh2 = 32768",
    "-net.ipv4.neigh.default.gc_thresh3 = 65536",
    "-net.ipv6.neigh.default.gc_thresh2 = 32768",
    "-net.ipv6.neigh.default.gc_thresh3 = 65536",
  ]);
});

Deno.test("kernelSettings() keeps systemd-networkd away from the interfaces of pods", () => {
  const [section, name = "", ...link] = lines("/etc/systemd/network/05-hakube.network");
  assert.deepEqual([section, ...link], ["[Match]", "[Link]", "Unmanaged=yes"]);
  const patterns = name.replace("Name=", "").split(" ").map((pattern) =>
    new RegExp(`^${pattern.replaceAll(".", "\\.").replaceAll("*", ".*").replaceAll("?", ".")}$`)
  );
  const isMatched = (interfaceName: string) => patterns.some((one) => one.test(interfaceName));
  for (const pod of ["cni0", "flannel.1", "vethfeade5d1", "cali0123456789a", "lxc0123456789ab"]) {
    assert.ok(isMatched(pod), pod);
  }
  for (const other of ["eth0", "ens18", "enp1s0", "bond0", "br0", "lxcbr0", "wg0", "vlan.10"]) {
    assert.ok(!isMatched(other), other);
  }
});

Deno.test("auditPolicy() logs requests once, without their bodies, and leaves out routine ones", () => {
  const { omitStages, rules } = parse(auditPolicy());
  assert.deepEqual(omitStages, ["RequestReceived"]);
  assert.deepEqual(rules.at(-1), { level: "Metadata" });
  // These would fill the log in days.
  assert.deepEqual(rules[0].nonResourceURLs, ["/healthz*", "/livez*", "/readyz*"]);
  assert.deepEqual(rules[1].resources[0].resources, ["leases"]);
  // Every exception is narrow: it names URLs, resources or a user.
  for (const rule of rules.slice(0, -1)) {
    assert.equal(rule.level, "None");
    assert.ok(rule.nonResourceURLs ?? rule.resources ?? rule.users, JSON.stringify(rule));
  }
});

Deno.test("coreDNSPatch() keeps the second pod off the first node", () => {
  const patch = coreDNSPatch(resolvedDefinition()) ?? "";
  match(patch, /minDomains: 2/);
  match(patch, /whenUnsatisfiable: DoNotSchedule/);
});

Deno.test("coreDNSPatch() returns undefined for a cluster with one node", () => {
  const definition = resolvedDefinition();
  equal(
    coreDNSPatch({ ...definition, masters: definition.masters.slice(0, 1), workers: [] }),
    undefined,
  );
});
