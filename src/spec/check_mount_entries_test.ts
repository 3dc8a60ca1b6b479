import assert from "node:assert/strict";
import { brokenRules, textProblems } from "../../tests/support/in_process/definition_problems.ts";

/** Each mount is `DEVICE PATH [OPTIONS]`. */
function hostWith(...lines: string[]) {
  const mounts = lines.map((line) => line.split(" "))
    .map(([device, path, options]) => ({ device, path, ...options && { options } }));
  return { host: { mounts } };
}

const rules = (keys: Record<string, unknown>) =>
  brokenRules(keys).map((rule) => rule.replace(/(?<!:) .*/, ""));

Deno.test("two mounts must not show the same files, however they are spelled", () => {
  const shared = [
    ["LABEL=data /var/lib/kubelet", "LABEL=data /opt/volumes"],
    ["LABEL=data /a", "/dev/disk/by-label/data /b"],
    ['LABEL="data" /a', "/dev/disk/by-label/data/ /b"],
    ["UUID=ab-cd /a", "UUID=AB-CD /b"],
    ["/dev/my-vg/lv /a", "/dev/mapper/my--vg-lv /b"],
    ["UUID=1-2 /var/lib/containerd", "UUID=1-2 /var/lib/kubelet"],
    ["LABEL=data /srv/data", "/srv/data /var/lib/kubelet bind"],
    ["LABEL=data /var/lib/kubelet", "/var/lib/kubelet/volumes /opt/volumes bind"],
    ["/srv/a /var/lib/kubelet bind", "/srv/a/b/ /opt/volumes rbind"],
    ["LABEL=data /var/lib/kubelet", "LABEL=data /opt/volumes subvol=volumes"],
  ];
  for (const lines of shared) {
    assert.deepEqual([...new Set(rules(hostWith(...lines)))], ["shared-mount"], lines.join(", "));
  }
  const separate = [
    ["LABEL=data /srv/data", "/srv/data/a /var/lib/kubelet bind", "/srv/data/ab /opt/volumes bind"],
    ["LABEL=data /var/lib/kubelet subvol=a", "LABEL=data /opt/volumes subvol=b"],
    ["tmpfs /a", "tmpfs /b"],
    ["nas:/media /srv/a", "nas:/media /srv/b ro"],
  ];
  for (const lines of separate) assert.deepEqual(rules(hostWith(...lines)), [], lines.join(", "));
});

Deno.test("nodes must not share an export as a directory of the cluster", () => {
  const workers = (...hosts: object[]) => ({
    workers: hosts.map((host, index) => ({ privateIP: `10.0.0.${90 + index}`, ...host })),
  });
  for (const path of ["/var/lib/etcd", "/var/lib/kubelet", "/var/lib/containerd"]) {
    for (const device of ["nas:/k8s", "//nas/k8s", "[fd00::1]:/k8s"]) {
      assert.deepEqual(rules({ ...workers({}, {}), ...hostWith(`${device} ${path}`) }), [
        "shared-mount",
      ], device);
    }
  }
  const on = (device: string) => hostWith(`${device} /var/lib/kubelet`);
  assert.ok(rules(workers(on("nas:/a"), on("NAS:/a/"))).includes("shared-mount"));
  assert.deepEqual(rules(workers(on("nas:/a"), on("nas:/b"))), []);
  assert.deepEqual(rules({ ...workers({}, {}), ...on("LABEL=kubelet") }), []);
});

Deno.test("a mount that breaks a node is refused, and one that may work gets a warning", () => {
  for (
    const option of [
      "noauto",
      "x-systemd.automount",
      "bg",
      "x-systemd.makefs",
      "x-systemd.wanted-by=a.service",
    ]
  ) {
    assert.deepEqual(rules(hostWith(`nas:/a /srv/a noatime,${option}`)), ["mount-option"], option);
  }
  for (const option of ["device-timeout=10s", "mount-timeout=1w", "graceful-option=usrquota"]) {
    assert.deepEqual(rules(hostWith(`LABEL=a /srv/a defaults,nofail,x-systemd.${option}`)), []);
  }
  const harmful = [
    "/dev/sdb /a",
    "/dev/nvme1n1p2 /a",
    "LABEL= /a",
    "label=a /a",
    "3e6be9de-8139-11d1-9106-a43f08d823a6 /a",
    "LABEL=a /a x-systemd.after=kubelet.service",
    "LABEL=a /var/lib/etcd ro",
  ];
  for (const line of harmful) assert.deepEqual(rules(hostWith(line)), ["harmful-setting"], line);
  const risky = [
    "/dev/xvdf /a",
    "LABEL=a /a x-systemd.devicetimeout=5",
    "LABEL=a /a x-systemd.device-timeout=banana",
    "LABEL=a /opt",
    "LABEL=a /opt/cni",
  ];
  for (const line of risky) {
    assert.match(rules(hostWith(line)).join(), /^warning: ?harmful-setting$/, line);
  }
  assert.deepEqual(rules(hostWith("/dev/mapper/vg-a /opt/c", "/dev/vg/b /opt/cni2")), []);
});

Deno.test("a password after a user's name stops only commands that change settings, and is not repeated", () => {
  const keys = hostWith("//nas/a /srv/a ro,user=a%hunter22");
  const at = "mount-option /host/mounts/0/options";
  assert.deepEqual(brokenRules(keys), [at]);
  assert.deepEqual(brokenRules(keys, { changesSettings: false }), [`warning:${at}`]);
  const problems = textProblems(JSON.stringify({ masters: ["10.0.0.1"], ...keys }));
  assert.doesNotMatch(JSON.stringify(problems), /hunter22/);
});
