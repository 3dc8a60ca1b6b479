/** What a plan says about the cleaning of machines, beyond the obvious: people lose files or their login by these. */

import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { allHostFiles } from "../../definition/host_settings.ts";
import { emptiedDirectories } from "../../definition/host_mounts.ts";
import { linesIf } from "../../text.ts";

function emptied(purgePackages: boolean): string[] {
  return [...emptiedDirectories, ...purgePackages ? ["/var/lib/containerd"] : []];
}

/** A machine can have disks that the definition does not know, so each plan has this line. */
export function emptiedDirectoriesLine(purgePackages: boolean): string {
  const paths = emptied(purgePackages).join(", ");
  return `cleaning empties these directories, also if a disk is mounted there: ${paths}`;
}

const sshdFile = /^\/etc\/(?:ssh\/sshd_config|systemd\/system\/sshd?\.(?:service|socket))/;

/** The end of a node's line in the plan. */
export function cleaningNote(node: NodeDefinition | undefined, purgePackages: boolean): string {
  if (node?.host === undefined) return "";
  const { host: { mounts }, ssh: { port } } = node;
  const disks = mounts.filter(({ path }) => emptied(purgePackages).includes(path));
  return [
    ...disks.map(({ path }) => `, delete everything on the disk at ${path}`),
    ...linesIf([
      port !== 22 && allHostFiles(node.host).some(({ path }) => sshdFile.test(path)),
      `, put back its old settings of sshd, which may close port ${port}`,
    ]),
  ].join("");
}
