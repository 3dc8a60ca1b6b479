import { AssetsError } from "../errors.ts";
import { nodePaths } from "../spec/node_paths.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { appliedSettings, type RecordedSettings, settingChanges } from "./cluster_settings.ts";

/** Whether API servers may use a file of `apiServerFiles` that the boot scripts no longer have. */
export function usesOtherApiServerFiles(record: RecordedSettings, spec: ClusterSpec): boolean {
  return appliedSettings(record).flatMap((settings) => settingChanges({ settings }, spec))
    .some(({ from }) =>
      typeof from === "string" && from.startsWith(`${nodePaths.apiServerFiles}/`)
    );
}

/** A master that joins gets the flags of the others. @throws AssetsError if it would lack a file that they name */
export function assertSameApiServerFiles(record: RecordedSettings, spec: ClusterSpec): void {
  if (!usesOtherApiServerFiles(record, spec)) return;
  throw new AssetsError(
    `a master cannot join, because the API servers of "${spec.definition.clusterName}" use other apiServerFiles than the definition`,
    ["to change the files, and then add the master: hakube apply DEFINITION"],
  );
}
