/** This folder reads the add-ons of a cluster, and compares them with the definition. */

import type { ClusterRecord } from "../../assets/cluster_record.ts";
import { sha256 } from "../../assets/digest.ts";
import { addonDigest } from "../../assets/scripts/addon_files.ts";
import type { Addon, ClusterDefinition } from "../../definition/cluster_definition.ts";
import { listNames } from "../../text.ts";
import type { AddonRecord, InstalledAddons } from "./installed_addons.ts";
import { objectId, type ObjectName, objectTitle } from "./addon_objects.ts";

/** How an add-on in the cluster differs from the definition. */
export interface AddonDifference {
  readonly name: string;
  /** `apply` repairs all but `extra`, which needs a flag, and `not-ready`. */
  readonly kind: "missing" | "changed" | "extra" | "not-ready";
  /** Completes the sentence `add-on "x" ...`. */
  readonly reason: string;
}

/** Whether it is worth a question to a master. Most clusters have no add-ons. */
export function mayHaveAddons(
  { addons }: ClusterDefinition,
  record: ClusterRecord | undefined,
): boolean {
  return addons.length > 0 || record?.hasHadAddons === true;
}

/**
 * Lists the differences: in the order of the definition, then the extra add-ons, newest first.
 * @param secretFiles by name of the add-on; those that are left out are not compared
 */
export function compareAddons(
  definition: ClusterDefinition,
  { records, live }: InstalledAddons,
  secretFiles: ReadonlyMap<string, Uint8Array> = new Map(),
): AddonDifference[] {
  const byName = new Map(records.map((one) => [one.name, one]));
  const defined = definition.addons.flatMap((addon): AddonDifference[] => {
    const { name } = addon;
    const found = byName.get(name);
    if (found === undefined) return [{ name, kind: "missing", reason: "is not installed" }];
    const missing = lastingObjects(found, (object) => !live.has(objectId(object)));
    const reason =
      findChange(addon, addonDigest(definition, addon), secretFiles.get(name), found) ??
        (addon.once || missing === "" ? undefined : `lacks ${missing}`);
    if (reason !== undefined) return [{ name, kind: "changed", reason }];
    const waiting = addon.once
      ? ""
      : lastingObjects(found, (object) => live.get(objectId(object))?.state === "waiting");
    return waiting === "" ? [] : [{ name, kind: "not-ready", reason: `is not ready: ${waiting}` }];
  });
  const extra = records.filter(({ name }) => !definition.addons.some((one) => one.name === name));
  const reason = "is in the cluster, but not in the definition";
  return [
    ...defined,
    ...extra.toReversed().map(({ name }) => ({ name, kind: "extra", reason } as const)),
  ];
}

/** One line for people. */
export function describeAddonDifference({ name, reason }: AddonDifference): string {
  return `add-on "${name}" ${reason}`;
}

function findChange(
  addon: Addon,
  digest: string,
  secretFile: Uint8Array | undefined,
  found: AddonRecord,
): string | undefined {
  if (found.digest === undefined) return "did not finish its last change";
  if (addon.once) return found.once ? undefined : "is not handed over yet, which changes no object";
  if (found.once) return "is no longer handed over";
  if (found.digest !== digest) return `has another ${addon.kind} or other settings`;
  const hasSameSecrets = secretFile === undefined
    ? (addon.secretFile === undefined) === (found.secretDigest === undefined)
    : sha256(secretFile) === found.secretDigest;
  if (!hasSameSecrets) return "has another secret file";
  return found.hasOtherRelease ? "was changed with Helm" : undefined;
}

/** Kubernetes may delete Jobs and Pods that have finished. */
function lastingObjects(
  { objects }: AddonRecord,
  isChosen: (object: ObjectName) => boolean,
): string {
  const chosen = objects.filter((one) => isChosen(one) && !["Job", "Pod"].includes(one.kind));
  return chosen.length === 0 ? "" : listNames(chosen.map(objectTitle), 3);
}
