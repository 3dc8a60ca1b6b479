import { builtInPrograms } from "../../assets/scripts/library.ts";
import { AddonSession } from "../../cluster/addons/addon_session.ts";
import { mayHaveAddons } from "../../cluster/addons/compare_addons.ts";
import type { EditedObject } from "../../cluster/addons/edited_objects.ts";
import type { InstalledAddons } from "../../cluster/addons/installed_addons.ts";
import { ConnectionError } from "../../errors.ts";
import type { ReachedNodes } from "./reach_nodes.ts";

/** The add-ons of a cluster, for a command that only reads. */
export interface ReadAddons {
  /** undefined if the master could not read them. */
  readonly installed: InstalledAddons | undefined;
  readonly edits: readonly EditedObject[];
}

/**
 * Reads the add-ons on the first of these masters.
 * @returns undefined if there is no master to ask, or no reason to ask
 */
export async function readAddons(
  { spec: { definition }, assets, connect, ports: { files } }: ReachedNodes,
  [name]: readonly string[],
): Promise<ReadAddons | undefined> {
  const master = definition.masters.find(({ nodeName }) => nodeName === name);
  if (master === undefined || !mayHaveAddons(definition, assets?.clusterRecord)) return undefined;
  const program = await builtInPrograms(files).program("addons");
  try {
    await using connection = await connect(master);
    await using session = await AddonSession.open(connection, master, program);
    // For each of the two answers, kubectl reads all objects one after another. So they get a session each.
    await using second = await AddonSession.open(connection, master, program);
    const reading = session.installed();
    const [installed, edits] = await Promise.all([reading, second.edits(reading)]);
    return edits === undefined ? { installed: undefined, edits: [] } : { installed, edits };
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    return { installed: undefined, edits: [] };
  }
}
