// needs: systemctl
import assert from "node:assert/strict";
import { completeHost } from "../../../src/definition/host_settings.ts";
import { mountUnitFile } from "../../../src/definition/mount_unit.ts";
import { filesForMounts } from "../../../src/spec/steps/mounts_at_boot.ts";
import { runProgram } from "../../support/run_program.ts";

/** systemd's own generator reads each entry as a line of fstab, and hakube's unit has to say the same. */
const entries = [
  "LABEL=data auto noatime",
  "LABEL=a/b,c%d[1] ext4 nofail",
  'UUID="0b1c-77" xfs nodev',
  "LABEL='a' xfs nodev",
  "LABEL=my\\040Données ext4 nodev",
  "//nas/backup$ cifs nodev",
  "UUID=0b1c-77 xfs nodev,x-systemd.rw-only",
  "PARTLABEL=etcd ext4 x-systemd.mount-timeout=5min",
  "PARTUUID=5e0f-01 ext4 x-systemd.device-timeout=5min",
  "/dev/mapper/vg-data ext4 x-systemd.requires=iscsid.service,x-systemd.after=/srv/a-b,x-systemd.before=a.service",
  "nas.example.com:/export nfs4 x-systemd.requires=/dev/net/tun,x-systemd.requires-mounts-for=/etc/keys",
];

function settings(text: string): string[] {
  const keys =
    /^(?:What|Where|Type|TimeoutSec|ReadWriteOnly|Requires|RequiresMountsFor|After|Before|JobRunningTimeoutSec)=(?!blockdev@|\w+-fs\.target)/;
  return text.split("\n").filter((line) => keys.test(line) && line !== "Type=auto").flatMap(
    (line) => {
      const [, key, values = ""] = /^(\w+)=(.*)/.exec(line) ?? [];
      return values.split(" ").map((value) => `${key}=${value}`);
    },
  ).sort();
}

Deno.test("a mount's unit says what systemd makes of the same line in fstab", async () => {
  for (const entry of entries) {
    const [device = "", type = "", options = ""] = entry.split(" ");
    const { stdout, stderr } = await runProgram([
      "bash",
      "-c",
      `work=$(mktemp -d) && trap 'rm -r "$work"' EXIT && mkdir "$work/units" && echo "$1" >"$work/fstab"
      SYSTEMD_FSTAB=$work/fstab SYSTEMD_PROC_CMDLINE= SYSTEMD_SYSFS_CHECK=no /lib/systemd/system-generators/systemd-fstab-generator "$work"/units{,,}
      cat "$work"/units/*.mount "$work"/units/*.device.d/*`,
      "bash",
      `${device} /srv/my-data ${type} ${options} 0 0`,
    ]);
    const mount = { device, path: "/srv/my-data", type, options };
    const { host } = completeHost({ fileText: () => "" }, { mounts: [mount] });
    assert.ok(host);
    const timeouts = Object.entries(filesForMounts(host)).flatMap(([path, lines]) =>
      path.includes(".device.d/") ? lines : []
    );
    assert.deepEqual(
      settings([mountUnitFile(mount).text, ...timeouts].join("\n")),
      settings(stdout),
      `${entry}: ${stderr}`,
    );
  }
});

Deno.test("a mount from a server waits for the network, also without a type", () => {
  const waits = (device: string) =>
    mountUnitFile({ device, path: "/a" }).text.includes("Options=_netdev");
  const remote = [
    "nas:/a",
    "//nas/a",
    "[fd00::1]:/a",
    "/dev/disk/by-path/ip-10.0.0.1:3260-iscsi-a-lun-0",
  ];
  const local = ["LABEL=a:b", "/dev/disk/by-path/pci-0000:00:1f.2-ata-1", "tmpfs"];
  assert.deepEqual([...remote, ...local].filter(waits), remote);
});

Deno.test("a mount from or into a mount of the network waits for the network too", () => {
  const mounts = [
    { device: "LABEL=iscsi", path: "/srv/data", options: "_netdev" },
    { device: "/srv/data/a", path: "/a", options: "bind" },
    { device: "/a/b", path: "/b", options: "bind" },
    { device: "LABEL=inside", path: "/srv/data/inside" },
    { device: "/srv/database", path: "/local", options: "bind" },
  ];
  const local = mounts.filter((mount) => !mountUnitFile(mount, mounts).text.includes("_netdev"));
  assert.deepEqual(local.map(({ path }) => path), ["/local"]);
});
