import * as z from "zod";
import { text } from "../text_formats.ts";
import { hostSchema } from "./host_keys.ts";
import { type Key, object, optional, required } from "./key.ts";
import { file } from "./file_key.ts";

/** SSH settings of the cluster. A node can override them. */
export const loginKeys = {
  sshLoginUser: optional(text("ssh-user"), {
    meaning: "SSH user on the nodes: root, or a user with sudo. Many images have their own user, " +
      "for example `debian`.",
    otherwise: "`~/.ssh/config`",
    default: "ubuntu",
    example: "debian",
  }),
  sshLoginKey: optional(file("login-key"), {
    meaning:
      "Private SSH key. The path is relative to the definition, and `~` is your home directory.",
    otherwise: "`IdentityFile` in `~/.ssh/config`, then the keys of the agent and in `~/.ssh`",
    example: "~/.ssh/id_ed25519",
  }),
  sshPort: optional(z.int().min(1).max(65535), {
    meaning: "SSH port of the nodes.",
    otherwise: "`~/.ssh/config`",
    default: 22,
    example: 2222,
  }),
  sshJumpHost: optional(text("ssh-jump-host"), {
    meaning: "Jump hosts as in `ProxyJump`: `[user@]host[:port]`, separated by commas, nearest " +
      "first. `none` connects directly. See [ssh.md](../ssh.md).",
    otherwise: "`~/.ssh/config`, then `none`",
    example: "ops@bastion.example.com",
  }),
};

/** The operating system of the cluster. A node can override it. */
export const systemKeys = {
  packageManager: optional(z.enum(["apt", "dnf"]), {
    meaning: "`dnf` on Red Hat Enterprise Linux 9 and its relatives, `apt` on Debian and Ubuntu. " +
      "See [requirements.md](../requirements.md#red-hat-enterprise-linux).",
    default: "apt",
    example: "dnf",
  }),
  host: optional(hostSchema, {
    meaning:
      "Packages, services, kernel settings and files for all nodes. See [host.md](../host.md).",
    example: { packages: ["nfs-common"] },
  }),
};

function override<Schema extends z.ZodType>(
  name: string,
  shared: z.ZodOptional<Schema> & { readonly notes: { readonly example: z.input<Schema> } },
): z.ZodOptional<Schema> & Key {
  return optional(shared.unwrap(), {
    meaning: `Overrides \`${name}\` of the cluster for this node.`,
    otherwise: `\`${name}\` of the cluster`,
    example: shared.notes.example,
  });
}

const taintSchema = object({
  key: required(text("label-key"), {
    meaning: "Key of the taint.",
    example: "example.com/dedicated",
  }),
  value: optional(text("label-value"), { meaning: "Value of the taint.", example: "database" }),
  effect: required(z.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]), {
    meaning: "Effect on pods that do not tolerate the taint.",
    example: "NoSchedule",
  }),
  onlyAtJoin: optional(z.boolean(), {
    meaning: "The node joins with the taint, and you or a controller remove it later. " +
      "`hakube apply` does not add it again.",
    default: false,
    example: true,
  }),
});

/** A master or a worker. */
export const nodeSchema = object({
  nodeName: required(text("node-name"), {
    meaning: "Name of the node in the cluster. Use the host name of the machine if you can.",
    otherwise: "the next free name: `master0`, `master1`, … or `worker0`, `worker1`, …",
    example: "master0",
    fixed: true,
  }),
  privateIP: required(text("node-address"), {
    meaning: "Address that other nodes, the kubelet and etcd use. In a dual-stack cluster, write " +
      "both addresses: `10.0.0.10,fd00::10`.",
    example: "10.20.0.10",
    fixed: true,
  }),
  publicIP: optional(text("ip-address"), {
    meaning: "Address that hakube connects to.",
    otherwise: "`privateIP`",
    example: "203.0.113.10",
  }),
  sshHost: optional(text("ssh-host"), {
    meaning: "SSH destination, as in `ssh HOST`. hakube reads its settings in `~/.ssh/config`.",
    otherwise: "`publicIP`",
    allowed: "an IP address, a DNS name or a Host of `~/.ssh/config`",
    example: "master0.example.com",
  }),
  sshHostKey: optional(text("ssh-host-key"), {
    meaning: "Expected public host key, as in `/etc/ssh/ssh_host_ed25519_key.pub` on the node.",
    otherwise: "the key in `known_hosts` of the assets, then in your own",
    example: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIILwIHxpJ2v/+QKlC0V0weeSUv6GpUYvrCqMEYmWIAgH",
  }),
  sshJumpHost: override("sshJumpHost", loginKeys.sshJumpHost),
  sshPort: override("sshPort", loginKeys.sshPort),
  sshLoginUser: override("sshLoginUser", loginKeys.sshLoginUser),
  sshLoginKey: override("sshLoginKey", loginKeys.sshLoginKey),
  packageManager: override("packageManager", systemKeys.packageManager),
  host: optional(hostSchema, {
    meaning: "Adds to `host` of the cluster. For the same kernel setting or file, this value wins.",
    example: { packages: ["nfs-common"] },
  }),
  labels: optional(z.record(text("label-key"), text("label-value")), {
    meaning: "Labels of the node. They are set after the node has joined.",
    example: { "topology.kubernetes.io/zone": "a" },
  }),
  taints: optional(z.array(taintSchema), {
    meaning: "Taints of the node. `hakube apply` changes them, and keeps those of others.",
    example: [{ key: "example.com/dedicated", value: "database", effect: "NoSchedule" }],
  }),
  schedulable: optional(z.boolean(), {
    meaning:
      "Run ordinary pods on this master too, without the control-plane taint. Only for masters.",
    default: false,
    example: true,
  }),
  kubeletConfiguration: optional(z.record(z.string(), z.unknown()), {
    meaning: "Overrides settings of `kubeadm.kubeletConfiguration` for this node.",
    example: { maxPods: 50 },
  }),
});
