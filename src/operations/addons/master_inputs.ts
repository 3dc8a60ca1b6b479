import { Buffer } from "node:buffer";
import { apiGroup, objectLine } from "../../cluster/addons/addon_objects.ts";
import { isCustom, type LeavingObject, type ObjectsPlan } from "./plan_objects.ts";

/**
 * The lists with which `lib/operations/addons.sh` carries out a plan.
 * @param defined the names of the add-ons in the definition
 */
export function masterInputs(
  { apply, removed, applied, leaving }: ObjectsPlan,
  defined: readonly string[],
): Record<string, string> {
  const forgotten = leaving.filter(({ action }) => action !== "postpone");
  const extra = forgotten.map(({ addon }) => addon).filter((name) =>
    ![...defined, ...removed].includes(name)
  );
  const deletions = leaving.filter(({ action }) => action === "delete")
    .toSorted((one, other) => phaseOf(one) - phaseOf(other));
  return {
    again: apply.join(" "),
    extra: [...new Set(extra)].join(" "),
    moves: encode(
      applied.flatMap(({ addon, object, former }) =>
        former === undefined ? [] : [`${addon} ,${former.join(",")}, ${objectLine(object)}`]
      ),
    ),
    deletions: encode(
      deletions.map((one) => `${phaseOf(one)}-${one.addon} ${one.uid} ${objectLine(one.object)}`),
    ),
    forgotten: encode(forgotten.map(({ addon, object }) => `${addon} ${objectLine(object)}`)),
  };
}

/** A broken webhook can refuse every other deletion. An operator must still run while its objects go. */
function phaseOf({ object }: LeavingObject): number {
  if (apiGroup(object) === "admissionregistration.k8s.io") return 1;
  return isCustom(object) ? 2 : 3;
}

function encode(lines: readonly string[]): string {
  return Buffer.from(lines.map((line) => `${line}\n`).join("")).toString("base64");
}
