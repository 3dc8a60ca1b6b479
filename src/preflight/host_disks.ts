import { Buffer } from "node:buffer";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { type HostMount, programsUsing } from "../definition/host_mounts.ts";
import type { HostSettings } from "../definition/host_settings.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { NodeFindings } from "./preflight_checks.ts";
import type { PreflightSession } from "./preflight_protocol.ts";

/** A mount, and what `mount_state` and `device_state` of the library say about it. Older libraries say nothing. */
export interface MeasuredMount extends HostMount {
  readonly found: { readonly state?: string | undefined; readonly device?: string | undefined };
}

/** Asks a node about its mounts. */
export async function measureMounts(
  { mounts }: HostSettings,
  session: PreflightSession,
): Promise<MeasuredMount[]> {
  const measured: MeasuredMount[] = [];
  for (const mount of mounts) {
    measured.push({
      ...mount,
      found: await session.ask("disk", mount.unit, Buffer.from(mount.device).toString("base64")),
    });
  }
  return measured;
}

/** Names the mounts that lack their device, or would hide data. */
export function checkMounts(
  mounts: readonly MeasuredMount[],
  { hooks }: ClusterDefinition,
  { services }: HostSettings,
  findings: NodeFindings,
): void {
  for (const mount of mounts) {
    const { unit, path, device, found } = mount;
    if (found.state === "mounted") continue;
    if (found.device === "missing" || found.device === "unformatted") {
      // A hook or an earlier service can attach and format the disk.
      const mayCome = hooks.preinstall?.source === "file" ||
        services.slice(0, services.indexOf(unit)).some((name) => !name.endsWith(".mount"));
      const problem = found.device === "missing" ? "does not exist" : "has no file system";
      findings.add(
        "host-mounts",
        `the device ${device} for ${path} ${problem}`,
        mayCome ? { severity: "warning" } : {},
      );
      if (!mayCome) continue;
    }
    if (found.state === "has-data") {
      findings.add("host-mounts", `a disk would hide the data in ${path}`, {
        remedy: stepsToMove(mount, false),
      });
    } else if (found.state === "other-disk") {
      findings.add("host-mounts", `another disk than ${device} is mounted at ${path}`, {
        remedy: stepsToMove(mount, true),
      });
    } else if (found.state === "written-without-disk") {
      const remedy = `keep them elsewhere, as root on the node: mv -T ${quoteForShell(path)} ${
        quoteForShell(`${path}.old`)
      }`;
      findings.add(
        "host-mounts",
        `${path} has files that were written while its disk was missing`,
        { remedy },
      );
    }
  }
}

/** The node stays in the cluster, and the old data stays on it. So the steps also work with only one master. */
function stepsToMove(mount: HostMount, hasOtherDisk: boolean): string {
  const { device, type, options } = mount;
  const [path, old] = [mount.path, `${mount.path}.old`].map(quoteForShell);
  const programs = [
    ...new Set([
      ...programsUsing(mount),
      ...mount.path.startsWith("/var/lib/etcd") ? [] : ["kubelet"],
    ]),
  ].join(" ");
  const flags = [
    ...type ? ["-t", type] : [],
    ...options ? ["-o", options] : [],
    device || "DEVICE",
  ];
  // A wrong disk fails before anything stops. Until `apply` has written the mount's unit, the programs must not start at boot.
  const commands = [
    "new=$(mktemp -d)",
    `mount ${flags.map(quoteForShell).join(" ")} $new`,
    "! ls -A $new | grep -vx lost+found",
    `systemctl disable --now ${programs}`,
    `cp -aT ${path} $new`,
    hasOtherDisk ? `umount ${path}` : `mv -T --backup=t ${path} ${old} && mkdir ${path}`,
    `mount --bind $new ${path}`,
    "umount $new",
    `systemctl start ${programs}`,
  ];
  const first = programs.includes("kubelet")
    ? 'end the pods with "systemctl disable kubelet && reboot", log in again, and '
    : "";
  return `as root, on one node at a time, ${first}copy the data to the empty disk with the line below; ` +
    `after the last node, and before any of them boots again, run: hakube apply\n${
      commands.join(" && ")
    }`;
}
