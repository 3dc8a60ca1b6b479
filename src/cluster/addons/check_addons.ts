import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import { listNames } from "../../text.ts";
import { note, problem, type StatusFinding } from "../cluster_status.ts";
import { objectId, type ObjectName, objectTitle } from "./addon_objects.ts";
import { compareAddons, describeAddonDifference } from "./compare_addons.ts";
import type { EditedObject } from "./edited_objects.ts";
import type { InstalledAddons } from "./installed_addons.ts";

/** The findings of `status` about add-ons. @param installed undefined if no master could read them */
export function checkAddons(
  definition: ClusterDefinition,
  installed: InstalledAddons | undefined,
  edits: readonly EditedObject[] = [],
  secretFiles?: UserSecrets["addonFiles"],
): StatusFinding[] {
  if (installed === undefined) return [problem("addons-unknown", "cannot read the add-ons")];
  const differences = compareAddons(definition, installed, secretFiles).map((difference) => {
    const [rule, text] = [`addon-${difference.kind}`, describeAddonDifference(difference)];
    if (difference.kind === "not-ready") {
      // The user has said that this add-on need not become ready.
      const waits = definition.addons.some(({ name, wait }) => name === difference.name && wait);
      return (waits ? problem : note)(rule, text);
    }
    return difference.kind === "extra"
      ? note(rule, `${text}; to remove it: hakube apply --remove-addons DEFINITION`)
      : problem(rule, `${text}; to apply it: hakube apply DEFINITION`);
  });
  return [...differences, ...objectNotes(installed, edits)];
}

function objectNotes(
  { records, live }: InstalledAddons,
  edits: readonly EditedObject[],
): StatusFinding[] {
  return records.filter(({ once, digest }) => !once && digest !== undefined).flatMap(
    ({ name, objects, old }) => {
      const about = (
        rule: string,
        some: readonly ObjectName[],
        text: (list: string) => string,
      ): StatusFinding[] =>
        some.length === 0
          ? []
          : [note(rule, `add-on "${name}" ${text(listNames(some.map(objectTitle), 3))}`)];
      return [
        ...about(
          "addon-edited",
          edits.filter(({ addon }) => addon === name).map(({ object }) => object),
          (list) => `has edits in ${list}; to see them: hakube diff --against nodes DEFINITION`,
        ),
        ...about(
          "addon-old-objects",
          old.filter((object) => live.has(objectId(object))),
          (list) =>
            `no longer has ${list}, which the cluster still has; to see why: hakube apply --dry-run DEFINITION`,
        ),
        ...about(
          "addon-no-address",
          objects.filter((object) => live.get(objectId(object))?.state === "no-address"),
          (list) => `waits for a load balancer: ${list} has no address`,
        ),
      ];
    },
  );
}
