import { durationPattern } from "../formats/duration.ts";

/** One part of a path on a node. It cannot be `.` or `..`. systemd writes a dash in the name of a mount as `\x2d`. */
const fileName = "\\.?[\\w@+](?:[\\w.@:+-]|\\\\x[2-9a-f][0-9a-f])*";

/** Names without spaces, such as that of a device, a volume or an export. Not a device that lacks its `/dev/`. */
const plainDevice = String
  .raw`(?!(?:x?v|s)d[a-z]\d*$|nvme\d\w+$|dev/)[\w/[](?:[\w.@:=/[\]+,%-]|\\x[0-9a-f]{2})*`;

/** People choose labels, shares and directories freely. A space before a slash means a whole line of fstab. */
const namedDevice = String
  .raw`(?!.* /)(?:(?:PART)?(?:LABEL|UUID)=|ID=|/(?!dev/)|[\w.-]+:/)(?:[ -[\]-~\u00a1-\u2027\u3001-\ud7ff]|\\040)+(?<! |\\040)`;

/** Formats for the keys of `host` and `etcd`. See `text_formats.ts`. */
export const machineTextFormats = {
  "package": {
    // apt would remove a package whose name ends with a minus.
    pattern: /^[A-Za-z0-9][\w.+-]{0,98}[A-Za-z0-9+]$/,
    expected: "the name of a package",
    advice: [
      [/[=<>]/, "remove the version: nodes install the one that their distribution has"],
      [/[\s,]/, "write each package as its own entry of the list"],
    ],
  },
  "unit": {
    pattern: /^(?!.*@(?:\.\w+)?$)[A-Za-z0-9](?:[\w.@:-]|\\x[2-9a-f][0-9a-f]){0,99}$/,
    expected: 'the name of a systemd unit such as "iscsid" or "fstrim.timer"',
    advice: [[/@(?:\.\w+)?$/, 'add the instance after the "@"']],
  },
  "module": {
    pattern: /^[A-Za-z0-9][\w-]{0,54}$/,
    expected: "the name of a kernel module",
    advice: [[/[\s=]/, "put its options into a file in /etc/modprobe.d"], [/\.ko/, 'remove ".ko"']],
  },
  "sysctl": {
    // A slash stands for a dot in the name of an interface (sysctl.d(5)).
    pattern: /^(?=.{1,150}$)[a-z]+\.[\w-]+(?:[./][\w-]+)*$/,
    expected: 'a kernel setting such as "vm.max_map_count"',
    advice: [[/\*/, "write each setting with its full name"], [
      /\//,
      "separate the parts with dots",
    ]],
  },
  "sysctl-value": {
    pattern: /^(?=.{1,200}$)[\w.,:/%|+-]+(?: [\w.,:/%|+-]+)*$/,
    expected: "the value of a kernel setting",
    advice: [[/\s/, "separate several numbers with one space"]],
  },
  "path": {
    pattern: new RegExp(`^(?=.{1,200}$)(?:/${fileName}){2,}$`),
    expected: 'the path of a file on the node, such as "/etc/multipath.conf"',
    advice: [
      [/^[^/]/, "write the path on the node as the key, and your own file as its value"],
      [/\/$/, "name each file: hakube does not copy directories"],
      [/^/, 'use only letters, digits and . _ @ : + - /, and no ".."'],
    ],
  },
  "file-mode": {
    pattern: /^0[0-7]{2}[0145]$/,
    expected: 'permissions such as "0640"',
    advice: [
      [/[2367]$/, "with this mode, every user could change the file"],
      [/^[0-7]{3}$/, "start with a zero"],
      [/^[1-7]...$/, "hakube does not set the bits setuid, setgid and sticky"],
    ],
  },
  "device": {
    pattern: new RegExp(`^(?=.{1,200}$)(?:${plainDevice}|${namedDevice})$`),
    expected: 'a device such as "/dev/disk/by-label/data" or "UUID=…"',
  },
  "mount-path": {
    pattern: /^(?=.{1,200}$)(?:\/(?!\.\.?(?:\/|$))[ -.0-[\]-~\u00a1-\u2027\u3001-\ud7ff]+)+(?<! )$/,
    expected: 'a directory on the node, such as "/var/lib/etcd"',
    advice: [[/^[^/]/, "start with a slash"], [/.\/$/, "remove the last slash"], [
      /\/\.\.?(?:\/|$)/,
      'write the path without "." and ".."',
    ]],
  },
  "file-system": {
    pattern: /^(?!swap$)[a-z0-9][\w.-]{0,30}$/,
    expected: 'the type of a file system, such as "ext4"',
  },
  "mount-options": {
    pattern: /^(?!(?:.*,)?(?:pass(?:word2?)?|secret)=)[\w.,@:=/%+"-]{1,300}$/,
    expected: 'options such as "noatime,nodev"',
    advice: [[
      /secret=/,
      "boot scripts must not contain secrets: name a file on the node, with secretfile=",
    ], [
      /pass|user(?:name)?=[^,]*%/,
      "boot scripts must not contain secrets: name a file on the node, with credentials=",
    ], [/\s/, "remove the spaces"]],
  },
  "size": {
    pattern: /^[1-9]\d{0,5}[MG]i$/,
    expected: 'a size such as "8Gi" or "512Mi"',
  },
  "short-duration": {
    pattern: durationPattern,
    expected: 'a duration such as "250ms" or "5s"',
  },
} as const;
