import { fileURLToPath } from "node:url";
import { archiveErrors } from "./provoke_archives.ts";
import { assetsErrors } from "./provoke_assets.ts";
import { connectionErrors } from "./provoke_connection.ts";
import { definitionErrors } from "./provoke_definition.ts";
import { initErrors } from "./provoke_init.ts";
import { lostAssetsErrors } from "./provoke_lost_assets.ts";
import { machineErrors } from "./provoke_machines.ts";
import { operationErrors } from "./provoke_operations.ts";
import { packErrors } from "./provoke_pack.ts";
import { snapshotErrors } from "./provoke_snapshots.ts";
import { installationErrors } from "./provoke_installation.ts";
import { releaseErrors } from "./provoke_releases.ts";
import { uploadErrors } from "./provoke_upload.ts";
import { usageErrors } from "./provoke_usage.ts";
import type { Provocation, Provoked } from "../../support/in_process/provocation.ts";
import { addonErrors } from "./provoke_addons.ts";
import { teamErrors } from "./provoke_team.ts";

/** The catalogue contains the error messages that users see, so that people can review them. */
export const catalogueDirectory = fileURLToPath(new URL("catalogue", import.meta.url));

const groups: Readonly<Record<string, readonly Provocation[]>> = {
  archives: archiveErrors,
  team: teamErrors,
  assets: assetsErrors,
  addons: addonErrors,
  connection: connectionErrors,
  definition: definitionErrors,
  init: initErrors,
  installation: installationErrors,
  lost_assets: lostAssetsErrors,
  machines: machineErrors,
  operations: operationErrors,
  pack: packErrors,
  releases: releaseErrors,
  snapshots: snapshotErrors,
  upload: uploadErrors,
  usage: usageErrors,
};

/** Triggers all errors. @returns the files of the catalogue by name, and the errors */
export async function provokeAll(): Promise<{
  readonly files: ReadonlyMap<string, string>;
  readonly provoked: readonly Provoked[];
}> {
  const files = new Map<string, string>();
  const provoked: Provoked[] = [];
  for (const [name, provocations] of Object.entries(groups)) {
    const entries: string[] = [];
    for (const { title, provoke } of provocations) {
      const error = await provoke();
      provoked.push(error);
      entries.push(`# ${title}\n${error.text}exit code ${error.code}\n`);
    }
    files.set(`${name}.txt`, entries.join("\n"));
  }
  return { files, provoked };
}
