import * as z from "zod";
import { text } from "../text_formats.ts";
import { object, optional, required } from "./key.ts";
import { file } from "./file_key.ts";

/** The long form of an entry in `host.files`. */
export const hostFileSchema = object({
  source: optional(file("text", true), {
    meaning: "Your file, relative to the definition. It becomes part of the boot scripts.",
    example: "./multipath.conf",
  }),
  secretFile: optional(file("secret"), {
    meaning: "In the place of `source`: your file with a secret, with mode 0600 or encrypted " +
      "with age. It is not copied into the assets, and the node gets it byte for byte.",
    example: "./wg0.key",
  }),
  mode: optional(text("file-mode"), {
    meaning:
      "Permissions of the file, which belongs to root. Other users must not be able to write it. " +
      "For a `secretFile`, the default is `0600`.",
    default: "0644",
    example: "0755",
  }),
  restart: optional(text("unit"), {
    meaning: "A service that restarts when the file changes, if it runs.",
    otherwise: "containerd for its own files, and each of `services` for its unit and its drop-ins",
    example: "multipathd",
  }),
});

const mountSchema = object({
  device: required(text("device"), {
    meaning:
      "What to mount, as in `/etc/fstab`. It must have a file system, because hakube formats nothing.",
    example: "/dev/disk/by-label/data",
  }),
  path: required(text("mount-path"), {
    meaning: "Where to mount it. hakube refuses a directory that has files.",
    example: "/opt/local-path-provisioner",
  }),
  type: optional(text("file-system"), {
    meaning: "The type of the file system.",
    otherwise: "the node finds it out",
    example: "ext4",
  }),
  options: optional(z.union([text("mount-options"), z.array(text("mount-options")).max(50)]), {
    meaning:
      "Options for `mount`, as a list or with commas. With `nofail`, pods also start without this disk, unless etcd, containerd or the kubelet keep their data on it.",
    example: "noatime",
  }),
});

export type MountInput = z.infer<typeof mountSchema>;

/** The keys of `host`, for the cluster and for one node. */
export const hostSchema = object({
  packages: optional(z.array(text("package")).max(50), {
    meaning: "Packages of the distribution. One that you remove from the list stays installed.",
    example: ["open-iscsi", "nfs-common"],
  }),
  services: optional(z.array(text("unit")).max(50), {
    meaning: "systemd units that have to run, also after a boot.",
    example: ["iscsid"],
  }),
  modules: optional(z.array(text("module")).max(50), {
    meaning: "Kernel modules that have to be loaded, also after a boot.",
    example: ["iscsi_tcp"],
  }),
  sysctl: optional(z.record(text("sysctl"), z.union([text("sysctl-value"), z.int()])), {
    meaning: "Kernel settings. One that you remove gets the value that it had before.",
    example: { "vm.max_map_count": 262144 },
  }),
  files: optional(z.record(text("path"), z.union([file("text", true), hostFileSchema])), {
    meaning: "Files, by their path on the node. They become part of the boot scripts, except " +
      "for a `secretFile`.",
    example: { "/etc/multipath.conf": "./multipath.conf" },
  }),
  mounts: optional(z.array(mountSchema).max(50), {
    meaning:
      "Disks that have to be mounted, also after a boot. A node's own entry replaces that of the cluster for the same path.",
    example: [{ device: "/dev/disk/by-label/data", path: "/opt/local-path-provisioner" }],
  }),
});

/** `host` as written, after the schema has accepted it. */
export type HostInput = z.infer<typeof hostSchema>;
