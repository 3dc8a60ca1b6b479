import * as z from "zod";
import { objectTitle } from "../../cluster/addons/addon_objects.ts";
import type { AddonDifference } from "../../cluster/addons/compare_addons.ts";
import { formatCount } from "../../text.ts";
import type { AppliedObject, LeavingObject, ObjectsPlan } from "./plan_objects.ts";

/** An object in the JSON of a plan. */
export const plannedObjectSchema = z.object({
  addon: z.string().describe("The add-on that has it afterwards, or that had it."),
  apiVersion: z.string().describe("As in its manifest."),
  kind: z.string().describe("As in its manifest."),
  namespace: z.string().optional().describe("Absent if its kind has none."),
  name: z.string().describe("As in its manifest."),
  action: z.enum(["create", "update", "move", "reset", "delete", "keep", "postpone"]).describe(
    "`reset` undoes edits. `keep` leaves it behind. `postpone` would delete it with `--remove-addons`.",
  ),
  from: z.string().optional().describe("The add-on from which it moves."),
  reason: z.string().optional().describe("Why it stays, or what goes with it."),
});

/** All objects of a plan. */
export function plannedObjects(
  { applied, leaving }: ObjectsPlan,
): z.infer<typeof plannedObjectSchema>[] {
  const fieldsOf = (
    { addon, object: { apiVersion, kind, namespace, name } }: AppliedObject | LeavingObject,
  ) => ({ addon, apiVersion, kind, namespace, name });
  return [
    ...applied.map((one) => ({
      ...fieldsOf(one),
      action: one.action,
      from: one.action === "move" ? one.from : undefined,
    })),
    ...leaving.flatMap(({ action, reason, ...one }) =>
      action === "forget" ? [] : [{ ...fieldsOf({ ...one, action }), action, reason }]
    ),
  ];
}

/** What the lines of a plan need besides its objects. */
export interface PlanContext {
  readonly differences: readonly AddonDifference[];
  /** The names of the add-ons that were handed over. */
  readonly handedOver: readonly string[];
  /** Whether hakube could not read the add-ons of the cluster. */
  readonly isGuess: boolean;
}

/** Lists each object that is deleted, moved or left behind, because the user approves that. It counts the others. */
export function describePlan(plan: ObjectsPlan, context: PlanContext, listsAll: boolean): string[] {
  const { apply, removed, applied } = plan;
  const leaving = plan.leaving.filter(({ action }) => action !== "postpone");
  const names = new Set([...apply, ...removed, ...leaving.map(({ addon }) => addon)]);
  const lines = [...names].flatMap((name) => [
    heading(name, plan, context),
    ...[
      ...describeApplied(applied.filter(({ addon }) => addon === name), listsAll),
      ...leaving.filter(({ addon, action }) => addon === name && action !== "forget").map(
        describeLeaving,
      ).sort(),
    ].map((line) => `  ${line}`),
  ]);
  const deletes = apply.length > 0 && leaving.some(({ action }) => action === "delete");
  return [
    ...lines,
    ...deletes ? ["objects are deleted last, and only if everything else has succeeded"] : [],
  ];
}

function heading(
  name: string,
  { apply, removed, applied, leaving }: ObjectsPlan,
  { differences, handedOver, isGuess }: PlanContext,
): string {
  if (removed.includes(name)) {
    if (handedOver.includes(name)) {
      return `forget ${name}: it was handed over, so all its objects stay`;
    }
    const hasLines = leaving.some(({ addon, action }) => addon === name && action !== "forget");
    return `remove ${name}:${hasLines ? "" : " its objects move, or are gone already"}`;
  }
  if (!apply.includes(name)) return `update the list of the objects of ${name}`;
  const found = differences.find((one) =>
    one.name === name && ["missing", "changed"].includes(one.kind)
  );
  if (found?.kind === "changed") return `change ${name}: it ${found.reason}`;
  if (found !== undefined) {
    return `install ${name}${isGuess ? ", unless the cluster has it as defined" : ""}`;
  }
  const isReset = applied.some(({ addon, action }) => addon === name && action === "reset");
  return `apply ${name} again: ${isReset ? "it has edited objects" : "it takes over objects"}`;
}

function describeApplied(objects: readonly AppliedObject[], listsAll: boolean): string[] {
  const isListed = ({ action }: AppliedObject): boolean =>
    listsAll || action === "move" || action === "reset";
  const lines = objects.filter(isListed).map(({ addon, object, action, from }) => {
    if (action === "reset") return `undo the edits of ${objectTitle(object)}`;
    if (action !== "move") return `${action} ${objectTitle(object)}`;
    const origin = from === addon ? "its last version" : from ?? "an add-on that was removed";
    return `move ${objectTitle(object)} here from ${origin}`;
  });
  const counts = Map.groupBy(objects.filter((one) => !isListed(one)), ({ action }) => action)
    .entries()
    .map(([action, group]) => `${action} ${formatCount(group.length, "object")}`).toArray();
  return [...lines, ...counts.length === 0 ? [] : [counts.sort().join(", ")]];
}

function describeLeaving({ action, object, reason }: LeavingObject): string {
  return `${action} ${objectTitle(object)}${reason === undefined ? "" : `: ${reason}`}`;
}

/** One note for each object that waits for the user's flag. */
export function describePostponed({ leaving }: ObjectsPlan): string[] {
  return leaving.filter(({ action }) => action === "postpone").map(({ addon, object, reason }) =>
    `add-on "${addon}" no longer has ${
      objectTitle(object)
    }, but ${reason}, so it stays; to delete it, add --remove-addons`
  );
}
