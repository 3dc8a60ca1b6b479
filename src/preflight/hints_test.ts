import assert from "node:assert/strict";
import {
  checkContext,
  memberProfile,
  nodeMeasurement,
} from "../../tests/support/samples/machine_profile.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { allNodes } from "../definition/cluster_definition.ts";
import { checkMounts } from "./host_disks.ts";
import { checkMeasurements } from "./preflight.ts";
import { type CheckId, NodeFindings } from "./preflight_checks.ts";
import type { MachineProfile } from "./preflight_protocol.ts";
import { makeReport } from "./preflight_report.ts";

/** These tests show which command a hint has. `tests/lab/cluster/hints_e2e.ts` shows that it works. */

const definition = resolvedDefinition();
const [m0, m1] = allNodes(definition);
assert.ok(m0 && m1);

/** Lists the commands that a check gives to two masters with this profile, as `nodes: command`. */
const commandsOf = (id: CheckId, profile: Partial<MachineProfile>): string[] => {
  const nodes = [m0, m1].map((node) => nodeMeasurement(node, profile));
  const measurements = { nodes, failures: new Map(), loadBalancer: new Map(), network: undefined };
  const report = makeReport(checkMeasurements(measurements, checkContext()), new Set(), [
    "m0",
    "m1",
  ]);
  const findings = report.findings.filter((finding) => finding.id === id);
  assert.ok(findings.length > 0, `${id} has found nothing`);
  const lines = findings.flatMap(({ nodes, remedy }) =>
    remedy.split("\n").slice(1).map((command) => `${nodes.join()}: ${command}`)
  );
  return [...new Set(lines)];
};

Deno.test("the hint for clones writes a random machine ID, and removes the copy of D-Bus", () => {
  assert.deepEqual(commandsOf("machine-id", { machineId: "0123456789abcdef0123456789abcdef" }), [
    "m0,m1: systemd-id128 new >/etc/machine-id && rm -f /var/lib/dbus/machine-id && reboot",
  ]);
});

Deno.test("the hints about hostnames give each clone its own name", () => {
  for (const id of ["hostname", "hostname-unique"] as const) {
    assert.deepEqual(commandsOf(id, { hostname: "template" }), [
      "m0: hostnamectl set-hostname m0",
      "m1: hostnamectl set-hostname m1",
    ]);
  }
});

Deno.test("the hint about versions removes programs only from machines without a cluster", () => {
  const packages = ["kubeadm 1.30.0-1.1", "kubelet 1.30.0-1.1", "kubectl 1.37.2-1.1"];
  const old = { packages, etcdVersion: "3.4.0" };
  assert.deepEqual(commandsOf("versions", old), [
    "m0,m1: apt-get remove kubeadm kubelet",
    "m0,m1: rm /usr/local/bin/etcd",
  ]);
  assert.deepEqual(commandsOf("versions", { ...memberProfile, ...old }), []);
  assert.deepEqual(commandsOf("versions", { ...old, etcdData: true }), []);
});

Deno.test("the hint about runtimes removes packages only from machines without a cluster", () => {
  const packages = ["containerd 1.6.20", "runc 1.1.5"];
  assert.deepEqual(commandsOf("container-runtimes", { packages }), [
    "m0,m1: apt-get remove containerd runc",
  ]);
  assert.deepEqual(commandsOf("container-runtimes", { ...memberProfile, packages }), []);
});

Deno.test("the hint about commands installs packages only if hakube knows all of them", () => {
  assert.deepEqual(commandsOf("commands", { missingCommands: ["modprobe"] }), [
    "m0,m1: apt-get update && apt-get install kmod",
  ]);
  assert.deepEqual(commandsOf("commands", { missingCommands: ["perl"], packageManager: "dnf" }), [
    "m0,m1: dnf install perl-interpreter perl-Fcntl perl-IO-Socket-IP",
  ]);
  assert.deepEqual(commandsOf("commands", { missingCommands: ["modprobe", "constructor"] }), []);
});

Deno.test("the hint about noexec names each mount once, and quotes what the node has said", () => {
  assert.deepEqual(commandsOf("noexec", { noexec: ["/opt", "/opt", "/a; b"] }), [
    "m0,m1: mount -o remount,exec /opt",
    "m0,m1: mount -o remount,exec '/a; b'",
  ]);
});

Deno.test("the hint that moves data to a disk stops only programs that the machine has", () => {
  const stopped = (path: string, profile: Partial<MachineProfile>): string | undefined => {
    const found = { state: "has-data", device: "present" };
    const mount = { unit: "a.mount", path, device: "LABEL=a", type: "", options: "", found };
    const host = {
      packages: [],
      services: [],
      modules: [],
      sysctl: {},
      files: [],
      secretFiles: [],
      mounts: [mount],
    };
    const findings = new NodeFindings("m0");
    checkMounts([mount], nodeMeasurement(m0, profile).profile, definition, host, findings);
    const remedy = findings.found[0]?.hint ?? "";
    assert.match(remedy, /\nnew=.* && cp -aT /);
    return /systemctl disable --now (.*?) &&/.exec(remedy)?.[1];
  };
  assert.equal(stopped("/srv/data", {}), undefined);
  assert.equal(stopped("/var/lib/etcd", {}), undefined);
  assert.equal(stopped("/var/lib/etcd", { etcdVersion: "3.6.14" }), "etcd");
  assert.equal(
    stopped("/var/lib/containerd", { packages: ["containerd.io 2.4.2-1"] }),
    "containerd",
  );
  assert.equal(stopped("/var/lib/containerd", memberProfile), "containerd kubelet");
});
