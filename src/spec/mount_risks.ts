/** Finds entries of `host.mounts` that are valid, but probably do not do what their author wants. */

import { errorAt, type FindingAt, warningAt } from "../definition/finding.ts";
import { hidesPackages } from "../definition/host_mounts.ts";
import type { JsonPath } from "../definition/json_path.ts";

/** An entry as it is written, with its options one by one. */
export interface MountEntry {
  readonly at: JsonPath;
  readonly target: string;
  readonly device: string;
  readonly type: string;
  readonly options: readonly string[];
}

/** The key that the finding is about, or none for the whole entry. */
type Risk = readonly [
  applies: boolean,
  report: typeof errorAt,
  key: string,
  message: string,
  hint?: string,
];

/** Lists the findings for one entry. */
export function findMountRisks(entry: MountEntry): FindingAt[] {
  return [...risksOfDevice(entry), ...risksOfPath(entry), ...risksOfOptions(entry)]
    .filter(([applies]) => applies)
    .map(([, report, key, message, hint]) =>
      report([...entry.at, ...key ? [key] : []], "harmful-setting", message, hint)
    );
}

function risksOfDevice({ device }: MountEntry): Risk[] {
  const hint =
    "use LABEL= or UUID=, or a link in /dev/disk/by-id; lsblk --fs shows labels and UUIDs";
  // The kernel hands out the first names in the order in which the disks answer. The others follow their slots.
  const byChance = /^\/dev\/(?:sd[a-z]+\d*|nvme\d+n\d+(?:p\d+)?|dm-\d+|md1\d\d)$/;
  const bySlot = /^\/dev\/(?:h|v|xv)d[a-z]+\d*$/;
  const noDisk = /^(?:[A-Z]+=$|(?:part)?(?:label|uuid)=|[\da-fA-F]{4,8}(?:-[\da-fA-F]{4,12})+$)/;
  return [
    [
      byChance.test(device),
      errorAt,
      "device",
      `${device} can be another disk after the next boot`,
      hint,
    ],
    [
      bySlot.test(device),
      warningAt,
      "device",
      `${device} can be another disk after you add or remove one`,
      hint,
    ],
    [
      noDisk.test(device),
      errorAt,
      "device",
      `the node will find no disk by the name ${device}`,
      hint,
    ],
  ];
}

function risksOfPath({ target, type, options }: MountEntry): Risk[] {
  const isEtcd = target === "/var/lib/etcd";
  return [
    [
      isEtcd && /^(?:tmpfs|ramfs)$/.test(type),
      warningAt,
      "",
      "with this mount, etcd cannot keep its data over a boot",
    ],
    [
      isEtcd && options.includes("ro"),
      errorAt,
      "",
      "with this mount, etcd cannot write its data",
      "remove the option ro",
    ],
    [
      hidesPackages(target),
      warningAt,
      "path",
      `the packages of Kubernetes fill ${target} before this disk is mounted, so a new node cannot be installed`,
      "mount the disk at a directory of its own, such as /opt/data, or set it up with the machine",
    ],
  ];
}

/** Those of systemd.mount(5). The times are those of systemd.time(7). */
const systemdOption =
  /^x-systemd\.(?:(?:requires|wants|before|after|(?:wanted|required)-by|(?:requires|wants)-mounts-for|graceful-option)=.+|(?:device|mount|idle)-timeout=(?:infinity|(?:[\d.]+(?:[um]?s|[um]?sec|seconds?|m|min|minutes?|h|hr|hours?|d|days?|w|weeks?|M|months?|y|years?)?)+)|device-bound(?:=.+)?|automount|makefs|growfs|pcrfs|validatefs|rw-only)$/;

const waitsForCluster =
  /^x-systemd\.(?:after|requires|wants)=(?:(?:kubelet|containerd|etcd)\.service|multi-user\.target)$/;

function risksOfOptions({ options }: MountEntry): Risk[] {
  return options.filter((option) => option.startsWith("x-systemd.")).flatMap((option): Risk[] => [
    [
      !systemdOption.test(option),
      warningAt,
      "options",
      `systemd does not understand the option ${option}`,
      "for the names and values, see: man systemd.mount",
    ],
    [
      waitsForCluster.test(option) && !options.includes("nofail"),
      errorAt,
      "options",
      `with ${option}, this mount and that unit wait for each other at a boot`,
      "remove the option, or add nofail if pods do not need this mount",
    ],
  ]);
}
