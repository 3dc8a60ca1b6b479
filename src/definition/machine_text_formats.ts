/** One part of a path on a node. It cannot be `.` or `..`. */
const fileName = "\\.?[\\w@+][\\w.@:+-]*";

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
    pattern: /^(?!.*@(?:\.\w+)?$)[A-Za-z0-9][\w.@:-]{0,99}$/,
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
  "size": {
    pattern: /^[1-9]\d{0,5}[MG]i$/,
    expected: 'a size such as "8Gi" or "512Mi"',
  },
  "short-duration": {
    pattern: /^[1-9]\d{0,5}m?s$/,
    expected: 'a time such as "250ms" or "5s"',
  },
} as const;
