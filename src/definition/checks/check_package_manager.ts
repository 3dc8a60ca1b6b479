import type { DefinitionDraft } from "../definition_draft.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { valueAt } from "../json_path.ts";

/** Finds settings that hakube does not support on masters with dnf. */
export function checkPackageManager(draft: DefinitionDraft): FindingAt[] {
  const { masters = [], packageManager, snapshots, kubeadm } = draft;
  if (!masters.some((node) => (node?.packageManager ?? packageManager) === "dnf")) return [];
  // The curl of Red Hat Enterprise Linux 9 cannot sign uploads.
  const uploads = snapshots === undefined ? [] : [errorAt(
    ["snapshots"],
    "not-with-dnf",
    "masters with dnf cannot upload snapshots, because their curl is too old for S3",
    "remove snapshots, and let a cron job on your machine run: hakube etcd snapshot DEFINITION",
  )];
  // kubeadm reads only one directory with patches.
  const patches = (["initConfiguration", "joinConfiguration"] as const)
    .filter((document) => (valueAt(kubeadm, [document, "patches", "directory"]) ?? null) !== null)
    .map((document) =>
      errorAt(
        ["kubeadm", document, "patches"],
        "not-with-dnf",
        "on masters with dnf, hakube needs the patches of kubeadm for SELinux",
        "remove patches, and set extraArgs and extraVolumes in kubeadm.clusterConfiguration instead",
      )
    );
  return [...uploads, ...patches];
}
