import {
  apiGroup,
  kindId,
  type LiveObject,
  objectId,
  type ObjectName,
  scopeCorrection,
} from "../../cluster/addons/addon_objects.ts";
import type { RenderedAddons } from "../../cluster/addons/addon_session.ts";
import type { EditedObject } from "../../cluster/addons/edited_objects.ts";
import type { AddonRecord, InstalledAddons } from "../../cluster/addons/installed_addons.ts";
import type { Addon } from "../../definition/cluster_definition.ts";

/** Decides what happens to each object. It looks at all add-ons together, because objects move between them. */

export interface AddonsSituation {
  readonly addons: readonly Addon[];
  readonly installed: InstalledAddons;
  /** The names of the add-ons that differ from their records. */
  readonly changed: readonly string[];
  /** Their new objects. */
  readonly rendered: RenderedAddons;
  /** The objects in the files of add-ons that were handed over, by their name. Their records may lack some. */
  readonly handedOver?: RenderedAddons["objects"];
  /** The edits to undo. */
  readonly edits: readonly EditedObject[];
  /** Whether the user has allowed `--remove-addons`. */
  readonly removes: boolean;
}

/** An object of an add-on that will be applied. */
export interface AppliedObject {
  readonly addon: string;
  readonly object: ObjectName;
  readonly action: "create" | "update" | "move" | "reset";
  /** For a move: the add-on that had it. undefined: one that is gone. */
  readonly from?: string | undefined;
  /** The managers that give up its fields. undefined: it needs no such step. */
  readonly former?: readonly string[] | undefined;
}

/** An object that its add-on no longer has. `forget`: it is gone, or has moved. `postpone`: it waits for the user's flag. */
export interface LeavingObject {
  readonly addon: string;
  readonly object: ObjectName;
  readonly action: "delete" | "keep" | "forget" | "postpone";
  /** A clause for people. */
  readonly reason?: string | undefined;
  readonly uid?: string;
}

export interface ObjectsPlan {
  /** The add-ons to apply, in order. Some have not changed, but get objects. */
  readonly apply: readonly string[];
  /** The add-ons whose records go, newest first. */
  readonly removed: readonly string[];
  /** The changed add-ons whose objects hakube does not know. They may have any object, so nothing is deleted. */
  readonly unknown: readonly string[];
  readonly applied: readonly AppliedObject[];
  /** In the order in which they are deleted: the reverse of their installation. */
  readonly leaving: readonly LeavingObject[];
}

/** Plans for all objects of all add-ons. */
export function planObjects(situation: AddonsSituation): ObjectsPlan {
  const { addons, installed: { records }, changed, edits } = situation;
  const planner = new Planner(situation);
  const leaving = records.toReversed().flatMap((record) => planner.leavingObjects(record));
  const names = new Set([...changed, ...planner.receivers, ...edits.map(({ addon }) => addon)]);
  const chosen = addons.filter(({ name }) => names.has(name));
  return {
    apply: chosen.map(({ name }) => name),
    removed: records.map(({ name }) => name).filter((name) => planner.isRemoved(name)).reverse(),
    unknown: planner.unknown,
    applied: chosen.flatMap((addon) => planner.appliedObjects(addon)),
    leaving,
  };
}

/** Whether an object has a kind that an operator has added. Nobody but the operator knows what depends on it. */
export function isCustom(object: ObjectName): boolean {
  const group = apiGroup(object);
  return group.includes(".") && !plainGroups.has(group);
}

/** The APIs of Kubernetes, and those for routes and autoscalers. Others below k8s.io have snapshots, buckets or machines. */
const plainGroups = new Set(
  [
    "admissionregistration",
    "apiextensions",
    "apiregistration",
    "autoscaling",
    "certificates",
    "coordination",
    "discovery",
    "events",
    "flowcontrol.apiserver",
    "gateway.networking",
    "networking",
    "node",
    "policy.networking",
    "rbac.authorization",
    "resource",
    "scheduling",
    "storage",
    "storagemigration",
  ].map((name) => `${name}.k8s.io`),
);

class Planner {
  readonly unknown: readonly string[];
  /** The add-ons that have an object which another one gives up. {@link leavingObjects} finds them. */
  readonly receivers = new Set<string>();
  readonly #records: ReadonlyMap<string, AddonRecord>;
  readonly #live: ReadonlyMap<string, LiveObject>;
  /** The objects that each add-on of the definition has afterwards. */
  readonly #wanted = new Map<string, readonly ObjectName[]>();
  /** The add-ons of the definition that have each object afterwards, and the records that have it today. */
  readonly #owners: ReadonlyMap<string, readonly string[]>;
  readonly #recorded: ReadonlyMap<string, readonly string[]>;
  readonly #handedOver: ReadonlyMap<string, readonly string[]>;

  constructor(readonly situation: AddonsSituation) {
    const { addons, installed, changed, rendered } = situation;
    this.#records = new Map(installed.records.map((record) => [record.name, record]));
    this.#live = new Map([...installed.live, ...rendered.live]);
    const renders = (name: string): boolean => changed.includes(name) && !this.#isHandedOver(name);
    this.unknown = changed.filter((name) => renders(name) && !rendered.objects.has(name));
    const correct = scopeCorrection(this.#live.values());
    for (const { name } of addons) {
      const next = renders(name) ? rendered.objects.get(name) : undefined;
      this.#wanted.set(
        name,
        distinct(next?.map(correct) ?? this.#records.get(name)?.objects ?? []),
      );
    }
    this.#owners = namesByObject(this.#wanted);
    this.#handedOver = namesByObject(
      [...situation.handedOver ?? []].map(([name, objects]) => [name, objects.map(correct)]),
    );
    this.#recorded = namesByObject(
      installed.records.map(({ name, objects, old }) => [name, [...objects, ...old]]),
    );
  }

  isRemoved(name: string): boolean {
    return this.situation.removes && !this.#wanted.has(name) && this.unknown.length === 0;
  }

  /** From the last one to the first. */
  leavingObjects({ name, once, objects, old }: AddonRecord): LeavingObject[] {
    const isDefined = this.#wanted.has(name);
    if (isDefined ? this.#isHandedOver(name) || this.unknown.includes(name) : once) return [];
    return distinct([...old, ...objects]).reverse().flatMap((object): LeavingObject[] => {
      const id = objectId(object);
      const [owners = [], live] = [this.#owners.get(id), this.#live.get(id)];
      if (owners.includes(name) || owners.some((owner) => this.unknown.includes(owner))) return [];
      const [receiver] = owners;
      if (receiver !== undefined) {
        if (live !== undefined && !this.#isHandedOver(receiver)) this.receivers.add(receiver);
        return [{ addon: name, object, action: "forget" }];
      }
      if (this.unknown.length > 0 || !isDefined && !this.isRemoved(name)) return [];
      if (live === undefined) return [{ addon: name, object, action: "forget" }];
      return [{ addon: name, object: live, uid: live.uid, ...this.#fateOf(live, name) }];
    });
  }

  #fateOf(live: LiveObject, addon: string): Pick<LeavingObject, "action" | "reason"> {
    const id = objectId(live);
    const keep = (reason: string) => ({ action: "keep", reason } as const);
    const extra = this.#recorded.get(id)?.find((name) =>
      !this.#wanted.has(name) && !this.isRemoved(name)
    );
    if (extra !== undefined) return keep(`it belongs to ${extra} too`);
    const [receiver] = this.#handedOver.get(id) ?? [];
    if (receiver !== undefined) return keep(`it belongs to ${receiver}, which was handed over`);
    if (this.situation.installed.found.has(id)) return keep("it was there before");
    const twin = this.#wanted.get(addon)?.find((one) =>
      kindId(one) === kindId(live) && one.name === live.name
    );
    const startsEmpty = twin ? `; the one in ${twin.namespace} starts without this data` : "";
    if (live.policy === "keep") return keep(`it can hold data${startsEmpty}`);
    if (live.policy === "marked") {
      return keep(`it has the annotation helm.sh/resource-policy${startsEmpty}`);
    }
    const reason = this.#riskOf(live, addon);
    if (reason === undefined && live.policy === "keeps-claims") {
      return { action: "delete", reason: `its volume claims stay${startsEmpty}` };
    }
    return {
      action: reason === undefined || this.situation.removes ? "delete" : "postpone",
      reason,
    };
  }

  /** Why the deletion of an object needs `--remove-addons`, if it does. */
  #riskOf(live: LiveObject, addon: string): string | undefined {
    const { addons, changed, handedOver } = this.situation;
    if (live.policy === "deletes-claims") return "Kubernetes deletes its volume claims with it";
    if (isCustom(live)) return "its operator can delete data with it";
    // A chart that generates a password can leave its Secret out as soon as `lookup` finds it.
    const isSameChart = !changed.includes(addon) &&
      addons.some(({ name, kind }) => name === addon && kind === "chart");
    if (live.kind === "Secret" && isSameChart) return "its chart may create it only once";
    const unread = addons.find(({ name, once }) => once && handedOver?.has(name) === false);
    return unread && `it may belong to ${unread.name}, which the master cannot render`;
  }

  appliedObjects(addon: Addon): AppliedObject[] {
    const { name } = addon;
    if (this.#isHandedOver(name) || this.unknown.includes(name)) return [];
    const edits = new Map(
      this.situation.edits.filter((edit) => edit.addon === name)
        .map(({ object, editors }) => [objectId(object), editors]),
    );
    return (this.#wanted.get(name) ?? []).map((object): AppliedObject => {
      const id = objectId(object);
      const [live, editors] = [this.#live.get(id), edits.get(id)];
      if (live === undefined) return { addon: name, object, action: "create" };
      const move = this.#moveOf(live, addon);
      const former = move?.former === undefined && editors === undefined
        ? undefined
        : [...move?.former ?? [], ...editors ?? []];
      const action = move?.isMove ? "move" : editors ? "reset" : "update";
      return { addon: name, object, action, from: move?.from, former };
    });
  }

  /** The object's managers and its release decide, and not the records. So a move that was interrupted goes on. */
  #moveOf(
    live: LiveObject,
    { name, kind, namespace }: Addon,
  ): Pick<AppliedObject, "from" | "former"> & { readonly isMove: boolean } | undefined {
    const id = objectId(live);
    const others = (this.#owners.get(id) ?? []).filter((owner) => owner !== name);
    const recorded = this.#recorded.get(id) ?? [];
    const from = recorded.find((one) => one !== name && !others.includes(one));
    const leaving = live.managers.filter((manager) =>
      manager.startsWith("hakube-") && ![name, ...others].includes(manager.slice("hakube-".length))
    );
    const isInRelease = kind === "chart" && live.release?.name === name &&
      live.release.namespace === namespace;
    const leavesRelease = !isInRelease && this.#mayLeaveRelease(live, others);
    const isOurs = live.managers.some((manager) => manager.startsWith("hakube-")) ||
      from !== undefined ||
      recorded.length > 0 && !this.situation.installed.found.has(id);
    const joinsRelease = kind === "chart" && !isInRelease && others.length === 0 &&
      (live.release === undefined ? isOurs : leavesRelease);
    // Helm refuses an object of someone else, and says why.
    if (kind === "chart" && !isInRelease && !joinsRelease) return undefined;
    const former = [...leaving, ...leavesRelease ? ["helm"] : []];
    // An upgrade that was interrupted has left its annotation.
    const isHeld = live.managers.includes("hakube_hold");
    const isMove = from !== undefined || leavesRelease || joinsRelease;
    return {
      isMove,
      from: from ?? (recorded.includes(name) ? name : undefined),
      former: former.length > 0 || joinsRelease || isHeld ? former : undefined,
    };
  }

  /** hakube takes an object only from a release of its own, or from one that is gone and has left it behind. */
  #mayLeaveRelease({ release, policy }: LiveObject, otherOwners: readonly string[]): boolean {
    if (release === undefined || otherOwners.includes(release.name)) return false;
    const record = this.#records.get(release.name);
    if (record?.releases.includes(release.namespace)) return !record.once;
    const isGone = record !== undefined || !this.situation.rendered.releases.has(release.name);
    return isGone && (policy === "keep" || policy === "marked" || record !== undefined);
  }

  #isHandedOver(name: string): boolean {
    return this.#records.get(name)?.digest !== undefined &&
      this.situation.addons.some((addon) => addon.name === name && addon.once);
  }
}

function distinct(objects: readonly ObjectName[]): ObjectName[] {
  return [...new Map(objects.map((object) => [objectId(object), object])).values()];
}

function namesByObject(
  lists: Iterable<readonly [string, readonly ObjectName[]]>,
): Map<string, string[]> {
  const names = new Map<string, string[]>();
  for (const [name, objects] of lists) {
    for (const id of objects.map(objectId)) names.set(id, [...names.get(id) ?? [], name]);
  }
  return names;
}
